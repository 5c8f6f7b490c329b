package io.distfs.shared.message;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * An administrative action, or its refusal. The leader words it, so that a command can show the
 * actions of newer servers. Immutable.
 *
 * @param number its place in the audit log, from 1
 * @param seconds by the cluster's clock
 * @param key the number of the sender's key; null for a sender without a registered one
 * @param machine that key's machine; null for loopback and the admin socket
 * @param path of the directory, from the filesystem's root; null if there is none
 * @param detail printable text
 */
public record AuditEntry(
    long number,
    long seconds,
    String action,
    @Nullable Integer key,
    @Nullable String machine,
    @Nullable ByteString path,
    String detail,
    Errno result) {
  /** A directory with a longer path is named by its inode number, in the detail. */
  public static final int PATH_BYTES_MAX = 4096;

  /** {@code ok}, or the name of the errno. */
  public String resultText() {
    return result == Errno.OK ? "ok" : result.name();
  }
}
