package io.distfs.server.offload;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.StoreRecord;
import io.distfs.rules.row.StoreTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.offload.BucketProgress.Position;
import io.distfs.server.raft.RaftMember;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.runtime.Scheduler;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the metadata with the progress that one bucket records, and advances both. Confined to
 * the store's thread in {@link StoreFences}, but for the methods that do not block.
 *
 * <pre>
 *  list the records --> not ahead --> commit a new stamp --> write its record --> delete older ones
 *                  +--> ahead: nothing is committed, written or deleted
 * </pre>
 *
 * <b>The stamp changes only after a check has passed.</b> So metadata that is behind stays behind,
 * however its log grows and whichever server leads, and leaves no trace that could fence the
 * original. No record claims more than was committed, so no crash looks like a rollback.
 */
final class StoreFence {
  private static final Logger LOG = LoggerFactory.getLogger(StoreFence.class);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The log's time stands still for up to 11 s after a leader whose clock was ahead. */
  private static final int STANDSTILL_SECONDS_MAX = 11;

  private final LeaderContext cluster;
  private final RaftMember raft;
  private final Buckets buckets;
  private final StorageClass.InStore store;

  private volatile @Nullable Check last;
  private volatile @Nullable Rollback rollback;
  private volatile @Nullable Scrub scrub;
  private volatile @Nullable Written written;

  /** The newest record that this process has written, or has found the metadata to cover. */
  private volatile @Nullable ProgressRecord verified;

  /** A listing, and when it was compared. */
  record Check(BucketProgress listed, long term, long nanos) {}

  /** What this leader has to tell the bucket about scrubs; it may know more than the records. */
  record Scrub(long seconds, boolean isComplete, long term) {}

  private record Written(long term, long nanos) {}

  /** It holds until the stamp changes, even if the bucket stops showing it. */
  private record Rollback(String evidence, long stamp) {}

  StoreFence(LeaderContext cluster, RaftMember raft, Buckets buckets, StorageClass.InStore store) {
    this.cluster = cluster;
    this.raft = raft;
    this.buckets = buckets;
    this.store = store;
  }

  /** Why the cluster is behind; null if it is not known to be. Does not block. */
  @Nullable String cause() {
    Rollback found = rollback;
    if (found == null) {
      return null;
    }
    Optional<StoreRecord> row =
        cluster.read(state -> Optional.ofNullable(new StoreTable(state).find(store)));
    return row.isEmpty() || row.get().scrubbedSeconds() != found.stamp
        ? null
        : "this cluster is behind store %s, and changes nothing there: %s"
            .formatted(store.name(), found.evidence);
  }

  /** Whether the store may get no record. Does not block. */
  boolean isReadOnly() {
    return cluster
        .read(state -> Optional.ofNullable(new StoreTable(state).find(store)))
        .filter(row -> row.store().access().options().isReadOnly())
        .isPresent();
  }

  /** The last check of this term, or null. Does not block. */
  @Nullable Check lastCheck() {
    Check check = last;
    return check != null && check.term == raft.term() ? check : null;
  }

  /** Whether this term has written a record within that time. Does not block. */
  boolean hasWrittenWithin(long nanos) {
    Written record = written;
    return record != null
        && record.term == raft.term()
        && Scheduler.current().nanos() - record.nanos < nanos;
  }

  /** The log entry up to which the bucket knows of changes. Does not block. */
  long recordedIndex() {
    ProgressRecord record = verified;
    return record == null ? raft.logEndAtStart() : record.index();
  }

  /** Does not block. */
  Scrub lastScrub() {
    Scrub own = scrub;
    if (own != null && own.term == raft.term()) {
      return own;
    }
    Check check = lastCheck();
    ProgressRecord newest = check == null ? null : check.listed.newest();
    return newest == null
        ? new Scrub(position().stamp(), false, raft.term())
        : new Scrub(newest.scrubbedSeconds(), newest.isComplete(), raft.term());
  }

  /** For the next record. With {@code isComplete} the metadata knows all objects. */
  void noteScrub(boolean isComplete) {
    scrub =
        new Scrub(
            Scheduler.current().now().getEpochSecond(),
            isComplete || lastScrub().isComplete,
            raft.term());
  }

  /** Lists the records, and compares. Any server may. */
  BucketProgress check() {
    long term = raft.term();
    BucketProgress listed = objects().read();
    if (cause() != null || listed.evidence(position(), verified) != null) {
      // A follower or a deposed leader may merely lag. All that the listing shows is committed.
      boolean _ = cluster.cancellation().await(raft.catchUp().thenApply(_ -> true));
      Position own = position();
      String evidence = listed.evidence(own, verified);
      if (evidence != null && cause() == null) {
        rollback = new Rollback(evidence, own.stamp());
        LOG.error("{}; see CLUSTER_BEHIND_STORE in docs/reference/health-codes.md", cause());
      }
    }
    if (cause() == null && listed.newest() != null) {
      verified = listed.newest();
    }
    last = new Check(listed, term, Scheduler.current().nanos());
    return listed;
  }

  /** EPERM if the last check found the cluster behind. Does not block. */
  void requireNotBehind() {
    String cause = cause();
    if (cause != null) {
      throw new FsException(Errno.EPERM, cause + "; see 'distfs health'");
    }
  }

  /** Checks, and records the present position. For the leader. EPERM if it is behind. */
  void advance() {
    long term = raft.term();
    BucketProgress listed = check();
    requireNotBehind();
    if (isReadOnly()) {
      return;
    }
    if (listed.records().size() > ProgressObjects.RECORDS_MAX) {
      deleteSuperseded();
      throw objects().tooMany();
    }
    ProgressRecord newest = verified;
    publish(term, newest == null ? 0 : newest.stamp(), lastScrub());
  }

  /** Those of the last listing. Apart from {@link #advance}, because no upload depends on it. */
  void deleteSuperseded() {
    Check check = last;
    if (check != null && hasSuperseded()) {
      objects().delete(check.listed.superseded());
      last = new Check(new BucketProgress(check.listed.heads()), check.term, check.nanos);
    }
  }

  /** Does not block. */
  boolean hasSuperseded() {
    Check check = lastCheck();
    return check != null
        && !check.listed.superseded().isEmpty()
        && cause() == null
        && !isReadOnly();
  }

  /**
   * Makes this metadata the bucket's newest, on an administrator's word.
   *
   * @return whether it was behind
   */
  boolean resume() {
    long term = raft.term();
    BucketProgress listed = check();
    String cause = cause();
    if (cause == null) {
      return false;
    }
    LOG.warn("an administrator resumes the use of store {}, after: {}", store.name(), cause);
    // The objects of the newer metadata look like leaks, and may be all that is left of its files.
    // So its records go before the stamp covers them, and the new one is not complete.
    objects().delete(listed.records());
    publish(term, 0, new Scrub(lastScrub().seconds, false, term));
    BucketProgress _ = check();
    requireNotBehind();
    return true;
  }

  private void publish(long term, long listedStamp, Scrub scrubbed) {
    while (!hasNewStamp()) {
      cluster.rest(PAUSE_NANOS);
    }
    requireLeading(term);
    long previous = Math.max(listedStamp, position().stamp());
    scrub = scrubbed; // from now on the stamp no longer tells
    Errno errno =
        cluster
            .await(
                cluster.commands().propose(new Mutation.Storage(new StoreChange.Scrubbed(store))))
            .errno();
    if (errno != Errno.OK) {
      throw new FsException(errno, "store " + store.name() + " was removed meanwhile");
    }
    Position own = position();
    requireLeading(term); // else the position may include a successor's stamp
    var record =
        new ProgressRecord(
            own.index(), own.stamp(), previous, scrubbed.seconds, scrubbed.isComplete);
    objects().write(record);
    verified = record;
    written = new Written(term, Scheduler.current().nanos());
  }

  /** Stamps are whole seconds, and an image from between two equal ones could catch up. */
  private boolean hasNewStamp() {
    long stamp = position().stamp();
    long now = Scheduler.current().now().getEpochSecond();
    return now > stamp
        || stamp - now > STANDSTILL_SECONDS_MAX
        || cluster.facts(StateFacts::lastTime).seconds() != stamp;
  }

  private void requireLeading(long term) {
    cluster.requireActive();
    if (raft.term() != term) {
      throw new FsException(Errno.EAGAIN, "the leader has changed meanwhile");
    }
  }

  private Position position() {
    return cluster.read(
        state ->
            new Position(
                new StateFacts(state).appliedIndex(),
                new StoreTable(state).require(store).scrubbedSeconds()));
  }

  private ProgressObjects objects() {
    return new ProgressObjects(
        buckets.of(cluster.read(state -> new StoreTable(state).require(store)).store()),
        cluster.state().clusterMap().cluster());
  }
}
