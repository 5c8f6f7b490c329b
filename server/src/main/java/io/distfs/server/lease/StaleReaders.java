package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The sessions that read the committed state of inodes under a stale session's write leases. A
 * reader is admitted once the log has recorded it in this term. Not thread-safe.
 */
final class StaleReaders {
  /** Sessions that support late delivery. A query without a session holds no lease to recall. */
  private final Set<SessionId> enabled = new HashSet<>(Set.of(SessionId.SYSTEM));

  private final Map<SessionId, Fence> fences = new HashMap<>();

  /** By writer, since {@link #takeWaiting}. */
  private Map<SessionId, Set<SessionId>> waiting = new TreeMap<>();

  private enum Phase {
    LEASING,
    /** The writer is back. Reads go on without leases: a recall may be waiting for one. */
    RECALLING,
    /** The fence may lift at any moment, so readers wait for the writer. */
    CLOSED
  }

  private static final class Fence {
    final Set<SessionId> readers = new HashSet<>();
    final Set<InodeId> leased = new HashSet<>();
    Phase phase = Phase.LEASING;
  }

  void enable(SessionId session) {
    enabled.add(session);
  }

  /** The session has ended, or has a new daemon without write leases. */
  void disable(SessionId session) {
    enabled.remove(session);
    fences.remove(session);
  }

  /** A query waits for a writer. False if one of the two does not support late delivery. */
  boolean await(SessionId reader, SessionId writer) {
    boolean isSupported = enabled.contains(reader) && enabled.contains(writer);
    if (isSupported) {
      waiting.computeIfAbsent(writer, _ -> new TreeSet<>()).add(reader);
    }
    return isSupported;
  }

  /** The readers that have waited for each writer since the last call. */
  Map<SessionId, Set<SessionId>> takeWaiting() {
    Map<SessionId, Set<SessionId>> taken = waiting;
    waiting = new TreeMap<>();
    return taken;
  }

  /** The log has recorded these readers. */
  void admit(SessionId writer, List<SessionId> readers) {
    Fence fence = fence(writer);
    fence.readers.retainAll(enabled); // drops the sessions that have ended
    fence.readers.addAll(readers);
  }

  private Fence fence(SessionId writer) {
    return fences.computeIfAbsent(writer, _ -> new Fence());
  }

  boolean mayRead(SessionId reader, SessionId writer) {
    Fence fence = fences.get(writer);
    return fence != null && fence.phase != Phase.CLOSED && fence.readers.contains(reader);
  }

  boolean mayLease(SessionId reader, SessionId writer) {
    return mayRead(reader, writer) && !hasReturned(writer);
  }

  /** A reader gets a lease on an inode of this writer. */
  void leased(SessionId writer, InodeId inode) {
    fence(writer).leased.add(inode);
  }

  /** The inodes on which readers may hold leases; the caller removes those that are released. */
  Set<InodeId> leased(SessionId writer) {
    return fence(writer).leased;
  }

  /** A fenced writer has sent a keep-alive. */
  void returned(SessionId writer) {
    if (!hasReturned(writer)) {
      fence(writer).phase = Phase.RECALLING;
    }
  }

  boolean hasReturned(SessionId writer) {
    Fence fence = fences.get(writer);
    return fence != null && fence.phase != Phase.LEASING;
  }

  /** The leader is about to lift the writer's fence. */
  void close(SessionId writer) {
    fence(writer).phase = Phase.CLOSED;
  }

  /** The log has decided on the writer's return. */
  void resumed(SessionId writer) {
    fences.remove(writer);
  }
}
