package io.distfs.shared.message;

import io.distfs.shared.Supported;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.SessionId;

/**
 * A mount that does not answer and may still have leases: others wait for it, if they want what it
 * has changed or change what it has read. Immutable.
 *
 * @param name as it said when it began: host and mount point
 * @param lateMillis for how long it has been silent, or has owed a lease
 */
@Supported
public record AwaitedMount(SessionId session, ByteString name, long lateMillis) {
  /** So many are told at most. */
  public static final int COUNT_MAX = 8;
}
