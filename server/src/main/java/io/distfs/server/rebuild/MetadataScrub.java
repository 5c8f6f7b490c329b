package io.distfs.server.rebuild;

import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.raft.MemberSnapshots;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.shared.error.FsException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies a running server's state, log and snapshot, and replaces a damaged snapshot from the
 * state. {@link #run} and {@link #renewSnapshot} are for one thread each.
 */
public final class MetadataScrub {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataScrub.class);

  private final DurableMetaStore store;
  private final FreshSnapshots snapshots;
  private final DamageWatch watch;
  private final BooleanSupplier isStopped;

  /** The last damaged snapshot for which the state was verified. */
  private long examinedIndex;

  /** Over these parts, which stay the caller's. */
  public MetadataScrub(
      DurableMetaStore store,
      FreshSnapshots snapshots,
      DamageWatch watch,
      BooleanSupplier isStopped) {
    this.store = store;
    this.snapshots = snapshots;
    this.watch = watch;
    this.isStopped = isStopped;
  }

  /**
   * Reads all of it, which may take minutes.
   *
   * @return the damage that needs a peer's copy, or null
   */
  public @Nullable MetadataDamage run() {
    verifyState();
    MetadataDamage inLog = snapshots.raft().verifyLog(isStopped);
    if (inLog != null) {
      FsException _ = watch.found(inLog);
    }
    snapshots.raft().snapshots().verify(isStopped);
    return watch.damage();
  }

  private void verifyState() {
    try {
      store.verify(isStopped);
    } catch (FsException e) {
      if (MetadataDamage.in(e) == null) { // else the store has told the watch
        throw e;
      }
    }
  }

  /** About once a second; does nothing unless the snapshot is known to be damaged. */
  public void renewSnapshot() {
    MemberSnapshots own = snapshots.raft().snapshots();
    MemberSnapshots.Damaged damaged = own.damaged();
    if (damaged == null || watch.damage() != null) {
      return;
    }
    if (damaged.index() != examinedIndex) {
      LOG.warn(
          "the Raft snapshot is damaged, and will be replaced: {}", damaged.damage().finding());
      verifyState(); // a snapshot shares most of its files with the state
      watch.countError();
      examinedIndex = damaged.index();
      return;
    }
    // JRaft takes no second snapshot of one entry. A follower needs none before it has more.
    if (snapshots.raft().isLeader()) {
      snapshots.commitEntry();
    }
    if (snapshots.state().appliedIndex() > damaged.index()) {
      snapshots.take();
      own.verify(isStopped);
      MemberSnapshots.Damaged again = own.damaged();
      if (again != null) { // so the damage is in a file that only a start reads, such as MANIFEST
        FsException _ = watch.found(again.damage());
      }
    }
  }
}
