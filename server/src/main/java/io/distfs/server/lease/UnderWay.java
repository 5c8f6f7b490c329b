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
 * Changes that were let into the log and have no outcome yet: which inodes and names they touch,
 * and whose they are. Not thread-safe.
 */
final class UnderWay {
  /**
   * How long a change counts that the log did not take, as far as this server knows. If another one
   * leads by now, it may be carried out all the same, and nobody is to be told before that what it
   * changes could be believed. By then this server knows that it leads no more.
   */
  private static final long DOUBT_NANOS = 10_000_000_000L;

  private final Map<InodeId, List<SessionId>> inodes = new HashMap<>();
  private final Map<Footprint.Entry, List<SessionId>> names = new HashMap<>();
  private final List<SessionId> flushing = new ArrayList<>();
  private final Queue<Doubtful> doubtful = new ArrayDeque<>();

  private record Doubtful(Entrant entrant, long sinceNanos) {}

  /**
   * Takes names for a change, unless others are changing one of them. Which inodes lose a name can
   * be looked up as long as nobody changes it, so then not even the same session may be doing so.
   */
  boolean takeNames(SessionId by, Footprint change) {
    boolean alone = !change.removed().isEmpty();
    if (alone && flushing.contains(by)) {
      return false;
    }
    for (Footprint.Entry name : change.entries()) {
      List<SessionId> changing = names.get(name);
      if (changing != null && (alone || !isOnly(changing, by))) {
        return false;
      }
    }
    change.entries().forEach(name -> add(names, name, by));
    return true;
  }

  void releaseNames(SessionId by, Footprint change) {
    change.entries().forEach(name -> remove(names, name, by));
  }

  void begin(Entrant entrant) {
    if (entrant.change().isFlush()) {
      flushing.add(entrant.by());
    }
    entrant.touched().forEach(wanted -> add(inodes, wanted.inode(), entrant.by()));
  }

  void end(Entrant entrant) {
    if (entrant.change().isFlush()) {
      flushing.remove(entrant.by());
    }
    entrant.touched().forEach(wanted -> remove(inodes, wanted.inode(), entrant.by()));
    releaseNames(entrant.by(), entrant.change());
  }

  void doubt(Entrant entrant, long nowNanos) {
    doubtful.add(new Doubtful(entrant, nowNanos));
  }

  void tick(long nowNanos) {
    for (Doubtful first = doubtful.peek();
        first != null && nowNanos - first.sinceNanos() > DOUBT_NANOS;
        first = doubtful.peek()) {
      end(doubtful.remove().entrant());
    }
  }

  /** Whether nobody else is changing this inode. */
  boolean isAlone(SessionId session, InodeId inode) {
    List<SessionId> changing = inodes.get(inode);
    return changing == null || isOnly(changing, session);
  }

  private static boolean isOnly(List<SessionId> changing, SessionId session) {
    for (SessionId one : changing) {
      if (!one.equals(session)) {
        return false;
      }
    }
    return true;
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
