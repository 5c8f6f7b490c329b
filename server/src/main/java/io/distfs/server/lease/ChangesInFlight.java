package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Footprint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The changes that were admitted and have no outcome yet, by the inodes and directory entries that
 * they touch. Not thread-safe.
 */
final class ChangesInFlight {
  /**
   * How long a change stays in flight after its proposal has failed. A later leader may still apply
   * it, so its inodes must not be leased. Within this time a deposed leader learns that it is one.
   */
  private static final long IN_DOUBT_NANOS = 10_000_000_000L;

  private final Map<InodeId, List<SessionId>> inodes = new HashMap<>();
  private final Map<Footprint.Entry, List<SessionId>> entries = new HashMap<>();
  private final List<SessionId> flushing = new ArrayList<>();
  private final Queue<InDoubt> inDoubt = new ArrayDeque<>();

  private record InDoubt(Change change, long sinceNanos) {}

  /**
   * Reserves the directory entries of a change; false if another session is changing one. A change
   * that removes an entry also waits for its own session: the gate looks up which inode loses the
   * entry, and that holds only while no change in flight touches it.
   */
  boolean reserveEntries(SessionId by, Footprint change) {
    boolean isExclusive = !change.removed().isEmpty();
    if (isExclusive && flushing.contains(by)) {
      return false;
    }
    for (Footprint.Entry entry : change.entries()) {
      List<SessionId> changing = entries.get(entry);
      if (changing != null && (isExclusive || !isOnly(changing, by))) {
        return false;
      }
    }
    change.entries().forEach(entry -> add(entries, entry, by));
    return true;
  }

  void releaseEntries(SessionId by, Footprint change) {
    change.entries().forEach(entry -> remove(entries, entry, by));
  }

  /** A change is proposed. Its entries are reserved, and the table has just found it free. */
  void begin(Change change) {
    if (change.footprint().isFlush()) {
      flushing.add(change.session());
    }
    change.touched().forEach(one -> add(inodes, one.inode(), change.session()));
  }

  /** A change was applied, or certainly never will be. */
  void end(Change change) {
    if (change.footprint().isFlush()) {
      flushing.remove(change.session());
    }
    change.touched().forEach(one -> remove(inodes, one.inode(), change.session()));
    releaseEntries(change.session(), change.footprint());
  }

  /** The proposal of a change has failed, but it may be in the log. */
  void doubt(Change change, long nowNanos) {
    inDoubt.add(new InDoubt(change, nowNanos));
  }

  void tick(long nowNanos) {
    while (!inDoubt.isEmpty() && nowNanos - inDoubt.element().sinceNanos > IN_DOUBT_NANOS) {
      end(inDoubt.remove().change);
    }
  }

  /** Whether another session's change of this inode is in flight. */
  boolean hasOthers(SessionId session, InodeId inode) {
    List<SessionId> changing = inodes.get(inode);
    return changing != null && !isOnly(changing, session);
  }

  private static boolean isOnly(List<SessionId> changing, SessionId session) {
    return changing.stream().allMatch(session::equals);
  }

  private static <K> void add(Map<K, List<SessionId>> map, K key, SessionId by) {
    map.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(by);
  }

  private static <K> void remove(Map<K, List<SessionId>> map, K key, SessionId by) {
    List<SessionId> changing = map.get(key);
    if (changing == null || !changing.remove(by)) {
      throw new IllegalStateException("session " + by + " was not changing " + key);
    }
    if (changing.isEmpty()) {
      map.remove(key);
    }
  }
}
