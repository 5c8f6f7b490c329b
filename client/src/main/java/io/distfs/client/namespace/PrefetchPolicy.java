package io.distfs.client.namespace;

import io.distfs.client.namespace.ListingIndex.Entry;
import io.distfs.client.namespace.ListingIndex.Kind;
import io.distfs.client.namespace.ListingIndex.Page;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Chooses the attributes, maps or listings to prefetch. The second miss in a directory starts a
 * batch of the inodes that follow, and using half of a batch starts the next one.
 *
 * <p>The window is a credit: a prefetched inode costs one, a miss earns one, and a hit three. So it
 * grows during a walk, in whatever order and with however many threads, while random access wastes
 * about one inode per miss. Not thread-safe; no clock, no I/O.
 */
final class PrefetchPolicy {
  static final int WINDOW_MIN = 8;

  private static final int HIT_CREDIT = 3;
  private static final int UNUSED_MAX = 8192;

  /** After this pause the next access is probably that of another program. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Keep-alives and recalls queue behind a response, so a slow link gets smaller ones. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final int BATCH_BYTES_MIN = 2 * InlineSegment.BYTES_MAX;

  /** Leaves room for the rest of each map. */
  private static final int BATCH_BYTES_MAX = Query.GetFileMaps.BYTES_MAX / 4 * 3;

  private final Kind kind;
  private final ListingIndex index;
  private final Predicate<InodeId> isAvailable;
  private final LruMap<InodeId, Batch> unused = new LruMap<>(UNUSED_MAX, LruMap.Use.INSERTION);
  private int credit = WINDOW_MIN;
  private int batchBytesMax = BATCH_BYTES_MIN;
  private boolean wasHit;
  private long lastNanos;

  private static final class Batch {
    int size;
    int hits;
    boolean hasSuccessor;
  }

  /** A policy that skips the inodes that are available: cached, or in flight. */
  PrefetchPolicy(Kind kind, ListingIndex index, Predicate<InodeId> isAvailable) {
    this.kind = kind;
    this.index = index;
    this.isAvailable = isAvailable;
  }

  /** A caller reads an available inode. Returns the batch to fetch, usually empty. */
  List<InodeId> hit(InodeId inode, long nowNanos) {
    Batch batch = unused.remove(inode);
    if (batch == null) {
      return List.of();
    }
    resetIfIdle(nowNanos);
    wasHit = true;
    earn(HIT_CREDIT);
    batch.hits++;
    if (batch.hasSuccessor || 2 * batch.hits < batch.size || credit < WINDOW_MIN) {
      return List.of();
    }
    batch.hasSuccessor = true;
    Selection selection = new Selection();
    index.walk(inode, false, selection::offer);
    // A few are not worth a request of their own: they go with the next miss.
    return selection.isWorthARequest() ? begin(selection) : List.of();
  }

  /**
   * A caller needs an inode that is not available. Returns a batch that starts with it, or none.
   */
  List<InodeId> miss(InodeId inode, long nowNanos) {
    resetIfIdle(nowNanos);
    Page page = index.pageWith(inode, kind);
    boolean followsHit = wasHit;
    wasHit = false;
    if (page == null || !(page.missed(kind, inode) || followsHit)) {
      return List.of();
    }
    earn(1);
    Selection selection = new Selection();
    selection.inodes.add(inode);
    if (kind != Kind.LISTING && !page.requestedSmall.contains(kind) && selection.addSmall(page)) {
      page.requestedSmall.add(kind);
    }
    if (credit >= WINDOW_MIN) {
      index.walk(inode, true, selection::offer);
    }
    List<InodeId> batch = selection.inodes.size() > 1 ? begin(selection) : List.of();
    cancel(inode); // it was not predicted, so it earns nothing
    return batch;
  }

  /** An inode of a batch will not arrive. */
  void cancel(InodeId inode) {
    Batch batch = unused.remove(inode);
    if (batch != null) {
      batch.size--;
    }
  }

  /** A request has ended after this time. */
  void completed(long elapsedNanos) {
    int bytes = elapsedNanos > SLOW_NANOS ? batchBytesMax / 2 : batchBytesMax + BATCH_BYTES_MIN;
    batchBytesMax = Math.clamp(bytes, BATCH_BYTES_MIN, BATCH_BYTES_MAX);
  }

  private void resetIfIdle(long nowNanos) {
    if (nowNanos - lastNanos > IDLE_NANOS) {
      credit = Math.min(credit, WINDOW_MIN);
      wasHit = false;
    }
    lastNanos = nowNanos;
  }

  private void earn(int amount) {
    credit = Math.min(2 * kind.batchMax, credit + amount);
  }

  private List<InodeId> begin(Selection selection) {
    Batch batch = new Batch();
    batch.size = selection.inodes.size();
    credit -= selection.cost;
    selection.inodes.forEach(inode -> unused.put(inode, batch));
    return List.copyOf(selection.inodes);
  }

  private final class Selection {
    final Set<InodeId> inodes = new LinkedHashSet<>();
    int cost;
    private int inlineBytes;
    private int distance;

    /**
     * Attributes and maps without inline data take no credit: they cost about as much as their
     * listing did. Returns whether all of them fit.
     */
    boolean addSmall(Page page) {
      for (Entry entry : page.entries) {
        if (inodes.size() == kind.batchMax) {
          return false;
        }
        if (entry.kind() == kind && entry.inlineBytes() == 0 && !isAvailable.test(entry.inode())) {
          inodes.add(entry.inode());
        }
      }
      return true;
    }

    /** Takes the next entry of a walk; false ends that, at most two batches ahead of the caller. */
    boolean offer(Entry entry) {
      if (cost == credit || inodes.size() == kind.batchMax || inlineBytes >= batchBytesMax) {
        return false;
      }
      if (entry.kind() != kind) {
        return true;
      }
      if (!isAvailable.test(entry.inode()) && inodes.add(entry.inode())) {
        inlineBytes += entry.inlineBytes();
        cost++;
      }
      return ++distance < 2 * kind.batchMax;
    }

    boolean isWorthARequest() {
      return cost >= WINDOW_MIN || inlineBytes >= batchBytesMax;
    }
  }
}
