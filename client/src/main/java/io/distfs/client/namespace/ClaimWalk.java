package io.distfs.client.namespace;

import io.distfs.client.lease.WriteLeases;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Goes through a directory or a tree in the order in which programs do, and claims what it finds,
 * while the first files go already. Confined to a thread of its own, but for {@link #await}.
 */
final class ClaimWalk {
  /** So many are worth a commit of their own before the next listing, though nobody waits. */
  private static final int EARLY_MIN = 128;

  /** Removals claim far ahead, but a wrong recall costs other mounts their cached pages. */
  private static final int REMOVALS_PER_RECALL = 4;

  private static final Logger LOG = LoggerFactory.getLogger(ClaimWalk.class);

  private final MetadataClient metadata;
  private final WriteLeases leases;
  private final Resolver resolver;
  private final TreeListings tree;
  private final Owner owner;
  private final int countMax;
  private final AtomicInteger recallsLeft;
  private final Set<InodeId> entered = new HashSet<>();
  private final Map<InodeId, Batch> wanted = new ConcurrentHashMap<>();

  /** The one that is being gathered; null when the walk is over. */
  private volatile @Nullable Batch next = new Batch();

  /** Sends the claims, and knows where the program goes, which may change during the walk. */
  interface Owner {
    /**
     * Sends one claim, without waiting for its outcome.
     *
     * @param recallsLeft how many inodes it may take from other mounts' caches; counted down
     */
    CompletableFuture<Outcome> send(List<InodeVersion> inodes, AtomicInteger recallsLeft);

    /** Whether the program descends into subdirectories. */
    boolean isTree();

    /** Whether it goes from one subdirectory of this directory to the next. */
    boolean isWalked(InodeId directory);
  }

  /** What is claimed by one command. */
  private static final class Batch {
    final List<InodeVersion> inodes = new ArrayList<>();
    final CompletableFuture<Void> answered = new CompletableFuture<>();
    volatile boolean isAwaited;

    /**
     * Who has waited in vain for a whole deadline does not wait again; others ask, and are told.
     */
    void end(@Nullable Throwable thrown) {
      if (thrown instanceof FsException known && known.errno() == Errno.ETIMEDOUT) {
        answered.completeExceptionally(known);
      } else {
        answered.complete(null);
      }
    }
  }

  ClaimWalk(
      MetadataClient metadata, WriteLeases leases, Resolver resolver, Owner owner, int countMax) {
    this.metadata = metadata;
    this.leases = leases;
    this.resolver = resolver;
    this.tree = new TreeListings(resolver, leases);
    this.owner = owner;
    this.countMax = countMax;
    this.recallsLeft = new AtomicInteger(countMax / REMOVALS_PER_RECALL);
  }

  /** Begins with this directory or an entry of it, and waits for that claim. ETIMEDOUT. */
  void begin(Attributes first, Answer.Listing listing) {
    add(first);
    gathering().isAwaited = true;
    Scheduler.current().virtualThreads().newThread(() -> run(listing)).start();
    await(first.inode());
  }

  /** Returns when the claim of an inode is answered, or the walk is over. ETIMEDOUT. */
  void await(InodeId inode) {
    while (true) {
      Batch gathering = next; // first: the inode may come into it meanwhile
      Batch own = wanted.get(inode);
      Batch awaited = own == null ? gathering : own;
      if (awaited == null) {
        return;
      }
      awaited.isAwaited = true;
      metadata.awaitDirty(awaited.answered, "claim of inode " + inode);
      if (own != null) {
        return;
      }
    }
  }

  private void run(Answer.Listing first) {
    Throwable thrown = null;
    try {
      Answer.Listing listing = first;
      while (listing != null && through(listing)) {
        listing = goesOnIn(listing.parent()) ? beside(listing) : null;
      }
      send();
    } catch (FsException e) {
      LOG.debug("not all is claimed ahead: {}", e.getMessage());
      thrown = e;
    } finally {
      Batch last = gathering();
      next = null;
      last.end(thrown);
    }
  }

  /** False if it was here before, or has enough. */
  private boolean through(Answer.Listing listing) {
    if (isFull() || !entered.add(listing.directory().inode())) {
      return false;
    }
    add(listing.directory());
    boolean isTree = owner.isTree();
    if (isTree) {
      addAbove(listing);
      tree.expect(listing);
    }
    for (DirectoryEntry entry : listing.entries()) {
      if (isFull()) {
        return false;
      }
      Attributes known = entry.attributes();
      if (known != null) {
        add(known);
      }
      if (isTree && entry.type() == FileType.DIRECTORY) {
        below(entry.inode());
      }
    }
    return true;
  }

  private void below(InodeId directory) {
    Answer.Listing listing = resolver.cache().listing(directory, 0);
    if (listing == null && tree.isWorthAsking(directory)) {
      if (gathering().isAwaited || gathering().inodes.size() >= EARLY_MIN) {
        send();
      }
      tree.fetch(directory); // who removes the tree will ask for it anyway
      listing = resolver.cache().listing(directory, 0);
    }
    if (listing != null) {
      boolean _ = through(listing);
    }
  }

  /** What holds nothing else goes next, and its rmdir would wait for all before it. */
  private void addAbove(Answer.Listing listing) {
    Attributes above = resolver.cache().known(listing.parent());
    if (above == null || wanted.containsKey(above.inode()) || entered.contains(above.inode())) {
      return;
    }
    add(above);
    Answer.Listing beside = resolver.cache().listing(above.inode(), 0);
    if (beside != null && beside.entries().size() == 1 && !above.inode().equals(InodeId.ROOT)) {
      addAbove(beside);
    }
  }

  /** Not where it is unknown and dirty: a listing would wait for all before it. */
  private boolean goesOnIn(InodeId directory) {
    return owner.isWalked(directory)
        && (!leases.isAhead(List.of(directory)) || resolver.cache().listing(directory, 0) != null);
  }

  /** The directory above one, with the entries first that follow it. */
  private Answer.Listing beside(Answer.Listing one) {
    Answer.Listing above = resolver.list(one.parent(), 0, Query.PAGE_MAX);
    List<DirectoryEntry> entries = new ArrayList<>(above.entries());
    int at = entries.stream().map(DirectoryEntry::inode).toList().indexOf(one.directory().inode());
    Collections.rotate(entries, -(at + 1));
    return new Answer.Listing(above.directory(), above.parent(), entries, above.end());
  }

  private boolean isFull() {
    return wanted.size() >= countMax || entered.size() >= countMax;
  }

  private Batch gathering() {
    return Objects.requireNonNull(next, "the walk is over");
  }

  private void add(Attributes known) {
    Batch batch = gathering();
    if (!leases.isHeld(known.inode()) && wanted.putIfAbsent(known.inode(), batch) == null) {
      batch.inodes.add(new InodeVersion(known.inode(), known.version()));
      if (batch.inodes.size() == Mutation.Claim.INODES_MAX) {
        send();
      }
    }
  }

  private void send() {
    Batch batch = gathering();
    if (!batch.inodes.isEmpty()) {
      var outcome = owner.send(batch.inodes, recallsLeft);
      next = new Batch();
      var _ = outcome.whenComplete((_, thrown) -> batch.end(thrown));
    }
  }
}
