package io.distfs.rules.query;

import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.ScopeInfo;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A path to an inode, for people. A directory knows its name; another inode has the hint of its
 * newest one, and when that was removed its names are searched for, a bounded number of entries.
 * Stateless.
 */
public final class PathReader {
  private PathReader() {}

  /** ENOENT for an orphan or if the search found nothing; ENAMETOOLONG. */
  static Answer path(Records records, InodeId id) {
    return path(records, id, Limits.PATH_BYTES_MAX);
  }

  private static Answer.Bytes path(Records records, InodeId id, int bytesMax) {
    return new Answer.Bytes(below(records, records.require(id), InodeId.ROOT, bytesMax));
  }

  /** The path from a directory that counts as the root; also ENOENT if it does not lead there. */
  static ByteString below(Records records, Inode inode, InodeId root, int bytesMax) {
    Refusal.when(inode.nlink == 0, Errno.ENOENT);
    if (inode.id.equals(root)) {
      return ByteString.of("/");
    }
    Deque<byte[]> names = new ArrayDeque<>();
    int bytes = 0;
    Place place = place(records, inode);
    while (true) {
      byte[] name = place.entry().name().bytes();
      bytes += name.length + 1;
      Refusal.when(bytes > bytesMax, Errno.ENAMETOOLONG);
      names.addFirst(name);
      if (place.directory().equals(root)) {
        return joined(names, bytes);
      }
      Refusal.when(place.directory().equals(InodeId.ROOT), Errno.ENOENT);
      place = place(records, records.require(place.directory()));
    }
  }

  /**
   * As {@link #path}; empty if it is removed and still open, or its name is not found soon enough.
   */
  public static Optional<ByteString> find(Records records, InodeId id) {
    return find(records, id, Limits.PATH_BYTES_MAX);
  }

  /** The same, and empty if the path is longer than this. */
  public static Optional<ByteString> find(Records records, InodeId id, int bytesMax) {
    try {
      return Optional.of(path(records, id, bytesMax).bytes());
    } catch (Refusal _) {
      return Optional.empty();
    }
  }

  /** A scope with the path of its root, or that root's number if the path is very long. */
  public static ScopeInfo describe(MetaReader reader, Scope scope) {
    Records records = new Records(reader);
    Inode root = records.inode(scope.root());
    return new ScopeInfo(
        scope,
        root == null || root.nlink == 0
            ? null
            : find(records, root.id, ScopeInfo.PATH_BYTES_MAX)
                .orElseGet(() -> ByteString.of("(inode " + root.id + ")")));
  }

  /** Its path, or else its number. */
  static ByteString describe(Records records, InodeId id) {
    return find(records, id).orElseGet(() -> ByteString.of("inode " + id));
  }

  private static Place place(Records records, Inode inode) {
    InodeId parent = new InodeId(inode.parent);
    Dentry hinted = records.entryAt(parent, inode.parentCookie);
    if (hinted != null && hinted.inode().equals(inode.id)) {
      return new Place(parent, hinted);
    }
    Place found = search(records, inode.id);
    if (found == null) {
      throw new Refusal(Errno.ENOENT);
    }
    return found;
  }

  private static @Nullable Place search(Records records, InodeId inode) {
    int looked = 0;
    try (MetaReader.Cursor cursor = records.reader().scan(Table.COOKIE, Keys.FIRST, Keys.END)) {
      while (looked < Limits.PATH_SCAN_MAX && cursor.next()) {
        looked++;
        long cookie = Keys.numberAt(cursor.key(), Long.BYTES);
        Dentry entry = DentryCodec.decodeCookie(cookie, cursor.value());
        if (entry.inode().equals(inode)) {
          return new Place(new InodeId(Keys.numberAt(cursor.key(), 0)), entry);
        }
      }
    }
    return null;
  }

  private static ByteString joined(Deque<byte[]> names, int bytes) {
    ByteBuffer path = ByteBuffer.allocate(bytes);
    for (byte[] name : names) {
      path.put((byte) '/').put(name);
    }
    return ByteString.wrap(path.array());
  }

  private record Place(InodeId directory, Dentry entry) {}
}
