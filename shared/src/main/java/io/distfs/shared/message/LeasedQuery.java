package io.distfs.shared.message;

import io.distfs.shared.id.SessionId;
import java.util.List;

/**
 * A {@link Query} of a session that takes leases; errnos as of {@link LeasedKeepAlive}. What others
 * have changed and not committed is committed first.
 *
 * @param sureOf the generation whose leases the session may believe as it asks, if it has had no
 *     outcome from another since; else {@link Generation#NONE}. It spares the leader a read barrier
 */
public record LeasedQuery(SessionId session, Generation sureOf, Query query) {

  /**
   * The answer, and what of it may be believed for longer.
   *
   * @param generation in which the leases count
   * @param leases read leases of inodes in the answer; of all others there is none
   */
  public record Reply(Generation generation, List<Lease> leases, Answer answer) {
    public Reply {
      leases = List.copyOf(leases);
    }
  }
}
