package io.distfs.client.backup;

import io.distfs.client.vfs.ToolClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Setting;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Reads the inodes of a snapshot. Thread-safe. */
record SourceFiles(ToolClient client) {
  /** What becomes a chunk. */
  record Data(long offset, ByteString bytes, ByteString sha256) {}

  /** A range of a file that holds data, and crosses no multiple of the chunk size. */
  record Run(long offset, int length) {
    long end() {
      return offset + length;
    }
  }

  Attributes attributes(InodeId inode) {
    return ((Answer.Node) client.metadata().query(new Query.GetAttributes(inode))).attributes();
  }

  Answer.Listing list(InodeId directory, long cookie) {
    return (Answer.Listing)
        client.metadata().query(new Query.ReadDirectory(directory, cookie, Query.PAGE_MAX, true));
  }

  /** Whether {@link #describe} sends no request. */
  static boolean isPlain(Attributes attributes) {
    return attributes.bare() && attributes.type() == FileType.REGULAR;
  }

  Item.Node describe(Item.Link link, Attributes attributes) {
    InodeId inode = attributes.inode();
    return new Item.Node(
        link,
        Item.Stat.of(attributes),
        attributes.type() == FileType.SYMLINK
            ? client.metadata().queryBytes(new Query.ReadLink(inode))
            : ByteString.EMPTY,
        attributes.bare() ? Map.of() : xattrs(inode),
        attributes.type() == FileType.DIRECTORY ? settings(inode) : Map.of());
  }

  private Map<ByteString, ByteString> xattrs(InodeId inode) {
    Map<ByteString, ByteString> xattrs = new LinkedHashMap<>();
    for (ByteString name :
        ((Answer.Names) client.metadata().query(new Query.ListXattrs(inode))).names()) {
      xattrs.put(name, client.metadata().queryBytes(new Query.GetXattr(inode, name)));
    }
    return xattrs;
  }

  private Map<Setting, Long> settings(InodeId directory) {
    Map<Setting, Long> own =
        ((Answer.Settings) client.metadata().query(new Query.GetSettings(directory)))
            .settings()
            .setBy(directory);
    own.keySet().removeIf(Setting::isOfBackups);
    return own;
  }

  /** Visits a file's runs in order. They do not depend on how its data is cut into extents. */
  void runs(Attributes file, Consumer<Run> visitor) {
    long from = 0;
    long to = 0;
    for (long at = 0; at < file.size(); ) {
      FileMap map =
          ((Answer.Map)
                  client.metadata().query(new Query.GetFileMap(file.inode(), at, file.size() - at)))
              .map();
      for (Segment segment : map.segments()) {
        if (segment.offset() > to) {
          cut(from, to, visitor);
          from = segment.offset();
        }
        to = Math.clamp(segment.end(), to, file.size());
      }
      at = map.end();
    }
    cut(from, to, visitor);
  }

  private static void cut(long from, long to, Consumer<Run> visitor) {
    for (long at = from; at < to; ) {
      Run run =
          new Run(at, (int) Math.min(to - at, Item.Chunk.BYTES_MAX - at % Item.Chunk.BYTES_MAX));
      visitor.accept(run);
      at = run.end();
    }
  }

  /** All of a file that fits one chunk. */
  Data readAll(Attributes file) {
    Vfs.OpenFile open = client.open(file.inode(), false);
    try {
      return read(open, new Run(0, (int) file.size()));
    } finally {
      client.vfs().release(open);
    }
  }

  Data read(Vfs.OpenFile file, Run run) {
    byte[] bytes = new byte[run.length()];
    for (int done = 0; done < bytes.length; ) {
      int count =
          client
              .vfs()
              .read(file, run.offset() + done, ByteBuffer.wrap(bytes, done, bytes.length - done));
      if (count == 0) {
        throw new FsException(Errno.EIO, "it ends early, at byte " + (run.offset() + done));
      }
      done += count;
    }
    return new Data(run.offset(), ByteString.wrap(bytes), Item.Chunk.hash(bytes));
  }
}
