package io.distfs.shared.inspect;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.HeldLock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The granted and awaited locks of one file. Immutable.
 *
 * @param path from the root of the filesystem; empty if the leader knows none
 * @param delegate the session that alone knows the granted locks, or null
 */
public record FileLocks(
    InodeId inode,
    ByteString path,
    List<HeldLock> granted,
    List<HeldLock> waiting,
    @Nullable SessionId delegate) {
  public FileLocks {
    granted = List.copyOf(granted);
    waiting = List.copyOf(waiting);
  }

  public int count() {
    return granted.size() + waiting.size() + (delegate == null ? 0 : 1);
  }

  /** The printable path, or else the inode number. */
  public String label() {
    return path.length() == 0 ? label(inode) : Printable.of(path);
  }

  /** Stands for a path that is not known. */
  public static String label(InodeId inode) {
    return "(inode " + inode.value() + ")";
  }
}
