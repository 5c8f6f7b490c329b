package io.distfs.client.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.behind.WriteBehind;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.namespace.ClaimPolicy.Scope;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.runtime.Scheduler;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims write leases for a program that changes one existing inode after another in place, such as
 * {@code chmod -R} or a copy over a tree. Unlike the removals that {@link Claims} serves, it may
 * skip most files, so the size of a claim follows the use of the previous one. Thread-safe.
 */
final class UpdateClaims {
  private static final Logger LOG = LoggerFactory.getLogger(UpdateClaims.class);

  /** A pause this long ends a run. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Distinct inodes that make a run. A database and its journals are fewer. */
  private static final int RUN_MIN = 4;

  private static final int WINDOW_MIN = 16;
  private static final int GROWTH = 4;

  private final MetadataClient metadata;
  private final WriteBehind behind;
  private final Resolver resolver;
  private final ClientClock clock;
  private final DirectoryClaims directories;
  private final ClaimPolicy policy;

  /** Inodes of the last claim that have not been changed yet. */
  private final Set<InodeId> unused = ConcurrentHashMap.newKeySet();

  private final AtomicInteger usedCount = new AtomicInteger();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Set<InodeId> firstOfRun = new HashSet<>();

  private volatile boolean changesDirectories;
  private volatile long lastNanos;

  UpdateClaims(
      MetadataClient metadata,
      WriteBehind behind,
      Resolver resolver,
      ClientClock clock,
      DirectoryClaims directories) {
    this.metadata = metadata;
    this.behind = behind;
    this.resolver = resolver;
    this.clock = clock;
    this.directories = directories;
    this.policy = directories.policy();
  }

  /** The content or attributes of an inode are about to change. ETIMEDOUT. */
  void changing(InodeId inode) {
    if (behind.leases().has(inode)) {
      policy.hit(inode);
      if (unused.remove(inode)) {
        usedCount.incrementAndGet();
        lastNanos = clock.nanos();
      }
      return;
    }
    Attributes known = behind.isOn() ? resolver.cache().known(inode) : null;
    if (known == null || SnapshotIds.isVirtual(inode)) {
      return;
    }
    boolean isRun = continuesRun(known);
    if (!policy.allows(Scope.UPDATED_FILES)) {
      return;
    }
    InodeId directory = resolver.directoryOf(inode);
    if (directory != null) {
      directories.changing(directory, known);
    }
    if (!isRun || behind.leases().has(inode)) {
      return;
    }
    try {
      claimFrom(inode);
    } catch (FsException e) {
      if (e.errno() == Errno.ETIMEDOUT) {
        throw e; // the change would wait for a second deadline
      }
      LOG.debug("inode {} is changed without a claim: {}", inode, e.getMessage());
    }
    lastNanos = clock.nanos();
  }

  private boolean continuesRun(Attributes unleased) {
    lock.lock();
    try {
      long now = clock.nanos();
      if (now - lastNanos > IDLE_NANOS) {
        firstOfRun.clear();
        usedCount.set(0);
        changesDirectories = false;
      }
      lastNanos = now;
      if (unleased.type() == FileType.DIRECTORY) {
        changesDirectories = true;
      }
      if (firstOfRun.size() < RUN_MIN) {
        firstOfRun.add(unleased.inode());
      }
      return firstOfRun.size() == RUN_MIN;
    } finally {
      lock.unlock();
    }
  }

  private void claimFrom(InodeId first) {
    int window = Math.min(WINDOW_MIN + GROWTH * usedCount.getAndSet(0), Mutation.Claim.INODES_MAX);
    List<InodeVersion> wanted =
        resolver.walkFrom(first, 2 * window).stream()
            .filter(inode -> !behind.leases().has(inode))
            .map(resolver.cache()::known)
            .filter(Objects::nonNull)
            .filter(known -> changesDirectories || known.type() != FileType.DIRECTORY)
            .limit(window)
            .map(known -> new InodeVersion(known.inode(), known.version()))
            .toList();
    if (wanted.size() < 2) {
      return; // the change itself brings its lease
    }
    unused.clear();
    wanted.forEach(one -> unused.add(one.inode()));
    metadata.requireServers();
    Outcome _ = metadata.outcome(metadata.session().submit(new Mutation.Claim(wanted)), "claim");
    if (wanted.stream().noneMatch(one -> behind.leases().isHeld(one.inode()))) {
      policy.failed(Scope.UPDATED_FILES);
    }
  }
}
