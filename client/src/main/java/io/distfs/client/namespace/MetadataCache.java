package io.distfs.client.namespace;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.cache.AttributeCache;
import io.distfs.client.cache.CompleteDirectories;
import io.distfs.client.cache.HeapShare;
import io.distfs.client.cache.NameCache;
import io.distfs.client.cache.Validity;
import io.distfs.client.cache.XattrCache;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.file.FileParts;
import io.distfs.rules.inode.CacheView;
import io.distfs.rules.inode.Effect;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The owner of the attribute, entry, directory and xattr caches. They change in three ways: {@code
 * fill} with a response, {@code apply} with the effect of this client's mutation, and {@code
 * invalidate}. Sends no request. Thread-safe.
 *
 * <p>Everything is stored with the time at which its request was sent ({@code sentNanos}); {@link
 * Validity} decides from that whether it may still be used.
 */
public final class MetadataCache implements CacheView, FileParts.AttributeSink {
  private final Validity validity;
  private final AttributeCache attributes;
  private final NameCache names;
  private volatile boolean hasPredecessor;
  private final CompleteDirectories complete;
  private final NameHashes hashes;
  private final XattrCache xattrs;
  private final PartialListings partial = new PartialListings();
  private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();

  /** A cache above this one: open files, or the kernel. */
  public interface Subscriber {
    /** New attributes are about to become visible. Must not block. */
    default void updating(Attributes attributes) {}

    /** An entry may have changed although the caller was told otherwise. May block. */
    default void invalidated(InodeId directory, FileName name) {}

    /** An inode may have changed although the caller was told otherwise. May block. */
    void invalidated(InodeId inode, boolean contentToo);
  }

  /** Where an effect comes from. */
  enum Source {
    /** Predictions arrive in log order, so the cookies of new entries are known. */
    PREDICTION,
    /** Responses to concurrent mutations arrive in any order. */
    RESPONSE
  }

  public MetadataCache(ClientClock clock, Validity validity) {
    this.attributes = new AttributeCache(clock, validity);
    this.validity = validity;
    this.names = new NameCache(validity);
    this.complete = new CompleteDirectories(validity);
    this.hashes = new NameHashes(validity, HeapShare.NAME_HASHES.bytes());
    this.xattrs = new XattrCache(clock, validity);
  }

  /** Subscribers are notified in order, so each must be added after those it refills from. */
  public void subscribe(Subscriber subscriber) {
    subscribers.add(subscriber);
  }

  @Override
  public @Nullable Attributes known(InodeId inode) {
    return attributes.get(inode);
  }

  @Override
  public @Nullable Attributes target(InodeId directory, FileName name) {
    return entry(directory, name) instanceof NameCache.Known.Found found
        ? known(found.inode())
        : null;
  }

  @Override
  public boolean isFree(InodeId directory, FileName name) {
    return switch (entry(directory, name)) {
      case NameCache.Known.Absent _ -> true;
      case NameCache.Known.Found _ -> false;
      case NameCache.Known.Unknown _ ->
          absence(directory, name) == CompleteDirectories.Absence.CERTAIN;
    };
  }

  @Override
  public boolean isEmpty(InodeId directory) {
    return complete.isEmpty(directory);
  }

  @Override
  public @Nullable InodeId parent(InodeId directory) {
    return complete.parent(directory);
  }

  @Override
  public @Nullable ByteString xattr(InodeId inode, ByteString name) {
    Optional<ByteString> cached = xattrs.get(inode, name);
    return cached == null ? null : cached.orElse(null);
  }

  @Override
  public boolean lacksXattr(InodeId inode, ByteString name) {
    return attributes.isBare(inode) || hasNegativeXattr(inode, name);
  }

  /** Whether the xattr cache itself records the absence, and so has no value to invalidate. */
  boolean hasNegativeXattr(InodeId inode, ByteString name) {
    Optional<ByteString> cached = xattrs.get(inode, name);
    return cached != null && cached.isEmpty();
  }

  @Override
  public boolean lacksCapability(InodeId inode) {
    return lacksXattr(inode, CAPABILITY);
  }

  @Override
  public @Nullable Map<ByteString, ByteString> allXattrs(InodeId inode) {
    return attributes.isBare(inode) ? Map.of() : xattrs.getAll(inode);
  }

  NameCache.Known entry(InodeId directory, FileName name) {
    return names.get(directory, name);
  }

  CompleteDirectories.Absence absence(InodeId directory, FileName name) {
    // No listing shows .snapshots.
    if (name.equals(SnapshotInfo.DIRECTORY_NAME)) {
      return CompleteDirectories.Absence.UNKNOWN;
    }
    return hashes.isAbsent(directory, name)
        ? CompleteDirectories.Absence.CERTAIN
        : complete.absence(directory, name);
  }

  NameHashes hashes() {
    return hashes;
  }

  /** A page after a cookie; null unless the directory is cached, and the page's attributes are. */
  Answer.@Nullable Listing listing(InodeId directory, long cookie) {
    Answer.Listing page = names(directory, cookie, Query.PAGE_MAX);
    return page == null || page.entries().stream().anyMatch(entry -> entry.attributes() == null)
        ? null
        : page;
  }

  /** As {@link #listing}, with those attributes that are cached. */
  Answer.@Nullable Listing names(InodeId directory, long cookie, int countMax) {
    CompleteDirectories.Page page = complete.page(directory, cookie, countMax);
    Attributes own = attributes.get(directory);
    if (page == null || own == null) {
      return null;
    }
    List<DirectoryEntry> entries = new ArrayList<>(page.entries().size());
    for (DirectoryEntry one : page.entries()) {
      entries.add(
          new DirectoryEntry(
              one.name(), one.cookie(), one.inode(), one.type(), known(one.inode())));
    }
    names.promote(directory, entries);
    return new Answer.Listing(own, page.parent(), entries, page.end());
  }

  /** Whether {@link #names} is likely to succeed; does not look at the entries. */
  boolean isListed(InodeId directory) {
    return parent(directory) != null && known(directory) != null;
  }

  /** The attributes of an entry's target as last seen, valid or not; null if never seen. */
  public @Nullable Attributes lastKnown(InodeId directory, FileName name) {
    InodeId inode = lastTarget(directory, name);
    return inode == null ? null : attributes.last(inode);
  }

  /** See {@code Vfs.unleasedDirectory}. */
  public @Nullable Attributes unleasedDirectory(InodeId parent, FileName name, long ageNanosMax) {
    return entry(parent, name) instanceof NameCache.Known.Found found
            && !SnapshotIds.isVirtual(found.inode())
        ? attributes.unleased(found.inode(), ageNanosMax)
        : null;
  }

  @Nullable InodeId lastTarget(InodeId directory, FileName name) {
    return names.last(directory, name) instanceof NameCache.Known.Found found
        ? found.inode()
        : null;
  }

  /** See {@code Vfs.mayHaveForgotten}. */
  public boolean mayHaveForgotten(InodeId directory, FileName name) {
    return hasPredecessor || !(names.last(directory, name) instanceof NameCache.Known.Absent);
  }

  /** See {@link NameCache#entriesByInode}. */
  public Map<InodeId, Footprint.Entry> entriesByInode() {
    return names.entriesByInode();
  }

  /** Counts this client's changes in a directory; read it before requesting entries. */
  public int stamp(InodeId directory) {
    return names.stamp(directory);
  }

  /** Whether entries that were requested at that stamp and time are still valid. */
  public boolean isCurrent(InodeId directory, int stamp, long sentNanos) {
    return names.isBelieved(directory, stamp, sentNanos);
  }

  @Override
  public void learned(Attributes inode, long sentNanos) {
    Attributes _ = fill(inode, sentNanos);
  }

  /** Caches attributes and returns the newest version known. */
  Attributes fill(Attributes inode, long sentNanos) {
    return fill(inode, sentNanos, false);
  }

  private Attributes fill(Attributes inode, long sentNanos, boolean isPrefetched) {
    // Open files first: a reader that sees the new mtime or size must not get old bytes, which the
    // kernel would cache as current.
    for (Subscriber subscriber : subscribers) {
      subscriber.updating(inode);
    }
    return attributes.put(inode, sentNanos, isPrefetched);
  }

  /** Caches an entry; a negative one if the target is null. */
  void fillEntry(
      InodeId directory, FileName name, @Nullable InodeId target, int stamp, long sentNanos) {
    names.learn(directory, name, target, stamp, sentNanos);
  }

  void fillEntries(
      InodeId directory,
      List<DirectoryEntry> entries,
      int stamp,
      long sentNanos,
      boolean isPrefetched) {
    names.learnAll(directory, entries, stamp, sentNanos, isPrefetched);
    for (DirectoryEntry entry : entries) {
      if (entry.attributes() != null) {
        Attributes _ = fill(entry.attributes(), sentNanos, isPrefetched);
      }
    }
  }

  void fillPrefetched(Attributes inode, long sentNanos) {
    Attributes _ = fill(inode, sentNanos, true);
  }

  /** Caches a whole directory, unless it has changed since the request. */
  void fillPrefetched(Answer.Listing whole, int stamp, long sentNanos) {
    InodeId directory = whole.directory().inode();
    if (isCurrent(directory, stamp, sentNanos)) {
      fillPrefetched(whole.directory(), sentNanos);
      fillEntries(directory, whole.entries(), stamp, sentNanos, true);
      complete.listed(whole, sentNanos, () -> isCurrent(directory, stamp, sentNanos));
    }
  }

  /** Caches the page after a cookie. All pages under one lease make the directory complete. */
  void fillListing(Answer.Listing page, long cookie, int stamp, long sentNanos) {
    InodeId directory = page.directory().inode();
    learned(page.directory(), sentNanos);
    fillEntries(directory, page.entries(), stamp, sentNanos, false);
    PartialListings.Joined all =
        validity.isByLease() ? partial.add(page, cookie, stamp, sentNanos) : null;
    if (all != null) {
      long since = all.sentNanos();
      complete.listed(
          new Answer.Listing(page.directory(), page.parent(), all.entries(), true),
          since,
          () -> isCurrent(directory, all.stamp(), since));
    }
  }

  void fillXattr(InodeId inode, ByteString name, Optional<ByteString> value, long sentNanos) {
    xattrs.learn(inode, name, value, sentNanos);
  }

  /** Revalidates a complete directory by its version; whether the name is still known absent. */
  boolean revalidateAbsence(Attributes directory, FileName name, long sentNanos) {
    return complete.isStillAbsent(directory, name, sentNanos);
  }

  /** Applies the effect of this client's mutation. Never waits for the kernel. */
  void apply(Effect effect, Source source, long sentNanos) {
    for (Effect.Update update : effect.updates()) {
      switch (update) {
        case Effect.Created created -> create(created, sentNanos);
        case Effect.EntryAdded added -> add(added.entry(), added.target(), source, sentNanos);
        case Effect.EntryRemoved(Footprint.Entry entry) -> {
          names.change(entry.directory(), entry.name(), null, sentNanos);
          complete.removed(entry.directory(), entry.name());
        }
        case Effect.InodeChanged changed -> learned(changed.inode(), sentNanos);
        case Effect.Unlinked(Attributes inode) -> {
          complete.forget(inode.inode());
          hashes.invalidate(inode.inode());
          learned(inode, sentNanos);
        }
        case Effect.ParentChanged(Attributes directory) -> {
          complete.changed(directory, sentNanos);
          learned(directory, sentNanos);
        }
        case Effect.XattrsChanged changed -> {
          invalidateXattrs(changed.inode()); // also rejects responses that are in flight
          if (changed.xattrs() != null) {
            xattrs.putAll(changed.inode(), changed.xattrs(), sentNanos);
          }
        }
        case Effect.EntryStale stale -> invalidate(stale.entry());
        case Effect.InodeStale stale -> invalidate(stale.inode());
      }
    }
  }

  private void create(Effect.Created created, long sentNanos) {
    Attributes inode = created.inode();
    if (inode.type() == FileType.DIRECTORY) {
      complete.made(inode, created.parent(), sentNanos);
    }
    if (!inode.bare() && created.xattrs() != null) {
      xattrs.putAll(inode.inode(), created.xattrs(), sentNanos);
    }
  }

  private void add(Footprint.Entry entry, Attributes target, Source source, long sentNanos) {
    boolean isInOrder = source == Source.PREDICTION;
    names.change(entry.directory(), entry.name(), target.inode(), sentNanos);
    hashes.added(entry.directory(), entry.name());
    complete.added(entry.directory(), entry.name(), target.inode(), target.type(), isInOrder);
    if (target.type() == FileType.DIRECTORY) {
      complete.moved(target.inode(), entry.directory(), isInOrder);
    }
    learned(target, sentNanos);
  }

  /** Invalidates the attributes of an inode. */
  @Override
  public void invalidate(InodeId inode) {
    attributes.invalidate(inode);
  }

  /** Invalidates what a mutation may have changed. Never waits for the kernel. */
  void invalidate(Footprint footprint) {
    footprint.entries().forEach(this::invalidate);
    for (InodeId inode : footprint.inodes()) {
      invalidateXattrs(inode);
      invalidate(inode);
    }
  }

  private void invalidate(Footprint.Entry entry) {
    hashes.added(entry.directory(), entry.name());
    names.forget(entry.directory(), entry.name());
    complete.forget(entry.directory());
    invalidate(entry.directory());
  }

  /** As {@link #invalidate(Footprint)}, in the subscribers too. May wait for the kernel. */
  void invalidateEverywhere(Footprint footprint) {
    Set<InodeId> inodes = new LinkedHashSet<>(footprint.inodes());
    for (Footprint.Entry entry : footprint.entries()) {
      InodeId target = lastTarget(entry.directory(), entry.name());
      if (target != null) {
        inodes.add(target);
        invalidateXattrs(target);
        invalidate(target);
      }
    }
    invalidate(footprint);
    for (Subscriber subscriber : subscribers) {
      footprint.entries().forEach(entry -> subscriber.invalidated(entry.directory(), entry.name()));
      inodes.forEach(inode -> subscriber.invalidated(inode, footprint.contents().contains(inode)));
    }
  }

  /** Drops a prediction that was lost, versions included: the servers' older ones are correct. */
  void invalidateLost(Foreseen change) {
    invalidate(Footprint.of(change.mutation()));
    for (Attributes predicted : change.after()) {
      attributes.forget(predicted.inode());
      complete.forget(predicted.inode());
      hashes.invalidate(predicted.inode());
      invalidateXattrs(predicted.inode());
    }
  }

  /** Invalidates the xattrs of an inode. */
  public void invalidateXattrs(InodeId inode) {
    xattrs.forget(inode);
  }

  /** Invalidates every positive and negative entry. */
  public void invalidateEntries() {
    names.forgetAll();
    complete.forgetAll();
    hashes.invalidateAll();
  }

  /** Internal: the front end may know entries from a predecessor, which count as evicted here. */
  public void inheritEntries() {
    hasPredecessor = true;
  }
}
