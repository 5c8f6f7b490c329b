package io.distfs.client.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.cache.HeapShare;
import io.distfs.client.cache.Validity;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.file.MapSource;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.namespace.ListingIndex.Kind;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the listings, attributes and file maps that {@link PrefetchPolicy} chooses, in the
 * background and only under leases. A caller waits for a request in flight that covers its inode,
 * and sends its own if that brought nothing; no failure here reaches it. Thread-safe.
 */
public final class Prefetcher implements MapSource {
  private static final Logger LOG = LoggerFactory.getLogger(Prefetcher.class);

  private static final int REQUESTS_MAX = 8;

  /** A caller waits no longer for a request, whose leader may be gone. */
  private static final long WAIT_MILLIS_MAX = 2000;

  /**
   * After a file has needed its map, so many come with attributes. A run of stats wastes no more.
   */
  private static final int EARLY_MAPS_MAX = 4;

  private final MetadataClient metadata;
  private final MetadataCache cache;
  private final ClientClock clock;
  private final Validity validity;
  private final Executor background;
  private final PrefetchedMaps maps;
  private final ListingPolicy listings;
  private final Map<InodeId, CompletableFuture<Void>> inFlight = new ConcurrentHashMap<>();
  private final AtomicInteger earlyMapsLeft = new AtomicInteger();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final ListingIndex index = new ListingIndex(HeapShare.LISTING_INDEX.bytes());

  @GuardedBy("lock")
  private final Map<Kind, PrefetchPolicy> policies = new EnumMap<>(Kind.class);

  @GuardedBy("lock")
  private final FileRun run;

  @GuardedBy("lock")
  private int requests;

  private volatile Predicate<InodeId> isMapped = _ -> false;

  public Prefetcher(
      MetadataClient metadata,
      MetadataCache cache,
      ClientClock clock,
      Validity validity,
      Executor background) {
    this.metadata = metadata;
    this.cache = cache;
    this.clock = clock;
    this.validity = validity;
    this.background = background;
    this.maps = new PrefetchedMaps(cache, validity);
    this.run = new FileRun(index, maps::get);
    this.listings = new ListingPolicy(clock);
  }

  /** From now on skips these files, whose maps are cached elsewhere. */
  public void skip(Predicate<InodeId> mapped) {
    isMapped = mapped;
  }

  @Override
  public @Nullable FileMap takeMap(InodeId inode) {
    demand(Kind.MAP, inode, false);
    return takeCachedMap(inode);
  }

  @Override
  public @Nullable FileMap takeCachedMap(InodeId inode) {
    earlyMapsLeft.set(EARLY_MAPS_MAX);
    FileMap map = map(inode, FileType.REGULAR);
    maps.remove(inode); // the open file caches it from here on
    return map;
  }

  /** Whether a file whose attributes are requested is likely to be read, as recent ones were. */
  boolean wantsMapWithAttributes() {
    return validity.isByLease() && earlyMapsLeft.get() > 0;
  }

  void receivedWithAttributes(FileMap map, long sentNanos) {
    earlyMapsLeft.decrementAndGet();
    maps.add(metadata.readable(map), sentNanos);
  }

  @Override
  public List<FileMap> mapsAfter(InodeId inode, long bytes) {
    lock.lock();
    try {
      return run.after(inode, bytes);
    } finally {
      lock.unlock();
    }
  }

  /** The target of a symlink, or null. */
  @Nullable ByteString target(InodeId link) {
    demand(Kind.MAP, link, false);
    FileMap map = map(link, FileType.SYMLINK);
    return map != null && map.segments().getFirst() instanceof InlineSegment target
        ? target.data()
        : null;
  }

  private @Nullable FileMap map(InodeId inode, FileType type) {
    FileMap map = maps.get(inode);
    return map != null && map.attributes().type() == type ? map : null;
  }

  ListingPolicy listings() {
    return listings;
  }

  /** Whether a listing may omit the attributes of files, which can be fetched in batches later. */
  boolean omitsAttributes() {
    return validity.isByLease() && !listings.fetchesAttributes();
  }

  /** A lookup has found an entry without attributes, which may be cached afterwards. */
  void beforeAttributes(InodeId inode) {
    demand(Kind.ATTRIBUTES, inode, false);
  }

  /** Caches the attributes of a page of inodes, as far as that needs no recall. Blocks. */
  void fetchAttributes(List<InodeId> inodes) {
    List<InodeId> missing = inodes.stream().filter(inode -> cache.known(inode) == null).toList();
    if (!missing.isEmpty() && validity.isByLease()) {
      send(new Query.GetInodes(missing));
    }
    lock.lock();
    try {
      index.resolve(inodes, cache::known);
    } finally {
      lock.unlock();
    }
  }

  /** A caller is about to list a directory, which may be cached afterwards. */
  void beforeListing(InodeId directory) {
    demand(Kind.LISTING, directory, false);
  }

  /**
   * A lookup wants the neighbours of its entry. The first time, this fetches the listing instead:
   * unlike a lookup's page, that also serves readdir and negative lookups.
   */
  void beforeLookupPage(InodeId directory) {
    demand(Kind.LISTING, directory, true);
  }

  /** A lookup in the directory was served from the cache. */
  void lookedUp(InodeId directory, InodeId found) {
    lock.lock();
    try {
      start(Kind.LISTING, policy(Kind.LISTING).hit(directory, clock.nanos()));
      start(Kind.ATTRIBUTES, policy(Kind.ATTRIBUTES).hit(found, clock.nanos()));
    } finally {
      lock.unlock();
    }
  }

  /** A page of a directory has arrived from the leader. */
  void received(InodeId directory, List<DirectoryEntry> page, boolean isFirst) {
    lock.lock();
    try {
      if (validity.isByLease()) {
        index.add(directory, page, isFirst);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * A listing was served from the cache, which may outlast the attributes and maps of its files.
   */
  void listedFromCache(InodeId directory, List<DirectoryEntry> entries, boolean isFirst) {
    lock.lock();
    try {
      if (!index.covers(directory, entries)) {
        received(directory, entries, isFirst);
      }
      if (listings.passesAttributes()) { // then no lookup shows their use
        long now = clock.nanos();
        for (DirectoryEntry entry : entries) {
          start(Kind.ATTRIBUTES, policy(Kind.ATTRIBUTES).hit(entry.inode(), now));
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** An inode and those that a walk visits after it; empty unless it was listed lately. */
  List<InodeId> walkFrom(InodeId first, int countMax) {
    List<InodeId> inodes = new ArrayList<>();
    lock.lock();
    try {
      index.walk(first, true, entry -> inodes.add(entry.inode()) && inodes.size() < countMax);
    } finally {
      lock.unlock();
    }
    return inodes;
  }

  /** Waits for the request in flight that covers the inode; false if there is none. */
  boolean awaitInFlight(InodeId inode) {
    CompletableFuture<Void> request = inFlight.get(inode);
    if (request != null) {
      CallTrace.expect(WaitReason.QUERY);
      Waiting.until(request);
    }
    return request != null;
  }

  private void demand(Kind kind, InodeId inode, boolean fetchesUnlisted) {
    if (!validity.isByLease()) {
      return;
    }
    lock.lock();
    try {
      if (isAvailable(kind, inode)) {
        start(kind, policy(kind).hit(inode, clock.nanos()));
      } else {
        List<InodeId> batch = policy(kind).miss(inode, clock.nanos());
        boolean isAlone = batch.isEmpty() && fetchesUnlisted && !index.hasPageOf(inode);
        start(kind, isAlone ? List.of(inode) : batch);
      }
    } finally {
      lock.unlock();
    }
    boolean _ = awaitInFlight(inode);
  }

  private boolean isAvailable(Kind kind, InodeId inode) {
    return inFlight.containsKey(inode) || isCached(kind, inode);
  }

  private boolean isCached(Kind kind, InodeId inode) {
    return switch (kind) {
      case ATTRIBUTES -> cache.known(inode) != null;
      case MAP -> maps.contains(inode) || isMapped.test(inode);
      case LISTING -> cache.isListed(inode);
    };
  }

  @GuardedBy("lock")
  private PrefetchPolicy policy(Kind kind) {
    return policies.computeIfAbsent(
        kind, _ -> new PrefetchPolicy(kind, index, inode -> isAvailable(kind, inode)));
  }

  @GuardedBy("lock")
  private void start(Kind kind, List<InodeId> batch) {
    if (batch.isEmpty() || requests == REQUESTS_MAX || !validity.isByLease()) {
      batch.forEach(policy(kind)::cancel);
      return;
    }
    CompletableFuture<Void> request =
        Scheduler.current()
            .completeOnTimeout(
                new CompletableFuture<Void>(), null, Duration.ofMillis(WAIT_MILLIS_MAX));
    background.execute(() -> fetch(kind, batch, request));
    requests++;
    batch.forEach(inode -> inFlight.put(inode, request));
  }

  private void fetch(Kind kind, List<InodeId> batch, CompletableFuture<Void> request) {
    long sentNanos = clock.nanos();
    try {
      send(
          switch (kind) {
            case ATTRIBUTES -> new Query.GetInodes(batch);
            case MAP -> new Query.GetFileMaps(batch);
            case LISTING ->
                omitsAttributes() ? new Query.GetNames(batch) : new Query.GetListings(batch);
          });
    } finally {
      finish(kind, batch, sentNanos);
      request.complete(null);
    }
  }

  private void send(Query.Prefetch query) {
    long sentNanos = clock.nanos();
    try {
      switch (query) {
        case Query.GetInodes _ ->
            fetchMaps(query).forEach(map -> cache.fillPrefetched(map.attributes(), sentNanos));
        case Query.GetFileMaps _ -> fetchMaps(query).forEach(map -> addPrefetched(map, sentNanos));
        case Query.GetListings _, Query.GetNames _ -> fetchListings(query, sentNanos);
      }
    } catch (FsException e) {
      LOG.debug("prefetch of {} inodes failed: {}", query.inodes().size(), e.getMessage());
    }
  }

  private void addPrefetched(FileMap map, long sentNanos) {
    cache.fillPrefetched(map.attributes(), sentNanos);
    maps.add(map, sentNanos);
  }

  private List<FileMap> fetchMaps(Query.Prefetch query) {
    return metadata.prefetch(query) instanceof Answer.Maps all
        ? all.maps().stream().map(metadata::readable).toList()
        : List.of();
  }

  private void fetchListings(Query.Prefetch query, long sentNanos) {
    List<InodeId> directories = query.inodes();
    int[] stamps = directories.stream().mapToInt(cache::stamp).toArray();
    if (metadata.prefetch(query) instanceof Answer.Listings all) {
      for (Answer.Listing listing : all.listings()) {
        InodeId directory = listing.directory().inode();
        cache.fillPrefetched(listing, stamps[directories.indexOf(directory)], sentNanos);
        received(directory, listing.entries(), true);
      }
    }
  }

  private void finish(Kind kind, List<InodeId> batch, long sentNanos) {
    lock.lock();
    try {
      requests--;
      if (kind == Kind.ATTRIBUTES) {
        index.resolve(batch, cache::known);
      }
      policy(kind).completed(clock.nanos() - sentNanos);
      for (InodeId inode : batch) {
        inFlight.remove(inode);
        if (!isCached(kind, inode)) {
          policy(kind).cancel(inode);
        }
      }
    } finally {
      lock.unlock();
    }
  }
}
