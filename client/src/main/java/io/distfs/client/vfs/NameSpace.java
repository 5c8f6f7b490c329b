package io.distfs.client.vfs;

import io.distfs.client.cache.AttributeCache;
import io.distfs.client.cache.CompleteDirectories;
import io.distfs.client.cache.NameCache;
import io.distfs.client.cache.Validity;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.file.FileParts;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Names and attributes, from the cache or the server. Thread-safe. Own changes enter the cache
 * before the call that made them returns, so that a client always sees what it did.
 */
final class NameSpace implements FileParts.AttributeSink {
  private final MetadataClient metadata;
  private final ClientClock clock;
  private final Validity validity;
  private final AttributeCache attributes;
  private final NameCache names;
  private final CompleteDirectories complete;
  private final PagePolicy pages = new PagePolicy();
  private final Misses misses = new Misses();
  private final Consumer<Attributes> onLearned;

  /** Attributes learned go to the consumer too: open files take note of them. */
  NameSpace(
      MetadataClient metadata,
      ClientClock clock,
      Validity validity,
      Consumer<Attributes> onLearned) {
    this.metadata = metadata;
    this.clock = clock;
    this.validity = validity;
    this.attributes = new AttributeCache(clock, validity);
    this.names = new NameCache(validity);
    this.complete = new CompleteDirectories(validity);
    this.onLearned = onLearned;
  }

  /** Whether it is known, without asking, that there is no such name. */
  boolean isAbsent(InodeId parent, FileName name) {
    return names.get(parent, name) instanceof NameCache.Known.Absent;
  }

  /** As {@link #isAbsent}, also by knowing all names of the directory. */
  boolean isFree(InodeId parent, FileName name) {
    return switch (names.get(parent, name)) {
      case NameCache.Known.Absent _ -> true;
      case NameCache.Known.Found _ -> false;
      case NameCache.Known.Unknown _ ->
          complete.absence(parent, name) == CompleteDirectories.Absence.CERTAIN;
    };
  }

  /** What a name leads to, if that may be believed without asking; else null. */
  @Nullable Attributes named(InodeId parent, FileName name) {
    return names.get(parent, name) instanceof NameCache.Known.Found found
        ? attributes.get(found.inode())
        : null;
  }

  /** Whether it is certain that a directory has no entries. */
  boolean isEmpty(InodeId directory) {
    return complete.isEmpty(directory);
  }

  /** The directory above another, if that is known. */
  @Nullable InodeId above(InodeId directory) {
    return complete.parent(directory);
  }

  /**
   * So many entries of a directory behind a cookie. Under a lease the first page is a whole one,
   * and a directory that is all known is not asked for.
   */
  Answer.Listing list(InodeId directory, long cookie, int entries) {
    Answer.Listing known = validity.isByLease() ? listed(directory, cookie) : null;
    if (known != null) {
      return known;
    }
    boolean isKept = cookie == 0 && validity.isByLease();
    int stamp = stamp(directory);
    long asked = clock.nanos();
    Answer.Listing listing =
        page(new Query.ReadDirectory(directory, cookie, isKept ? Query.PAGE_MAX : entries, true));
    learn(listing, isKept, stamp, asked);
    return listing;
  }

  /** Asks for the first pages of directories under leases; the answer has the first of them. */
  List<Answer.Listing> listSome(List<InodeId> directories) {
    int[] stamps = directories.stream().mapToInt(this::stamp).toArray();
    long asked = clock.nanos();
    if (!(metadata.query(new Query.ReadDirectories(directories)) instanceof Answer.Listings all)
        || all.listings().isEmpty()
        || all.listings().size() > stamps.length) {
      throw new FsException(Errno.EPROTO, "unexpected answer to listings of " + directories);
    }
    for (int i = 0; i < all.listings().size(); i++) {
      learn(all.listings().get(i), validity.isByLease(), stamps[i], asked);
    }
    return all.listings();
  }

  private void learn(Answer.Listing listing, boolean isKept, int stamp, long askedNanos) {
    InodeId directory = listing.directory().inode();
    learned(listing.directory(), askedNanos);
    learnEntries(directory, listing.entries(), stamp, askedNanos);
    if (isKept && listing.end()) {
      complete.listed(listing, askedNanos, () -> isBelieved(directory, stamp, askedNanos));
    }
  }

  /** All of a directory, if that may be believed without asking; else null. */
  Answer.@Nullable Listing listed(InodeId directory) {
    return listed(directory, 0);
  }

  private Answer.@Nullable Listing listed(InodeId directory, long behindCookie) {
    CompleteDirectories.Names all = complete.names(directory, Query.PAGE_MAX);
    Attributes own = attributes.get(directory);
    if (all == null || own == null) {
      return null;
    }
    List<DirectoryEntry> entries = new ArrayList<>(all.entries().size());
    for (CompleteDirectories.Entry entry : all.entries()) {
      if (entry.cookie() <= behindCookie) {
        continue;
      }
      Attributes known = attributes.get(entry.inode());
      if (known == null) {
        return null;
      }
      entries.add(
          new DirectoryEntry(entry.name(), entry.cookie(), entry.inode(), known.type(), known));
    }
    return new Answer.Listing(own, all.parent(), entries, true);
  }

  /** The inode a name leads to. ENOENT, ENOTDIR. */
  Attributes lookup(InodeId parent, FileName name) {
    Attributes cached = cached(parent, name);
    if (cached == null) {
      return ask(parent, List.of(name));
    }
    pages.known(parent, name);
    return cached;
  }

  /** See {@code Vfs.lastKnown}. */
  @Nullable Attributes lastKnown(InodeId parent, FileName name) {
    InodeId inode = lastInode(parent, name);
    return inode == null ? null : attributes.last(inode);
  }

  /** The inode a name led to when it was last heard of, or null. */
  @Nullable InodeId lastInode(InodeId parent, FileName name) {
    return names.last(parent, name) instanceof NameCache.Known.Found found ? found.inode() : null;
  }

  /** See {@code Vfs.mayHaveForgotten}. */
  boolean mayHaveForgotten(InodeId parent, FileName name) {
    return !(names.last(parent, name) instanceof NameCache.Known.Absent);
  }

  /** The inode at the end of a chain of names. */
  Attributes lookupPath(InodeId base, List<FileName> path) {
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
  Attributes getAttributes(InodeId inode) {
    Attributes known = attributes.get(inode);
    if (known != null) {
      return known;
    }
    return askAttributes(inode, clock.nanos());
  }

  private Answer.Listing page(Query.ReadDirectory query) {
    if (metadata.query(query) instanceof Answer.Listing listing) {
      return listing;
    }
    throw new FsException(
        Errno.EPROTO, "unexpected answer to a listing of inode " + query.directory());
  }

  private Attributes askAttributes(InodeId inode, long asked) {
    if (metadata.query(new Query.GetAttributes(inode)) instanceof Answer.Node node) {
      return learn(node.attributes(), asked);
    }
    throw new FsException(Errno.EPROTO, "unexpected answer to getattr of inode " + inode);
  }

  /** The directory above a directory. ENOTDIR, ESTALE. */
  InodeId parentOf(InodeId directory) {
    return page(new Query.ReadDirectory(directory, 0, 1, false)).parent();
  }

  /** Attributes that may still be believed, or null. */
  @Override
  public @Nullable Attributes known(InodeId inode) {
    return attributes.get(inode);
  }

  /** Takes attributes in; gives back the newest known. */
  Attributes learn(Attributes learned, long askedNanos) {
    // Open files first: who sees a new time or size and reads then must not get old bytes, which
    // the kernel would keep as those of that time.
    onLearned.accept(learned);
    return attributes.put(learned, askedNanos);
  }

  @Override
  public void learned(Attributes learned, long askedNanos) {
    Attributes _ = learn(learned, askedNanos);
  }

  /** An own change of a directory, whose attributes after it are known. */
  void learnParent(Attributes parent, long askedNanos) {
    complete.changed(parent, askedNanos);
    Attributes _ = learn(parent, askedNanos);
  }

  /** Grows with every own change in a directory; to be read before asking for its entries. */
  int stamp(InodeId directory) {
    return names.stamp(directory);
  }

  /** Whether entries of a directory, asked for at that time with that stamp, still count. */
  boolean isBelieved(InodeId directory, int stamp, long askedNanos) {
    return names.isBelieved(directory, stamp, askedNanos);
  }

  /** Takes in entries of a directory, asked for at that time with that stamp. */
  private void learnEntries(
      InodeId directory, List<DirectoryEntry> entries, int stamp, long askedNanos) {
    for (DirectoryEntry entry : entries) {
      names.learn(directory, entry.name(), entry.inode(), stamp, askedNanos);
      if (entry.attributes() != null) {
        Attributes _ = learn(entry.attributes(), askedNanos);
      }
    }
  }

  /** Which change of this client made a name. */
  enum MadeBy {
    /** One that was waited for: others may have been carried out before it, or after. */
    COMMAND,
    /** The newest dirty one. */
    DIRTY_CHANGE
  }

  /** An own change made a name. */
  void added(InodeId parent, FileName name, Attributes made, long askedNanos, MadeBy by) {
    boolean isInOrder = by == MadeBy.DIRTY_CHANGE;
    names.change(parent, name, made.inode(), askedNanos);
    complete.added(parent, name, made.inode(), isInOrder);
    if (made.type() == FileType.DIRECTORY) {
      complete.moved(made.inode(), parent, isInOrder);
    }
    Attributes _ = learn(made, askedNanos);
  }

  /** An own change made an inode. To be told before its name, by which others would fill it. */
  void made(InodeId parent, Attributes made, long askedNanos) {
    if (made.type() == FileType.DIRECTORY) {
      complete.made(made, parent, askedNanos);
    }
  }

  /** An own command removed a directory: what is remembered of it would be in others' way. */
  void removedDirectory(InodeId directory) {
    complete.forget(directory);
  }

  /** An own command sent at that time removed a name. */
  void removed(InodeId parent, FileName name, long askedNanos) {
    names.change(parent, name, null, askedNanos);
    complete.removed(parent, name);
  }

  /** An own command about this name failed: whatever was believed of it is in doubt. */
  void doubt(InodeId parent, FileName name) {
    names.forget(parent, name);
    complete.forget(parent);
    attributes.invalidate(parent);
  }

  /** The inode changed in a way not known here. */
  @Override
  public void invalidate(InodeId inode) {
    attributes.invalidate(inode);
  }

  /** A dirty change of the inode is lost: what is known of it never was so. */
  void forget(InodeId inode) {
    attributes.forget(inode);
    complete.forget(inode);
  }

  /** See {@link NameCache#paths}. */
  Function<InodeId, String> paths() {
    return names.paths();
  }

  /** Whether the inode is known to have no extended attributes. */
  boolean isBare(InodeId inode) {
    return attributes.isBare(inode);
  }

  /** Which names exist has to be asked for again. */
  void forgetNames() {
    names.forgetAll();
    complete.forgetAll();
  }

  private @Nullable Attributes cached(InodeId parent, FileName name) {
    return switch (names.get(parent, name)) {
      case NameCache.Known.Found found -> attributes.get(found.inode());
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
    return switch (complete.absence(parent, name)) {
      case CERTAIN -> true;
      case UNKNOWN -> false;
      case OUTDATED -> {
        long asked = clock.nanos();
        yield complete.isStillAbsent(askAttributes(parent, asked), name, asked);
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
    long asked = clock.nanos();
    int[] stamps = new int[path.size()];
    stamps[0] = names.stamp(base);
    int page = path.size() == 1 ? pages.entries(base, path.getFirst()) : 0;
    if (!(metadata.query(new Query.Lookup(base, path, page)) instanceof Answer.Chain chain)) {
      throw new FsException(Errno.EPROTO, "unexpected answer to lookup of " + path);
    }
    InodeId at = base;
    for (int i = 0; i < chain.steps().size(); i++) {
      Attributes step = learn(chain.steps().get(i), asked);
      // Directories further down were not known before: only the first step can be out of date.
      int stamp = i == 0 ? stamps[0] : names.stamp(at);
      names.learn(at, path.get(i), step.inode(), stamp, asked);
      at = step.inode();
    }
    boolean found = chain.stop() == Errno.OK;
    if (path.size() == 1) {
      pages.answered(base, found);
      learnEntries(base, chain.page(), stamps[0], asked);
    }
    if (found) {
      Attributes last = chain.steps().getLast();
      Attributes newest = attributes.get(last.inode());
      return newest == null ? last : newest;
    }
    FileName missing = path.get(chain.steps().size());
    if (chain.stop() == Errno.ENOENT && chain.steps().isEmpty()) {
      names.learn(base, missing, null, stamps[0], asked);
      if (validity.isByLease() && validity.holds(base, asked)) {
        missed(base);
      }
    }
    throw new FsException(chain.stop(), "'" + missing + "' in inode " + at);
  }

  private void missed(InodeId directory) {
    if (misses.areMany(directory)) {
      Answer.Listing _ = list(directory, 0, Query.PAGE_MAX); // tells of all other free names
    }
  }

  private static FsException absent(InodeId parent, FileName name) {
    return new FsException(Errno.ENOENT, "'" + name + "' in inode " + parent);
  }
}
