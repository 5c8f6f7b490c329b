package io.distfs.server.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a {@link ReplicatedState} what JRaft calls a state machine. All callbacks come from JRaft's
 * one apply thread; {@link #leadingTerm} and {@link #term} are thread-safe.
 */
final class StateAdapter extends StateMachineAdapter {
  /** The leading term of one that does not lead. */
  static final long NOT_LEADING = -1;

  private static final Logger LOG = LoggerFactory.getLogger(StateAdapter.class);

  /** Of a snapshot. */
  static final String STATE_FOLDER = "state";

  private static final long ANSWER_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A follower that has applied for less than this had next to nothing to do. */
  private static final long BRIEF_NANOS = 2_000_000;

  /** So long it then lets entries gather. */
  private static final long GATHERING_NANOS = 30_000_000;

  private final ReplicatedState state;
  private final SnapshotTrigger trigger;
  private final Consumer<Throwable> onFailure;
  private final Consumer<Configuration> onGroup;
  private final SnapshotFiles snapshotFiles = new SnapshotFiles();
  private volatile long leadingTerm = NOT_LEADING;
  private volatile long term;
  private volatile long deliveredIndex;
  private volatile LogId loaded = new LogId(0, 0);
  private final AtomicBoolean told = new AtomicBoolean();

  /**
   * @param onFailure told once why the node has stopped for good
   * @param onGroup told the voters when they have changed
   */
  StateAdapter(
      ReplicatedState state,
      SnapshotTrigger trigger,
      Consumer<Throwable> onFailure,
      Consumer<Configuration> onGroup) {
    this.onGroup = onGroup;
    this.state = state;
    this.trigger = trigger;
    this.onFailure = onFailure;
  }

  /** The term this server leads in, its predecessors' entries applied; else NOT_LEADING. */
  long leadingTerm() {
    return leadingTerm;
  }

  /** The last term heard of. */
  long term() {
    return term;
  }

  /** The last entry of the snapshot that this server started with, or has received since. */
  LogId loaded() {
    return loaded;
  }

  /** The last entry that JRaft has delivered. It counts it as applied only after its batch. */
  long deliveredIndex() {
    return deliveredIndex;
  }

  SnapshotFiles snapshotFiles() {
    return snapshotFiles;
  }

  @Override
  public void onApply(Iterator entries) {
    long begun = System.nanoTime();
    while (entries.hasNext()) {
      long index = entries.getIndex();
      deliveredIndex = index;
      // After a restart JRaft replays from the last snapshot; the state may be ahead of that.
      boolean goOn = index > state.appliedIndex() ? apply(index, entries) : skip(index, entries);
      if (!goOn) {
        return;
      }
      entries.next();
    }
    trigger.check();
    if (leadingTerm == NOT_LEADING && System.nanoTime() - begun < BRIEF_NANOS) {
      // JRaft wakes this thread just before it answers the leader, who would wait for each entry
      // that is applied here on the same core. Several in a row also cost a third each.
      LockSupport.parkNanos(GATHERING_NANOS);
    }
  }

  /** What was proposed just now cannot be in the state already, unless the log has lost entries. */
  private boolean skip(long index, Iterator entries) {
    if (entries.done() == null) {
      // Each start reads it again until there is a snapshot: restarts must not put that off.
      trigger.applied(entries.getData().remaining());
      return true;
    }
    long applied = state.appliedIndex();
    stop(
        index,
        new IllegalStateException(
            "entry " + index + " is new, but the state is at " + applied + ": the log lost some"),
        entries);
    return false;
  }

  private boolean apply(long index, Iterator entries) {
    ByteBuffer entry = entries.getData().asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN);
    trigger.applied(entry.remaining());
    try {
      Object result = state.apply(index, entry);
      if (entries.done() instanceof Proposal proposal) {
        proposal.applied(result);
      }
      return true;
    } catch (RuntimeException | Error e) {
      stop(index, e, entries); // the top of JRaft's thread, which would log it and go on
      return false;
    }
  }

  /**
   * Applies nothing from here on: a state that went on without this entry would differ from the
   * other servers'.
   */
  private void stop(long index, Throwable cause, Iterator entries) {
    LOG.error("entry {} cannot be applied: this node stops", index, cause);
    fail(cause);
    entries.setErrorAndRollback(
        1, new Status(RaftError.ESTATEMACHINE, "entry %d cannot be applied: %s", index, cause));
  }

  /**
   * Only the state as it is now is taken on this thread. Forcing its files takes long on a busy
   * disk, and no entry is applied meanwhile, so that happens on another. JRaft neither takes nor
   * loads another snapshot before this one is done, and does not close before either.
   */
  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    Path folder = Path.of(writer.getPath(), STATE_FOLDER);
    try {
      SnapshotFiles.create(folder);
      state.saveSnapshot(folder);
      trigger.saved();
      Thread _ =
          Thread.ofPlatform()
              .daemon()
              .name("distfs-snapshot-force")
              .start(() -> answer(done, forced(writer, folder)));
    } catch (IOException | RuntimeException | Error e) {
      answer(done, failed(folder, e));
    }
  }

  /**
   * JRaft hands the answer to another thread. While the system gives it none it is tried again:
   * without an answer there would never be another snapshot, and the log would grow for ever.
   */
  private static void answer(Closure done, Status status) {
    boolean taken = false;
    while (!taken) {
      try {
        done.run(status);
        taken = true;
      } catch (RejectedExecutionException | OutOfMemoryError e) {
        LOG.warn("no thread to end a snapshot, will try again: {}", e.toString());
        LockSupport.parkNanos(ANSWER_PAUSE_NANOS);
      }
    }
  }

  private Status forced(SnapshotWriter writer, Path folder) {
    try {
      for (SnapshotFiles.Listed file : snapshotFiles.forced(folder)) {
        LocalFileMeta sum = LocalFileMeta.newBuilder().setChecksum(file.sum().toString()).build();
        if (!writer.addFile(STATE_FOLDER + "/" + file.name(), sum)) {
          throw new IOException("JRaft refuses the snapshot file " + file.name());
        }
      }
      return Status.OK();
    } catch (IOException | RuntimeException | Error e) {
      return failed(folder, e); // the top of this thread; without an answer JRaft would never close
    }
  }

  private static Status failed(Path folder, Throwable cause) {
    LOG.error("snapshot into {} failed; the log is kept", folder, cause);
    // Not EIO, for which JRaft stops the node: the log is whole, and the next snapshot may do.
    return new Status(RaftError.EINTERNAL, "snapshot into %s failed: %s", folder, cause);
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    long index = reader.load().getLastIncludedIndex();
    loaded = new LogId(index, reader.load().getLastIncludedTerm());
    long applied = state.appliedIndex();
    if (applied >= index) {
      LOG.info("state is at entry {}, the snapshot at {}: nothing to load", applied, index);
      return true;
    }
    Path folder = Path.of(reader.getPath(), STATE_FOLDER);
    try {
      state.loadSnapshot(folder);
    } catch (IOException | RuntimeException | Error e) {
      LOG.error("snapshot {} cannot be loaded: this node stops", folder, e);
      fail(e);
      return false;
    }
    LOG.info("loaded the snapshot of entry {}, the state was at {}", index, applied);
    return true;
  }

  @Override
  public void onLeaderStart(long began) {
    LOG.info("leading in term {}", began);
    term = began;
    try {
      state.leadershipBegan(began);
    } catch (RuntimeException | Error e) { // JRaft would go on as a leader that answers nobody
      LOG.error("cannot lead in term {}: this node stops", began, e);
      fail(e);
      return;
    }
    leadingTerm = began;
  }

  @Override
  public void onLeaderStop(Status status) {
    LOG.info("no longer leading: {}", status);
    trigger.hold(false); // the next leader copies its own
    if (leadingTerm != NOT_LEADING) {
      leadingTerm = NOT_LEADING;
      state.leadershipEnded();
    }
  }

  @Override
  public void onConfigurationCommitted(Configuration group) {
    LOG.info("voters are now {}", group);
    onGroup.accept(group);
  }

  @Override
  public void onStartFollowing(LeaderChangeContext context) {
    term = context.getTerm();
    LOG.info("following {} in term {}", context.getLeaderId(), context.getTerm());
  }

  @Override
  public void onStopFollowing(LeaderChangeContext context) {
    LOG.info("no longer following {}: {}", context.getLeaderId(), context.getStatus());
  }

  @Override
  public void onError(RaftException e) {
    LOG.error("the Raft engine has stopped: {}", e.getStatus(), e);
    try {
      onLeaderStop(e.getStatus());
    } finally {
      fail(e);
    }
  }

  /** This member has stopped for good; on any thread. */
  void fail(Throwable cause) {
    leadingTerm = NOT_LEADING;
    if (told.compareAndSet(false, true)) {
      onFailure.accept(cause);
    }
  }
}
