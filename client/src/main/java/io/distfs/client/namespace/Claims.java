package io.distfs.client.namespace;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.namespace.ClaimPolicy.Scope;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Gets write leases of many old files at once, for whoever removes or renames one after the other.
 * Where directories go too, or the row goes on in the directory beside, it is a tree, and what lies
 * below and beside comes next. Beside a burst even one name is claimed: a claim passes what is
 * dirty, and the change itself would not. Thread-safe: two that race cost a commit.
 */
final class Claims {
  /** Names that are taken closer to each other are taken by a program. */
  private static final long IN_ROW_NANOS = 250_000_000L;

  /** So many names in a row are more than the files of a lock. */
  private static final int ROW_MIN = 4;

  /** A claim takes so many times as much as has gone in a row. */
  private static final int GROWTH = 16;

  /** And no more than goes in this time, at the row's pace: an unused lease ends soon after. */
  private static final long AHEAD_NANOS = 2_000_000_000L;

  /** Of one walk: what it has gathered stays in memory. */
  private static final int COUNT_MAX = 8 * Mutation.Claim.INODES_MAX;

  private final MetadataClient metadata;
  private final WriteBehind behind;
  private final Resolver resolver;
  private final ClientClock clock;
  private final DirectoryClaims directories;
  private final ClaimPolicy policy;
  private final AtomicLong row = new AtomicLong();

  /** Directories in which this row goes from one directory to the next. */
  private final Set<InodeId> walked = ConcurrentHashMap.newKeySet();

  private volatile @Nullable ClaimWalk walk;
  private volatile @Nullable Place lastClaimed;
  private volatile long rowSinceNanos;
  private volatile long lastNanos;
  private volatile @Nullable InodeId lastParent;

  private record Place(InodeId directory, InodeId above) {
    boolean isBeside(@Nullable Place other) {
      return other != null && above.equals(other.above) && !directory.equals(other.directory);
    }
  }

  Claims(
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

  /** A name is about to be taken. ETIMEDOUT. */
  void taking(InodeId parent, FileName name) {
    Attributes victim = behind.isOn() ? resolver.cache().target(parent, name) : null;
    if (victim == null || SnapshotIds.isVirtual(victim.inode())) {
      return;
    }
    long now = clock.nanos();
    if (now - lastNanos > IN_ROW_NANOS || walked.size() > Mutation.Claim.INODES_MAX) {
      row.set(0);
      rowSinceNanos = now;
      lastClaimed = null;
      walked.clear();
    }
    if (victim.type() == FileType.DIRECTORY) {
      walked.remove(victim.inode());
      walked.add(parent);
    }
    // Within one directory the first change has brought its lease, if that was free.
    boolean wantsParent = !parent.equals(lastParent) && policy.allows(Scope.PARENTS);
    lastParent = parent;
    ClaimWalk newest = walk;
    InodeId unleased = unleased(victim, parent, wantsParent);
    if (newest != null && unleased != null) {
      newest.await(unleased);
      unleased = unleased(victim, parent, wantsParent);
    }
    if (victim.inode().equals(unleased)) {
      directories.changing(parent, victim);
      unleased = unleased(victim, parent, wantsParent);
    } else {
      policy.hit(victim.inode());
    }
    long count = row.incrementAndGet();
    if (unleased != null
        && policy.allows(Scope.REMOVED_FILES)
        && (count >= ROW_MIN || behind.isInBurst())) {
      double growth = Math.min(GROWTH, (double) AHEAD_NANOS / Math.max(1, now - rowSinceNanos));
      claim(parent, victim, (int) Math.min(count * growth, COUNT_MAX));
      if (!behind.leases().isHeld(victim.inode())) {
        policy.failed(Scope.REMOVED_FILES);
      } else if (!behind.leases().isHeld(unleased)) {
        policy.failed(Scope.PARENTS);
      }
    }
    lastNanos = clock.nanos();
  }

  /** The first of the two whose write lease is missing, or null. */
  private @Nullable InodeId unleased(Attributes victim, InodeId parent, boolean wantsParent) {
    if (!behind.leases().isHeld(victim.inode())) {
      return victim.inode();
    }
    return wantsParent && !behind.leases().isHeld(parent) ? parent : null;
  }

  private void claim(InodeId parent, Attributes victim, int countMax) {
    Answer.Listing listing = resolver.list(parent, 0, Query.PAGE_MAX);
    if (listing.entries().stream().noneMatch(entry -> entry.inode().equals(victim.inode()))) {
      return;
    }
    Place place = new Place(parent, listing.parent());
    if (place.isBeside(lastClaimed)) {
      walked.add(place.above());
    }
    lastClaimed = place;
    ClaimWalk begun = new ClaimWalk(metadata, behind.leases(), resolver, walked, countMax);
    begun.begin(behind.leases().isHeld(victim.inode()) ? listing.directory() : victim, listing);
    walk = begun;
  }
}
