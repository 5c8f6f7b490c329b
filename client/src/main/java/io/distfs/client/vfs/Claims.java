package io.distfs.client.vfs;

import io.distfs.client.behind.WriteBehind;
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
import io.distfs.shared.message.Result;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gets write leases of many old files with one commit, for whoever removes or renames one after the
 * other. Where directories go too it is a tree, and what lies below and beside comes next.
 * Thread-safe: two that race cost a commit.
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

  private final MetadataClient metadata;
  private final WriteBehind behind;
  private final NameSpace space;
  private final TreeListings tree;
  private final ClientClock clock;
  private final AtomicInteger row = new AtomicInteger();

  /** Out of which directories others were removed in this row. */
  private final Set<InodeId> emptied = ConcurrentHashMap.newKeySet();

  private volatile long lastNanos;
  private volatile long restUntilNanos;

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
    if (now - lastNanos > IN_ROW_NANOS || emptied.size() > Mutation.Claim.INODES_MAX) {
      row.set(0);
      emptied.clear();
    }
    if (victim.type() == FileType.DIRECTORY) {
      emptied.remove(victim.inode());
      emptied.add(parent);
    }
    int count =
        row.updateAndGet(before -> Math.min(before + 1, Mutation.Claim.INODES_MAX / GROWTH));
    if (count >= ROW_MIN && now - restUntilNanos >= 0 && !isHeld(victim)) {
      claim(parent, victim, count * GROWTH);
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
    Walk walk = new Walk(countMax);
    walk.add(victim);
    while (listing != null && walk.through(listing)) {
      listing = emptied.contains(listing.parent()) ? space.listed(listing.parent()) : null;
    }
    Result _ = metadata.mutate(new Mutation.Claim(List.copyOf(walk.wanted)));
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
      if (!emptied.isEmpty()) {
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
            entry.type() == FileType.DIRECTORY && !emptied.isEmpty()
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
