package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import java.util.List;
import java.util.function.Predicate;

/**
 * The inodes that a session wants to change.
 *
 * @param contents those among them whose content changes
 * @param conflictsWhenStale the writers that the change cannot pass even when they are stale
 */
record WriteSet(
    SessionId session,
    List<Wanted> inodes,
    List<InodeId> contents,
    Predicate<SessionId> conflictsWhenStale) {
  /** Of an ordinary change, which conflicts with every write lease. */
  WriteSet(SessionId session, List<Wanted> inodes, List<InodeId> contents) {
    this(session, inodes, contents, _ -> true);
  }
}
