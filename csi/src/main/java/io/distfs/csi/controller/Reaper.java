package io.distfs.csi.controller;

import io.distfs.client.admin.SnapshotClient;
import io.distfs.csi.rpc.InFlight;
import io.distfs.shared.error.FsException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes deleted volumes and abandoned drafts in the background. Thread-safe. */
final class Reaper {
  private static final Logger LOG = LoggerFactory.getLogger(Reaper.class);
  private static final long RETRY_SECONDS = 30;

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("distfs-reaper").factory());
  private final Set<String> queued = ConcurrentHashMap.newKeySet();
  private final Directory root;
  private final SnapshotClient snapshots;
  private final InFlight volumes;

  Reaper(Directory root, SnapshotClient snapshots, InFlight volumes) {
    this.root = root;
    this.snapshots = snapshots;
    this.volumes = volumes;
  }

  /** Has it look at a volume soon. */
  void visit(String id) {
    schedule(id, 0);
  }

  private void schedule(String id, long delaySeconds) {
    // A waiting retry must not hold up a new visit.
    String key = id + "/" + delaySeconds;
    if (queued.add(key)) {
      var _ =
          thread.schedule(
              () -> {
                queued.remove(key);
                attempt(id);
              },
              delaySeconds,
              TimeUnit.SECONDS);
    }
  }

  private void attempt(String id) {
    try {
      if (reap(id)) {
        return;
      }
    } catch (FsException e) {
      LOG.warn("cannot clean up volume {} yet: {}", id, e.detail());
    } catch (RuntimeException e) {
      LOG.error("cannot clean up volume {}", id, e);
    }
    schedule(id, RETRY_SECONDS);
  }

  /** Whether nothing is left to do until a later call. */
  private boolean reap(String id) {
    VolumeDirectory volume = VolumeDirectory.find(root, id);
    if (volume == null) {
      return true;
    }
    // Listed first: if no call runs after that, none of these is in use.
    List<String> drafts = volume.drafts();
    if (volumes.contains(id)) {
      return false;
    }
    drafts.forEach(volume::discard);
    volume.removeDiscarded();
    return volume.hasData()
        || !snapshots.list(volume.directory().inode(), false).isEmpty()
        || (!volumes.contains(id) && root.removeIfEmpty(id));
  }
}
