package io.distfs.client.vfs;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets write leases of many old files at once, for whoever removes or renames one after the other.
 * Where directories go too, or the row goes on in the directory beside, it is a tree, and what lies
 * below and beside comes next. Thread-safe: two that race cost a commit.
 */
final class Claims {
  /** Names that are taken closer to each other are taken by a program. */
  private static final long IN_ROW_NANOS = 100_000_000L;

  /** After a claim that was in vain: others use these files, or they go in another order. */
  private static final long REST_NANOS = 1_000_000_000L;

  /** So many names in a row are more than the files of a lock. */
  private static final int ROW_MIN = 4;

  /** A claim takes so many times as much as has gone in a row. */
  private static final int GROWTH = 16;

  /** And no more than goes in this time, at the row's pace: an unused lease ends soon after. */
  private static final long AHEAD_NANOS = 2_000_000_000L;

  /** Each claim waits for all that is dirty before it, so few large ones are better than many. */
  private static final int COUNT_MAX = 8 * Mutation.Claim.INODES_MAX;

  private static final Logger LOG = LoggerFactory.getLogger(Claims.class);

  private final MetadataClient metadata;
  private final WriteBehind behind;
  private final NameSpace space;
  private final TreeListings tree;
  private final ClientClock clock;
  private final AtomicLong row = new AtomicLong();

  /** Directories in which this row goes from one directory to the next. */
  private final Set<InodeId> walked = ConcurrentHashMap.newKeySet();

  /** What is claimed while the first of them go already. */
  private volatile CompletableFuture<Void> following = CompletableFuture.completedFuture(null);

  private volatile @Nullable Place lastClaimed;
  private volatile long rowSinceNanos;
  private volatile long lastNanos;
  private volatile long restUntilNanos;

  private record Place(InodeId directory, InodeId above) {
    boolean isBeside(@Nullable Place other) {
      return other != null && above.equals(other.above) && !directory.equals(other.directory);
    }
  }

  Claims(MetadataClient metadata, WriteBehind behind, NameSpace space, ClientClock clock) {
    this.metadata = metadata;
    this.behind = behind;
    this.space = space;
    this.tree = new TreeListings(space);
    this.clock = clock;
    this.restUntilNanos = clock.nanos();
  }

  /** A name is about to be taken. */
  void taking(InodeId parent, FileName name) {
    Attributes victim = behind.isOn() ? space.named(parent, name) : null;
    if (victim == null) {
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
    if (!isHeld(victim)) {
      Waiting.until(following);
    }
    long count = row.incrementAndGet();
    if (count >= ROW_MIN && now - restUntilNanos >= 0 && !isHeld(victim)) {
      double growth = Math.min(GROWTH, (double) AHEAD_NANOS / Math.max(1, now - rowSinceNanos));
      claim(parent, victim, (int) Math.min(count * growth, COUNT_MAX));
      if (!isHeld(victim)) {
        restUntilNanos = clock.nanos() + REST_NANOS;
      }
    }
    lastNanos = clock.nanos();
  }

  private boolean isHeld(Attributes known) {
    return behind.leases().isHeld(known.inode());
  }

  private void claim(InodeId parent, Attributes victim, int countMax) {
    Answer.Listing listing = space.list(parent, 0, Query.PAGE_MAX);
    if (listing.entries().stream().noneMatch(entry -> entry.inode().equals(victim.inode()))) {
      return;
    }
    Place place = new Place(parent, listing.parent());
    if (place.isBeside(lastClaimed)) {
      walked.add(place.above());
    }
    lastClaimed = place;
    Walk walk = new Walk(countMax);
    walk.add(victim);
    while (listing != null && walk.through(listing)) {
      listing = walked.contains(listing.parent()) ? tree.beside(listing) : null;
    }
    List<Mutation.Claim> claims =
        walk.wanted.stream()
            .gather(Gatherers.windowFixed(Mutation.Claim.INODES_MAX))
            .map(Mutation.Claim::new)
            .toList();
    claims.stream().limit(1).forEach(metadata::mutate);
    if (claims.size() > 1) {
      Runnable rest = () -> claims.stream().skip(1).forEach(metadata::mutate);
      following =
          CompletableFuture.runAsync(rest, Thread::startVirtualThread)
              .exceptionally(Claims::notClaimed);
    }
  }

  /** Whoever comes to these asks, and is told. */
  private static @Nullable Void notClaimed(Throwable why) {
    LOG.debug("not all is claimed ahead", why);
    return null;
  }

  /** Goes through a tree, in the order in which programs do. */
  private final class Walk {
    final Set<InodeVersion> wanted = new LinkedHashSet<>();
    private final Set<InodeId> directories = new HashSet<>();
    private final int countMax;
    private boolean hasFailed;

    Walk(int countMax) {
      this.countMax = countMax;
    }

    void add(Attributes known) {
      if (!isHeld(known)) {
        wanted.add(new InodeVersion(known.inode(), known.version()));
      }
    }

    /** False if it was here before, or has enough. */
    boolean through(Answer.Listing listing) {
      if (isFull() || !directories.add(listing.directory().inode())) {
        return false;
      }
      add(listing.directory());
      if (!walked.isEmpty()) {
        Attributes above = space.known(listing.parent());
        if (above != null) {
          add(above); // or the last rmdir would wait for all before it
        }
        // Who removes the tree will ask for them anyway.
        hasFailed = !tree.listBelow(listing, countMax - wanted.size());
      }
      for (DirectoryEntry entry : listing.entries()) {
        if (isFull()) {
          return false;
        }
        Attributes known = entry.attributes();
        if (known != null) {
          add(known);
        }
        Answer.Listing below =
            entry.type() == FileType.DIRECTORY && !walked.isEmpty()
                ? space.listed(entry.inode())
                : null;
        if (below != null) {
          boolean _ = through(below);
        }
      }
      return true;
    }

    private boolean isFull() {
      return hasFailed || wanted.size() >= countMax || directories.size() >= countMax;
    }
  }
}
