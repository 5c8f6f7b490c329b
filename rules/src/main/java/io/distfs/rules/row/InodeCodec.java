package io.distfs.rules.row;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;

/** Value of {@link Table#INODE}; bytes in docs/internals/metadata.md. Stateless. */
public final class InodeCodec {
  private static final int VERSION = 1;
  private static final int COMMON_BYTES = 160;
  private static final int DIRECTORY_BYTES = 16;

  private InodeCodec() {}

  public static byte[] encode(Inode inode) {
    int tail = inode.isDirectory() ? DIRECTORY_BYTES : inode.target.length();
    ValueWriter out = new ValueWriter(VERSION, COMMON_BYTES + tail);
    out.i32(Attributes.modeWord(inode.mode, inode.flags))
        .i32(inode.nlink)
        .i32(inode.uid)
        .i32(inode.gid);
    out.i64(Attributes.deviceWord(inode.rdev, inode.trashedLinks)).i64(inode.size);
    out.i64(inode.allocatedBytes).i32(inode.inlineBytes).i64(inode.contentVersion);
    out.time(inode.atime).time(inode.mtime).time(inode.ctime).time(inode.btime);
    out.i64(inode.version);
    out.i64(inode.parent).i64(inode.parentCookie).i64(inode.orphanSequence);
    out.i32(inode.xattrBytes).i32(inode.xattrListBytes);
    if (inode.isDirectory()) {
      out.i64(inode.nextCookie).i64(inode.entries);
    } else {
      out.rest(inode.target);
    }
    return out.toBytes();
  }

  public static Inode decode(InodeId id, byte[] value) {
    ValueReader in = new ValueReader("inode record", VERSION, value);
    Inode inode = new Inode(id);
    int modeWord = checked(in.i32());
    inode.mode = Attributes.modeOf(modeWord);
    inode.flags = Attributes.flagsOf(modeWord);
    inode.nlink = in.i32();
    inode.uid = in.i32();
    inode.gid = in.i32();
    long deviceWord = in.i64();
    inode.rdev = Attributes.rdevOf(modeWord, deviceWord);
    inode.trashedLinks = Attributes.trashedLinksOf(modeWord, deviceWord);
    inode.size = in.i64();
    inode.allocatedBytes = in.i64();
    inode.inlineBytes = in.i32();
    inode.contentVersion = in.i64();
    inode.atime = in.time();
    inode.mtime = in.time();
    inode.ctime = in.time();
    inode.btime = in.time();
    inode.version = in.i64();
    inode.parent = in.i64();
    inode.parentCookie = in.i64();
    inode.orphanSequence = in.i64();
    inode.xattrBytes = in.i32();
    inode.xattrListBytes = in.i32();
    if (inode.isDirectory()) {
      inode.nextCookie = in.i64();
      inode.entries = in.i64();
      in.end();
    } else {
      inode.target = ByteString.wrap(in.rest());
    }
    return inode;
  }

  private static int checked(int modeWord) {
    try {
      FileType.ofMode(modeWord);
      return modeWord;
    } catch (IllegalArgumentException e) {
      throw new CorruptStateException("inode record: " + e.getMessage());
    }
  }

  /** Attributes as a part of a remembered outcome. */
  static void writeAttributes(ValueWriter out, Attributes attributes) {
    out.i64(attributes.inode().value());
    out.i32(Attributes.modeWord(attributes.mode(), attributes.flags())).i32(attributes.nlink());
    out.i32(attributes.uid()).i32(attributes.gid());
    out.i64(Attributes.deviceWord(attributes.rdev(), attributes.trashedLinks()))
        .i64(attributes.size());
    Attributes.Content content = attributes.content();
    out.i64(content.allocatedBytes()).i32(content.inlineBytes()).i64(content.version());
    Attributes.Times times = attributes.times();
    out.time(times.atime()).time(times.mtime()).time(times.ctime()).time(times.btime());
    out.i64(attributes.version());
  }

  static Attributes readAttributes(ValueReader in) {
    InodeId inode = new InodeId(in.i64());
    int modeWord = in.i32();
    int nlink = in.i32();
    int uid = in.i32();
    int gid = in.i32();
    long deviceWord = in.i64();
    return new Attributes(
        inode,
        Attributes.modeOf(modeWord),
        nlink,
        uid,
        gid,
        Attributes.rdevOf(modeWord, deviceWord),
        in.i64(),
        new Attributes.Content(in.i64(), in.i32(), in.i64()),
        new Attributes.Times(in.time(), in.time(), in.time(), in.time()),
        in.i64(),
        false,
        Attributes.flagsOf(modeWord),
        Attributes.trashedLinksOf(modeWord, deviceWord));
  }
}
