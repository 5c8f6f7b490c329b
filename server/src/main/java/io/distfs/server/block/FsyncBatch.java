package io.distfs.server.block;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keeps the commits of several blocks back until all are written, so that each block file needs one
 * fsync. {@link GroupCommit} alone merges only what arrives during an fsync. Thread-safe.
 */
public final class FsyncBatch {
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final List<Commit> held = new ArrayList<>();

  @GuardedBy("lock")
  private boolean isReleased;

  private record Commit(GroupCommit group, ForceRequest request) {}

  void add(GroupCommit group, ForceRequest request) {
    lock.lock();
    try {
      if (!isReleased) {
        held.add(new Commit(group, request));
        return;
      }
    } finally {
      lock.unlock();
    }
    group.add(request, true); // its write has outlasted a timeout
  }

  /** Starts the fsyncs. Must be called once, whatever has failed. */
  public void release() {
    Map<GroupCommit, List<ForceRequest>> byFile = new LinkedHashMap<>();
    lock.lock();
    try {
      isReleased = true;
      held.forEach(
          commit ->
              byFile.computeIfAbsent(commit.group, _ -> new ArrayList<>()).add(commit.request));
    } finally {
      lock.unlock();
    }
    byFile.forEach(
        (group, requests) -> {
          ForceRequest last = requests.removeLast();
          requests.forEach(request -> group.add(request, false));
          group.add(last, true);
        });
  }
}
