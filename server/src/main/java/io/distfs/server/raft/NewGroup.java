package io.distfs.server.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.option.BootstrapOptions;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The memory of a group that begins with a state, not with none: a snapshot of it, and a log that
 * goes on behind. Whoever comes into the group gets that snapshot first. Stateless.
 */
public final class NewGroup {
  private static final long CUT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
  private static final long LOOK_NANOS = 1_000_000;

  private NewGroup() {}

  /** JRaft cuts what lies before the snapshot on another thread, and does not wait for it. */
  private static void awaitFirst(LogStore log, long index) {
    long end = System.nanoTime() + CUT_NANOS_MAX;
    while (log.getFirstLogIndex() != index) {
      if (System.nanoTime() - end > 0) {
        throw new FsException(Errno.ETIMEDOUT, "timed out truncating the new Raft log");
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  /**
   * Writes it into the folder of the settings, which must be empty or absent; this server alone is
   * the group. Durable when this returns.
   *
   * @throws FsException EIO if it cannot be written
   */
  public static void begin(RaftSettings settings, ReplicatedState state) {
    RaftFolder folder = new RaftFolder(settings.folder());
    PeerNames names = new PeerNames(settings.map().cluster());
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    LogDisk disk = new LogDisk(1, System::nanoTime);
    BootstrapOptions options = new BootstrapOptions();
    options.setGroupId(names.group());
    options.setGroupConf(names.voters(List.of(settings.self())));
    options.setLastLogIndex(state.appliedIndex());
    options.setFsm(
        new StateAdapter(
            state,
            new SnapshotTrigger(settings, System::nanoTime, () -> {}),
            failure::set,
            voters -> {}));
    LogStoreFactory logs =
        new LogStoreFactory(disk, failure::set, new OwnSnapshots(state, new SnapshotFiles()));
    options.setServiceFactory(logs);
    options.setLogUri(folder.log().toString());
    options.setRaftMetaUri(folder.meta().toString());
    options.setSnapshotUri(folder.snapshot().toString());
    NodeImpl node = new NodeImpl(names.group(), names.peer(settings.self()));
    try {
      folder.create();
      if (!node.bootstrap(options) || failure.get() != null) {
        throw new FsException(
            Errno.EIO, "no new Raft group in " + folder.root() + "; see the log", failure.get());
      }
      awaitFirst(logs.log(), state.appliedIndex() + 1);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "Raft directory " + folder.root() + ": " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FsException(Errno.EINTR, "interrupted while beginning a Raft group", e);
    } finally {
      stop(node);
    }
  }

  private static void stop(NodeImpl node) {
    node.shutdown();
    try {
      node.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
