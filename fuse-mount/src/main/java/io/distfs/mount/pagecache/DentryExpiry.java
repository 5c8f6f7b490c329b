package io.distfs.mount.pagecache;

import io.distfs.client.call.Waiting;
import io.distfs.mount.pagecache.Beliefs.EntryResponse;
import io.distfs.mount.pagecache.PageCallers.Progress;
import io.distfs.mount.pagecache.ToldNames.Dentry;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint.Entry;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Expires the dentries that another mount's unlink or rename waits for. Thread-safe.
 *
 * <p>A dentry's timeout is set by the thread that looked it up, when that runs again ({@code
 * fuse_dentry_revalidate}). No lock orders this with a notification, so an earlier expiry would be
 * overwritten. FUSE does not tell when the thread is done; its state and processor time do.
 *
 * <p>The waits are bounded for a whole batch, and overlap with the timeout that the removal would
 * otherwise wait for.
 */
final class DentryExpiry {
  /** Long enough for a thread that cannot be inspected. */
  private static final Duration CALLERS_MAX = KernelFiles.TICK.plusMillis(20);

  /** An expiry takes the parent's lock, whose holder may be waiting for that very removal. */
  private static final Duration NOTIFICATIONS_MAX = Duration.ofMillis(100);

  private static final Duration INSPECTION_PAUSE = Duration.ofMillis(1);

  /** A response takes microseconds, but the time of a running thread is only updated each tick. */
  private static final long RESPONSE_CPU_NANOS = 5_000_000;

  private static final long ENTRY_CPU_NANOS = 20_000;

  private final KernelCache kernel;
  private final PageCallers callers;
  private final ToldNames names;

  /** A thread that may not have applied its responses yet. */
  private static final class Caller {
    final Set<EntryResponse> responses = new HashSet<>();
    @Nullable Progress firstSeen;

    boolean isAnsweredFor(Duration age) {
      return responses.stream().allMatch(response -> response.isSentFor(age));
    }

    long cpuNanosMax() {
      int entries = responses.stream().mapToInt(EntryResponse::entryCount).max().orElse(0);
      return RESPONSE_CPU_NANOS + entries * ENTRY_CPU_NANOS;
    }
  }

  DentryExpiry(KernelCache kernel, PageCallers callers, ToldNames names) {
    this.kernel = kernel;
    this.callers = callers;
    this.names = names;
  }

  /** Returns the inodes, whose leases are released, of which no dentry is valid any more. */
  Set<InodeId> expire(List<InodeId> inodes) {
    Set<InodeId> expired = kernel.canExpire() ? notifyKernel(inodes) : Set.of();
    inodes.stream().filter(inode -> !expired.contains(inode)).forEach(names::suspendParents);
    return expired;
  }

  private Set<InodeId> notifyKernel(List<InodeId> inodes) {
    Map<InodeId, List<Dentry>> cached = new LinkedHashMap<>();
    inodes.forEach(inode -> cached.put(inode, names.dentries(inode)));
    cached.values().removeIf(all -> all.stream().anyMatch(dentry -> dentry.name() == null));
    Set<Integer> late = awaitCallers(cached.values().stream().flatMap(List::stream));
    cached.values().removeIf(all -> all.stream().anyMatch(one -> late.contains(one.thread())));
    Set<Entry> sent =
        kernel.expireWithin(
            cached.values().stream().flatMap(List::stream).map(Dentry::entry).distinct().toList(),
            NOTIFICATIONS_MAX);
    Set<InodeId> expired = new HashSet<>();
    cached.forEach(
        (inode, all) -> {
          if (all.stream().map(Dentry::entry).allMatch(sent::contains)
              && names.expired(inode, all)) {
            expired.add(inode);
          }
        });
    return expired;
  }

  /** Returns the threads that may still renew one of these dentries. */
  private Set<Integer> awaitCallers(Stream<Dentry> dentries) {
    Map<Integer, Caller> pending = new HashMap<>();
    dentries.forEach(
        one ->
            pending.computeIfAbsent(one.thread(), _ -> new Caller()).responses.add(one.response()));
    long deadline = CachedFile.now() + CALLERS_MAX.toNanos();
    while (true) {
      boolean isLast = CachedFile.now() - deadline >= 0;
      pending.entrySet().removeIf(caller -> isDone(caller.getKey(), caller.getValue()));
      if (pending.isEmpty() || isLast) {
        return pending.keySet();
      }
      Waiting.pause(INSPECTION_PAUSE);
    }
  }

  private boolean isDone(int thread, Caller caller) {
    if (!caller.isAnsweredFor(Duration.ZERO)) {
      return false;
    }
    if (callers.isAtRest(thread)) {
      return true;
    }
    Progress now = callers.progressOf(thread);
    if (now.state() == PageCallers.State.UNKNOWN) {
      return caller.isAnsweredFor(KernelFiles.TICK); // the margin that a timeout relies on too
    }
    if (caller.firstSeen == null) {
      caller.firstSeen = now;
    }
    return now.cpuNanos() - caller.firstSeen.cpuNanos() >= caller.cpuNanosMax();
  }
}
