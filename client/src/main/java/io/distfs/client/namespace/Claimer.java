package io.distfs.client.namespace;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.lease.WriteLeases;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims the write leases of inodes that a program is about to change, so that the changes can be
 * written behind. The predictors decide when and how many; this class finds the inodes and sends
 * every claim. Thread-safe: two callers that race cost a commit.
 */
final class Claimer implements ClaimWalk.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(Claimer.class);

  /** Of a directory that is claimed whole. */
  private static final int PAGES_MAX = 8;

  /** The caller waits, so a slow link gets fewer pages. */
  private static final Duration READING_MAX = Duration.ofSeconds(1);

  private final MetadataClient metadata;
  private final WriteBehind behind;
  private final WriteLeases leases;
  private final Resolver resolver;
  private final ClientClock clock;

  /** Guards the predictors, through {@link #predict} and {@link #record}. */
  private final ReentrantLock lock = Scheduler.current().newLock();

  private final RemovalPredictor removals = new RemovalPredictor();
  private final UpdatePredictor updates = new UpdatePredictor();
  private final RandomOrderPredictor randomOrder = new RandomOrderPredictor();
  private volatile @Nullable ClaimWalk walk;

  Claimer(MetadataClient metadata, WriteBehind behind, Resolver resolver, ClientClock clock) {
    this.metadata = metadata;
    this.behind = behind;
    this.leases = behind.leases();
    this.resolver = resolver;
    this.clock = clock;
  }

  /** A directory entry is about to be removed or renamed. ETIMEDOUT. */
  void beforeRemoval(InodeId parent, FileName name) {
    Attributes victim =
        behind.coversAll() && behind.isOn() ? resolver.cache().target(parent, name) : null;
    if (victim == null || SnapshotIds.isVirtual(victim.inode())) {
      return;
    }
    InodeId inode = victim.inode();
    boolean wantsParent = predict(now -> removals.begin(parent, inode, victim.type(), now));
    List<InodeId> needed = wantsParent ? List.of(inode, parent) : List.of(inode);
    ClaimWalk newest = walk;
    InodeId unleased = firstUnleased(needed);
    if (newest != null && unleased != null) {
      newest.await(unleased);
      unleased = firstUnleased(needed);
    }
    if (inode.equals(unleased)) {
      missedIn(parent, victim);
      unleased = firstUnleased(needed);
    } else {
      record(_ -> randomOrder.hit(inode));
    }
    if (unleased != null) {
      InodeId missing = unleased;
      attempt(
          () -> claimForRemoval(parent, victim, missing),
          "inode " + inode + " is removed without a claim");
    }
    record(removals::end);
  }

  /** In place of {@link #beforeRemoval}, for a directory that has entries. */
  void rmdirFailed(InodeId parent, InodeId directory) {
    record(now -> removals.failed(parent, directory, now));
  }

  private @Nullable InodeId firstUnleased(List<InodeId> inodes) {
    for (InodeId inode : inodes) {
      if (!leases.isHeld(inode)) {
        return inode;
      }
    }
    return null;
  }

  private void claimForRemoval(InodeId parent, Attributes victim, InodeId unleased) {
    boolean isInBurst = behind.isInBurst();
    OptionalInt count = predict(now -> removals.claimCount(isInBurst, now));
    if (count.isEmpty()) {
      return;
    }
    Answer.Listing listing = resolver.list(parent, 0, Query.PAGE_MAX);
    if (listing.entries().stream().anyMatch(entry -> entry.inode().equals(victim.inode()))) {
      record(_ -> removals.claiming(parent, listing.parent()));
      ClaimWalk begun = new ClaimWalk(metadata, leases, resolver, this, count.getAsInt());
      begun.begin(leases.isHeld(victim.inode()) ? listing.directory() : victim, listing);
      walk = begun;
    }
    if (!leases.isHeld(victim.inode())) {
      record(removals::victimRefused);
    } else if (!leases.isHeld(unleased)) {
      record(removals::parentRefused);
    }
  }

  @Override
  public boolean isTree() {
    return predict(_ -> removals.isTree());
  }

  @Override
  public boolean isWalked(InodeId directory) {
    return predict(_ -> removals.isWalked(directory));
  }

  /** As {@link #beforeUpdate}, unless changes of attributes are synchronous with any lease. */
  void beforeAttributes(InodeId inode) {
    if (behind.coversAll()) {
      beforeUpdate(inode);
    }
  }

  /** The content or attributes of an inode are about to change. ETIMEDOUT. */
  void beforeUpdate(InodeId inode) {
    if (leases.has(inode)) {
      record(
          now -> {
            randomOrder.hit(inode);
            updates.hit(inode, now);
          });
      return;
    }
    Attributes known = behind.isOn() ? resolver.cache().known(inode) : null;
    if (known == null || SnapshotIds.isVirtual(inode)) {
      return;
    }
    boolean isRun = predict(now -> updates.miss(inode, known.type(), now));
    if (!predict(updates::allowsClaim)) {
      return;
    }
    InodeId directory = resolver.lastDirectoryOf(inode);
    if (directory != null) {
      missedIn(directory, known);
    }
    if (isRun && !leases.has(inode)) {
      attempt(() -> claimFrom(inode), "inode " + inode + " is changed without a claim");
      record(updates::endClaim);
    }
  }

  private void claimFrom(InodeId first) {
    UpdatePredictor.Window window = predict(_ -> updates.beginClaim());
    List<InodeVersion> wanted =
        resolver.walkFrom(first, 2 * window.count()).stream()
            .filter(inode -> !leases.has(inode))
            .map(resolver.cache()::known)
            .filter(Objects::nonNull)
            .filter(known -> window.includesDirectories() || known.type() != FileType.DIRECTORY)
            .limit(window.count())
            .map(known -> new InodeVersion(known.inode(), known.version()))
            .toList();
    if (wanted.size() < 2) {
      return; // the change itself brings its lease
    }
    List<InodeId> inodes = wanted.stream().map(InodeVersion::inode).toList();
    record(_ -> updates.claiming(inodes));
    metadata.requireServers();
    AtomicInteger recallsLeft = new AtomicInteger(wanted.size());
    sendAndWait(wanted, recallsLeft);
    if (inodes.stream().noneMatch(leases::isHeld)) {
      record(updates::refused);
    } else if (wanted.size() - recallsLeft.get() > 1) {
      record(_ -> updates.recalled());
    }
  }

  /** An inode of this directory is about to change without a lease. It may have one afterwards. */
  private void missedIn(InodeId directory, Attributes unleased) {
    if (unleased.type() != FileType.DIRECTORY
        && predict(now -> randomOrder.miss(directory, unleased.inode(), now))) {
      attempt(
          () -> claimDirectory(directory),
          "the files of directory " + directory + " are not claimed");
    }
  }

  private void claimDirectory(InodeId directory) {
    metadata.requireServers();
    // All queries first: the leases of the first page would otherwise age meanwhile.
    List<InodeVersion> wanted = unleasedFiles(directory);
    sendAndWait(wanted, new AtomicInteger()); // no recall: few of them may be changed
    List<InodeId> inodes = wanted.stream().map(InodeVersion::inode).toList();
    record(_ -> randomOrder.claimed(inodes));
  }

  private List<InodeVersion> unleasedFiles(InodeId directory) {
    Set<InodeId> seen = new HashSet<>();
    List<InodeVersion> files = new ArrayList<>();
    Deadline end = Deadline.in(clock, READING_MAX);
    long cookie = 0;
    for (int pages = 0; pages < PAGES_MAX && !end.passed(); pages++) {
      Answer.Listing page = resolver.pageOfNames(directory, cookie);
      List<InodeId> inodes =
          page.entries().stream()
              .filter(entry -> entry.type() != FileType.DIRECTORY)
              .map(DirectoryEntry::inode)
              .filter(inode -> !leases.has(inode) && seen.add(inode))
              .toList();
      resolver
          .uncontended(inodes)
          .forEach(known -> files.add(new InodeVersion(known.inode(), known.version())));
      if (page.end() || page.entries().isEmpty()) {
        break;
      }
      cookie = page.entries().getLast().cookie();
    }
    return files;
  }

  /** A failed claim only makes the change synchronous. */
  private static void attempt(Runnable claim, String consequence) {
    try {
      claim.run();
    } catch (FsException e) {
      if (e.errno() == Errno.ETIMEDOUT) {
        throw e; // the change would wait for a second deadline
      }
      LOG.debug("{}: {}", consequence, e.getMessage());
    }
  }

  private void sendAndWait(List<InodeVersion> inodes, AtomicInteger recallsLeft) {
    List<CompletableFuture<Outcome>> claims =
        inodes.stream()
            .gather(Gatherers.windowFixed(Mutation.Claim.INODES_MAX))
            .map(batch -> send(batch, recallsLeft))
            .toList();
    for (CompletableFuture<Outcome> claim : claims) {
      Outcome _ = metadata.outcome(claim, "claim");
    }
  }

  @Override
  public CompletableFuture<Outcome> send(List<InodeVersion> inodes, AtomicInteger recallsLeft) {
    MetaSession session = metadata.session();
    return session
        .submit(new Mutation.Claim(inodes))
        .thenCompose(outcome -> retryAfterRecall(session, inodes, outcome, recallsLeft));
  }

  /** A claim takes only free leases. Recalling the others together saves a recall per change. */
  private CompletableFuture<Outcome> retryAfterRecall(
      MetaSession session, List<InodeVersion> claimed, Outcome outcome, AtomicInteger recallsLeft) {
    List<InodeVersion> refused = claimed.stream().filter(one -> !leases.has(one.inode())).toList();
    int allowed = recallsLeft.getAndUpdate(left -> Math.max(0, left - refused.size()));
    List<InodeVersion> wanted = refused.subList(0, Math.min(allowed, refused.size()));
    // A caller waits for the first one, and its change would recall that anyway.
    boolean isWorthIt = wanted.size() > 1 || wanted.contains(claimed.getFirst());
    return outcome.errno() == Errno.OK && isWorthIt
        ? session.claimAfterRecall(new Mutation.Claim(wanted), outcome)
        : CompletableFuture.completedFuture(outcome);
  }

  /** Calls a predictor under the lock, with the time in nanoseconds. */
  private <T> T predict(LongFunction<T> call) {
    lock.lock();
    try {
      return call.apply(clock.nanos());
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #predict} without a result. */
  private void record(LongConsumer call) {
    lock.lock();
    try {
      call.accept(clock.nanos());
    } finally {
      lock.unlock();
    }
  }
}
