package io.distfs.client.backup;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.fs.Versions;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.wire.WireLimits;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;

/**
 * A record of a backup's tree. A directory precedes its entries, and a node its links. A regular
 * file is followed by its chunks in order, and an end. Inode numbers are the source's. Immutable.
 */
sealed interface Item {
  /** The parent of the backup's root. */
  long NO_PARENT = 0;

  /** The parent of a single file that is taken out of a backup. No stored item has it. */
  long TOP = -1;

  /** An inode, under the first of its names. */
  record Node(
      Link link,
      Stat stat,
      ByteString target,
      Map<ByteString, ByteString> xattrs,
      Map<Setting, Long> settings)
      implements Item {
    FileType type() {
      return FileType.ofMode(stat.mode());
    }

    long inode() {
      return link.inode();
    }

    Node as(Link other) {
      return new Node(other, stat, target, xattrs, settings);
    }

    /** Roughly what its xattrs take on the heap. */
    int heapBytes() {
      return xattrs.values().stream()
          .mapToInt(value -> value.length() + WireLimits.XATTR_NAME_BYTES_MAX)
          .sum();
    }
  }

  /** A directory entry; as an item, a further name of a node. */
  record Link(long parent, FileName name, long inode) implements Item {}

  /** Data of a file. What no chunk covers is a hole. */
  record Chunk(long offset, int length, ByteString sha256, Range range) implements Item {
    /** No chunk crosses a multiple of this. */
    static final int BYTES_MAX = 1 << 20;

    /** No backup has this object, so every version names the file as lost. */
    private static final Range NOWHERE = new Range(new ObjectName(new BackupId(0, 0), 0), 1, 0, 1);

    /** Stands for the data of a file that could not be read. */
    static final Chunk UNREADABLE = new Chunk(0, 0, hash(new byte[0]), NOWHERE);

    boolean isUnreadable() {
      return range.equals(NOWHERE);
    }

    static ByteString hash(byte[] data) {
      try {
        return ByteString.wrap(MessageDigest.getInstance("SHA-256").digest(data));
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("this Java runtime lacks SHA-256", e);
      }
    }
  }

  /** The file has no further chunks. */
  record End() implements Item {}

  /** Where a chunk is stored: compressed if that is shorter. */
  record Range(ObjectName object, int objectBytes, int from, int to) {
    int bytes() {
      return to - from;
    }
  }

  /** The attributes that a backup keeps. */
  record Stat(
      int mode,
      int flags,
      int links,
      int uid,
      int gid,
      long rdev,
      long size,
      long contentVersion,
      Timestamp atime,
      Timestamp mtime) {
    static Stat of(Attributes of) {
      return new Stat(
          of.mode(),
          of.flags(),
          of.nlink(),
          of.uid(),
          of.gid(),
          of.rdev(),
          of.size(),
          of.content().version(),
          of.times().atime(),
          of.times().mtime());
    }

    /** For two versions of one inode of one cluster. */
    boolean hasContentOf(Stat other) {
      return Versions.areEquivalent(contentVersion, other.contentVersion)
          && size == other.size
          && mtime.equals(other.mtime);
    }
  }
}
