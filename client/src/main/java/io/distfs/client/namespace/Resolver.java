package io.distfs.client.namespace;

import io.distfs.client.cache.NameCache;
import io.distfs.client.cache.Validity;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lookups, attributes and listings: from the {@link MetadataCache}, or else from the leader, whose
 * response fills the cache. Thread-safe; blocks its callers.
 */
public final class Resolver {
  /** A walk needs the attributes of subdirectories; for more than four a listing brings them. */
  private static final int NAMES_ONLY_LINKS_MAX = 2 + 4;

  private final MetadataClient metadata;
  private final MetadataCache cache;
  private final ClientClock clock;
  private final Validity validity;
  private final Prefetcher prefetcher;
  private final PagePolicy pages = new PagePolicy();
  private final Misses misses = new Misses();
  private volatile Found lastFound = new Found(InodeId.ROOT, InodeId.ROOT);

  private record Found(InodeId directory, InodeId inode) {}

  public Resolver(
      MetadataClient metadata,
      MetadataCache cache,
      ClientClock clock,
      Validity validity,
      Prefetcher prefetcher) {
    this.metadata = metadata;
    this.cache = cache;
    this.clock = clock;
    this.validity = validity;
    this.prefetcher = prefetcher;
  }

  /** The cache that this reads through. */
  public MetadataCache cache() {
    return cache;
  }

  /** When listings carry attributes. */
  public ListingPolicy listings() {
    return prefetcher.listings();
  }

  /** The inode a name leads to. ENOENT, ENOTDIR. */
  public Attributes lookup(InodeId parent, FileName name) {
    Attributes found = find(parent, name);
    lastFound = new Found(parent, found.inode());
    if (found.type() != FileType.DIRECTORY) {
      listings().used();
    }
    return found;
  }

  private Attributes find(InodeId parent, FileName name) {
    Attributes cached = cached(parent, name);
    if (cached == null && prefetcher.awaitInFlight(parent)) {
      cached = cached(parent, name);
    }
    if (cached == null && cache.entry(parent, name) instanceof NameCache.Known.Found listed) {
      prefetcher.beforeAttributes(listed.inode());
      cached = cached(parent, name);
    }
    if (cached == null) {
      return ask(parent, List.of(name));
    }
    pages.known(parent, name);
    prefetcher.lookedUp(parent, cached.inode());
    return cached;
  }

  /** The inode at the end of a chain of names. */
  public Attributes lookupPath(InodeId base, List<FileName> path) {
    InodeId at = base;
    Attributes last = null;
    for (int i = 0; i < path.size(); i++) {
      last = cached(at, path.get(i));
      if (last == null) {
        return askOn(at, path.subList(i, path.size()));
      }
      at = last.inode();
    }
    return last != null ? last : getAttributes(base);
  }

  /** Attributes of an inode. ESTALE. */
  public Attributes getAttributes(InodeId inode) {
    Attributes known = cache.known(inode);
    if (known != null) {
      return known;
    }
    return askAttributes(inode, clock.nanos());
  }

  /** The target of a symlink. EINVAL, ESTALE. */
  public ByteString readLink(InodeId link) {
    ByteString target = prefetcher.target(link);
    return target != null ? target : metadata.queryBytes(new Query.ReadLink(link));
  }

  /** The directory above a directory. ENOTDIR, ESTALE. */
  public InodeId parentOf(InodeId directory) {
    return page(new Query.ReadDirectory(directory, 0, 1, false)).parent();
  }

  /**
   * So many entries of a directory behind a cookie. Under a lease the first page is a whole one,
   * and a directory that is all known is not asked for.
   */
  public Answer.Listing list(InodeId directory, long cookie, int entries) {
    listings().used();
    return list(directory, cookie, entries, true);
  }

  /** As {@link #list}, but entries may lack their attributes. Only under leases. */
  public Answer.Listing listNames(InodeId directory, long cookie, int entries) {
    return list(directory, cookie, entries, false);
  }

  private Answer.Listing list(
      InodeId directory, long cookie, int entries, boolean needsAttributes) {
    if (cookie == 0) {
      prefetcher.beforeListing(directory);
    }
    if (!validity.isByLease()) {
      return fetch(new Query.ReadDirectory(directory, cookie, entries, true));
    }
    int count = cookie == 0 ? Query.PAGE_MAX : entries;
    Answer.Listing known =
        needsAttributes ? cache.listing(directory, cookie) : cache.names(directory, cookie, count);
    if (known != null) {
      prefetcher.listedFromCache(directory, known.entries(), cookie == 0);
      return known;
    }
    Attributes own =
        needsAttributes || !prefetcher.omitsAttributes() ? null : cache.known(directory);
    boolean withAttributes = own == null || own.nlink() > NAMES_ONLY_LINKS_MAX;
    return fetch(new Query.ReadDirectory(directory, cookie, count, withAttributes));
  }

  private Answer.Listing fetch(Query.ReadDirectory query) {
    int stamp = cache.stamp(query.directory());
    long asked = clock.nanos();
    Answer.Listing listing = page(query);
    cache.fillListing(listing, query.cookie(), stamp, asked);
    prefetcher.received(query.directory(), listing.entries(), query.cookie() == 0);
    return listing;
  }

  /** Whether a directory has an entry after this cookie. */
  public boolean hasEntryAfter(InodeId directory, long cookie) {
    Answer.Listing known = validity.isByLease() ? cache.names(directory, cookie, 1) : null;
    Answer.Listing next =
        known != null ? known : page(new Query.ReadDirectory(directory, cookie, 1, false));
    return !next.entries().isEmpty();
  }

  /** May list it. False without leases, and if it is removed or a mapped user may not list it. */
  boolean isKnownToHaveEntries(InodeId directory) {
    if (!validity.isByLease() || cache.isEmpty(directory)) {
      return false;
    }
    prefetcher.beforeListing(directory);
    try {
      return !pageOfNames(directory, 0).entries().isEmpty();
    } catch (FsException e) {
      if (e.errno() == Errno.ETIMEDOUT) { // the removal would wait for a second deadline
        throw e;
      }
      return false;
    }
  }

  /** A page that waits for no writer of its files, and so may lack their attributes. */
  Answer.Listing pageOfNames(InodeId directory, long cookie) {
    Answer.Listing known = cache.names(directory, cookie, Query.PAGE_MAX);
    return known != null
        ? known
        : fetch(new Query.ReadDirectory(directory, cookie, Query.PAGE_MAX, false));
  }

  /** The attributes of a page of inodes, without those that would take a recall. */
  List<Attributes> uncontended(List<InodeId> inodes) {
    prefetcher.fetchAttributes(inodes);
    return inodes.stream().map(cache::known).filter(Objects::nonNull).toList();
  }

  /** An inode and those that a program is likely to visit next, if known. Sends no request. */
  List<InodeId> walkFrom(InodeId first, int countMax) {
    List<InodeId> walk = prefetcher.walkFrom(first, countMax);
    // A directory that this client has filled is cached without ever having been listed.
    Answer.Listing own = walk.isEmpty() ? cache.listing(lastFound.directory, 0) : null;
    if (own == null) {
      return walk;
    }
    prefetcher.received(own.directory().inode(), own.entries(), true);
    return prefetcher.walkFrom(first, countMax);
  }

  /** Asks for the first pages of directories under leases; the answer has the first of them. */
  List<Answer.Listing> listSome(List<InodeId> directories) {
    int[] stamps = directories.stream().mapToInt(cache::stamp).toArray();
    long asked = clock.nanos();
    if (!(metadata.query(new Query.ReadDirectories(directories)) instanceof Answer.Listings all)
        || all.listings().isEmpty()
        || all.listings().size() > stamps.length) {
      throw new FsException(Errno.EPROTO, "unexpected response to listings of " + directories);
    }
    for (int i = 0; i < all.listings().size(); i++) {
      cache.fillListing(all.listings().get(i), 0, stamps[i], asked);
    }
    return all.listings();
  }

  private Answer.Listing page(Query.ReadDirectory query) {
    if (metadata.query(query) instanceof Answer.Listing listing) {
      return listing;
    }
    throw new FsException(
        Errno.EPROTO, "unexpected response to a listing of inode " + query.directory());
  }

  private Attributes askAttributes(InodeId inode, long asked) {
    Query query = new Query.GetAttributes(inode, prefetcher.wantsMapWithAttributes());
    return switch (metadata.query(query)) {
      case Answer.Node node -> cache.fill(node.attributes(), asked);
      case Answer.Map(FileMap map) -> {
        prefetcher.receivedWithAttributes(map, asked);
        yield cache.fill(map.attributes(), asked);
      }
      default ->
          throw new FsException(Errno.EPROTO, "unexpected response to getattr of inode " + inode);
    };
  }

  private @Nullable Attributes cached(InodeId parent, FileName name) {
    return switch (cache.entry(parent, name)) {
      case NameCache.Known.Found found -> cache.known(found.inode());
      case NameCache.Known.Absent _ -> throw absent(parent, name);
      case NameCache.Known.Unknown _ -> {
        if (isAbsentFromComplete(parent, name)) {
          throw absent(parent, name);
        }
        yield null;
      }
    };
  }

  private boolean isAbsentFromComplete(InodeId parent, FileName name) {
    return switch (cache.absence(parent, name)) {
      case CERTAIN -> true;
      case UNKNOWN -> false;
      case OUTDATED -> {
        long asked = clock.nanos();
        yield cache.revalidateAbsence(askAttributes(parent, asked), name, asked);
      }
    };
  }

  private Attributes askOn(InodeId base, List<FileName> path) {
    InodeId at = base;
    Attributes last = null;
    for (int i = 0; i < path.size(); i += Query.CHAIN_MAX) {
      last = ask(at, path.subList(i, Math.min(path.size(), i + Query.CHAIN_MAX)));
      at = last.inode();
    }
    if (last == null) {
      throw new IllegalArgumentException("no names to look up");
    }
    return last;
  }

  private Attributes ask(InodeId base, List<FileName> path) {
    int page = path.size() == 1 ? pages.entries(base, path.getFirst()) : 0;
    Attributes listed = page > 0 ? fromListing(base, path.getFirst()) : null;
    return listed != null ? listed : ask(base, path, page);
  }

  private Attributes ask(InodeId base, List<FileName> path, int page) {
    long asked = clock.nanos();
    int baseStamp = cache.stamp(base);
    Query lookup = new Query.Lookup(base, path, page, prefetcher.wantsMapWithAttributes());
    if (!(metadata.query(lookup) instanceof Answer.Chain chain)) {
      throw new FsException(Errno.EPROTO, "unexpected response to lookup of " + path);
    }
    InodeId at = base;
    for (int i = 0; i < chain.steps().size(); i++) {
      Attributes step = cache.fill(chain.steps().get(i), asked);
      // Directories further down were not known before: only the first step can be out of date.
      int stamp = i == 0 ? baseStamp : cache.stamp(at);
      cache.fillEntry(at, path.get(i), step.inode(), stamp, asked);
      at = step.inode();
    }
    if (chain.map() != null) {
      prefetcher.receivedWithAttributes(chain.map(), asked);
    }
    boolean found = chain.stop() == Errno.OK;
    if (path.size() == 1) {
      pages.answered(base, path.getFirst(), found ? chain.steps().getLast().type() : null);
    }
    if (page > 0) {
      cache.fillEntries(base, chain.page(), baseStamp, asked, true);
      prefetcher.received(base, chain.page(), false);
    }
    if (found) {
      Attributes last = chain.steps().getLast();
      Attributes newest = cache.known(last.inode());
      return newest == null ? last : newest;
    }
    FileName missing = path.get(chain.steps().size());
    if (chain.stop() == Errno.ENOENT && chain.steps().isEmpty()) {
      cache.fillEntry(base, missing, null, baseStamp, asked);
      if (validity.isByLease() && validity.holds(base, asked)) {
        scanNames(base);
      }
    }
    throw new FsException(chain.stop(), "'" + missing + "' in inode " + at);
  }

  /** Reads a directory with many negative lookups, a page at a time, to settle all further ones. */
  private void scanNames(InodeId directory) {
    NameHashes.Position next =
        cache.hashes().missed(directory, misses.areMany(directory), clock.nanos());
    if (next != null) {
      // The first page may be the whole directory; of the others only the names are needed.
      Answer.Listing page =
          next.cookie() == 0
              ? list(directory, 0, Query.PAGE_MAX)
              : page(new Query.ReadDirectory(directory, next.cookie(), Query.PAGE_MAX, false));
      cache.hashes().fill(next, page);
    }
  }

  /** Null unless a prefetch of the directory's listing has settled the lookup. */
  private @Nullable Attributes fromListing(InodeId parent, FileName name) {
    prefetcher.beforeLookupPage(parent);
    if (cache.isFree(parent, name)) {
      pages.answered(parent, name, null);
      throw absent(parent, name);
    }
    Attributes found = cache.target(parent, name);
    if (found != null) {
      pages.answered(parent, name, found.type());
    }
    return found;
  }

  private static FsException absent(InodeId parent, FileName name) {
    return new FsException(Errno.ENOENT, "'" + name + "' in inode " + parent);
  }

  /**
   * Internal: the directory in which the last lookup has found this inode; null if it found
   * another.
   */
  public @Nullable InodeId lastDirectoryOf(InodeId inode) {
    Found last = lastFound;
    return last.equals(new Found(last.directory, inode)) ? last.directory : null;
  }
}
