package io.distfs.client.vfs;

import static io.distfs.rules.inode.CacheView.CAPABILITY;

import io.distfs.client.access.AccessTimes;
import io.distfs.client.call.CompoundCall;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.file.FileServices;
import io.distfs.client.file.PendingRead;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.lease.HeldLeases;
import io.distfs.client.lock.Locks;
import io.distfs.client.lock.SqliteLocks;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.namespace.AttributeChanges;
import io.distfs.client.namespace.MetadataCache;
import io.distfs.client.namespace.NamespaceParts;
import io.distfs.client.namespace.NodeChanges;
import io.distfs.client.namespace.RemovalRuns;
import io.distfs.client.namespace.Resolver;
import io.distfs.client.namespace.XattrNames;
import io.distfs.client.namespace.XattrValues;
import io.distfs.client.trace.ClientProbe;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.wire.ServiceAttribute;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The filesystem as this client's front end sees it. Thread-safe. */
final class DistfsVfs implements Vfs, PendingReads {
  private static final Logger LOG = LoggerFactory.getLogger(DistfsVfs.class);

  /** With no data at stake, closing waits out a failover but no outage: the session expires. */
  private static final Duration CLEAN_CLOSE_LIMIT = Duration.ofSeconds(5);

  private final MetadataClient metadata;
  private final FileServices files;
  private final Locks locks;
  private final SqliteLocks sqlite;
  private final Resolver resolver;
  private final MetadataCache cache;
  private final HeldLeases leases;
  private final NodeChanges changes;
  private final AttributeChanges inodeChanges;
  private final RefusedOpens refusedOpens;
  private final XattrValues xattrs;
  private final AccessTimes access;
  private final FileOpener opener;
  private final FileCalls opened;
  private final Listings listings;
  private final OpenLimit limit = OpenLimit.ofHeap();
  private final StatisticsCache statistics;
  private final ClientClock clock;
  private final Duration deadline;
  private final Runnable onClosed;
  private final FrontEnd frontEnd;
  private final RemovalRuns runs;
  private final SnapshotNumbers numbers;
  private final UserServices services;
  private final TrashArrivals arrivals;

  DistfsVfs(
      MetadataClient metadata,
      FileServices files,
      Locks locks,
      Caches caches,
      ClosingParts closing,
      FrontEnd frontEnd) {
    this.frontEnd = frontEnd;
    this.numbers = new SnapshotNumbers(metadata.journal());
    this.metadata = metadata;
    this.files = files;
    this.locks = locks;
    this.sqlite = new SqliteLocks(locks, files, metadata);
    this.resolver = caches.namespace().resolver();
    this.cache = resolver.cache();
    this.leases = caches.leases();
    this.access = caches.access();
    this.clock = closing.clock();
    this.deadline = closing.deadline();
    this.onClosed = closing.onClosed();
    this.xattrs = caches.namespace().xattrs();
    this.changes = caches.namespace().nodes();
    this.inodeChanges = caches.namespace().attributes();
    this.refusedOpens = new RefusedOpens(resolver, files.opens(), clock);
    this.opener =
        new FileOpener(
            metadata,
            files.opens(),
            locks,
            changes,
            refusedOpens,
            inode -> caches.asksAtOpen() && !leases.isByLease() ? null : cache.known(inode));
    this.opened = new FileCalls(files, locks, access);
    this.listings = new Listings(metadata, resolver, caches.folders(), clock, this::merged);
    this.runs =
        new RemovalRuns(
            new SplittableRandom(Scheduler.current().random().nextLong()), clock::nanos);
    this.services = new UserServices(metadata, caches.namespace(), caches.invalidate());
    this.arrivals = new TrashArrivals(this::pendingRemovals, clock);
    this.statistics = new StatisticsCache(metadata, clock);
  }

  /** What is remembered of inodes beside what open files are, and whether an open relies on it. */
  record Caches(
      NamespaceParts namespace,
      AccessTimes access,
      OpenFolders folders,
      HeldLeases leases,
      boolean asksAtOpen,
      Consumer<Mutation> invalidate) {}

  /** What is needed to end. */
  record ClosingParts(ClientClock clock, Duration deadline, Runnable onClosed) {}

  ClientProbe probe(PeerRpc rpc) {
    return new DistfsProbe(rpc, metadata, files, limit::count);
  }

  Reopener reopener(InheritedState left) {
    cache.inheritEntries();
    left.all(StateRecord.SnapshotHash.class).forEach(numbers::inherit);
    return new Reopener(left, files.transfer(), listings, limit);
  }

  void flushAccessTimes(Deadline end) {
    access.flush(end);
  }

  MetadataClient metadata() {
    return metadata;
  }

  @Override
  public InodeId root() {
    return metadata.root();
  }

  @Override
  public Attributes lookup(InodeId parent, FileName name) {
    Attributes found = refusedOpens.lookup(parent, name);
    if (SnapshotNumbers.isList(parent)) {
      numbers.named(parent, name.bytes(), found);
    }
    return merged(found);
  }

  @Override
  public boolean isKnownAbsent(InodeId parent, FileName name) {
    return cache.isFree(parent, name);
  }

  @Override
  public @Nullable Attributes unleasedDirectory(InodeId parent, FileName name, long ageNanosMax) {
    return cache.unleasedDirectory(parent, name, Math.min(ageNanosMax, leases.believedNanos()));
  }

  @Override
  public @Nullable Attributes lastKnown(InodeId parent, FileName name) {
    Attributes last = cache.lastKnown(parent, name);
    return last == null ? null : merged(last);
  }

  @Override
  public boolean mayHaveForgotten(InodeId parent, FileName name) {
    return cache.mayHaveForgotten(parent, name);
  }

  @Override
  public Attributes lookupPath(InodeId base, List<FileName> names) {
    return merged(resolver.lookupPath(base, names));
  }

  @Override
  public Attributes getAttributes(InodeId inode) {
    return merged(resolver.getAttributes(inode));
  }

  @Override
  public Attributes parentOf(InodeId directory) {
    return resolver.getAttributes(resolver.parentOf(directory));
  }

  @Override
  public Attributes setAttributes(
      InodeId inode, @Nullable OpenFile through, AttributeChange change, Credentials caller) {
    Credentials credentials = metadata.mapped(caller);
    OpenHandle handle = through == null ? null : opened.sound(through);
    if (handle != null && change.size() != null) {
      handle.requireChangeable();
    }
    Supplier<Attributes> set =
        handle == null
            ? () -> inodeChanges.setAttributes(inode, change, credentials)
            : () ->
                inodeChanges.setAttributes(
                    handle.descriptor(), change, credentials, opened.lockCheck(handle));
    try {
      return files
          .opens()
          .withVisibleLinks(
              change.atime() == null ? access.merged(set.get()) : access.overriding(inode, set));
    } catch (FsException e) {
      if (e.errno() == Errno.EPERM) {
        cache.invalidate(inode); // whoever let it come here believed in another owner
      } else if (e.errno() == Errno.ESTALE) {
        refusedOpens.add(inode); // as after an open: the kernel looks the name up again
      }
      throw e;
    }
  }

  @Override
  public int getFlags(InodeId inode) {
    if (!leases.isByLease()) {
      cache.invalidate(inode);
    }
    return resolver.getAttributes(inode).flags();
  }

  @Override
  public void setFlags(InodeId inode, int flags, Credentials credentials) {
    inodeChanges.setFlags(inode, flags, metadata.mapped(credentials));
  }

  @Override
  public ByteString readLink(InodeId inode) {
    Attributes known = cache.known(inode);
    CompletableFuture<Void> judged =
        known != null
            ? CompletableFuture.completedFuture(null)
            : access.read(() -> resolver.getAttributes(inode));
    ByteString target = resolver.readLink(inode);
    if (known != null) {
      Timestamp _ = access.read(known, null);
    }
    Waiting.until(judged);
    return target;
  }

  @Override
  public Attributes makeNode(
      InodeId parent, FileName name, NewMode mode, long rdev, Credentials credentials) {
    runs.added(parent);
    return changes.makeNode(parent, name, mode, rdev, metadata.mapped(credentials));
  }

  @Override
  public Attributes makeSymlink(
      InodeId parent, FileName name, ByteString target, Credentials credentials) {
    runs.added(parent);
    return changes.makeSymlink(parent, name, target, metadata.mapped(credentials));
  }

  @Override
  public void unlink(InodeId parent, FileName name, Credentials credentials) {
    changes.unlink(new Mutation.Unlink(parent, name, metadata.mapped(credentials)));
  }

  @Override
  public void removeDirectory(InodeId parent, FileName name, Credentials credentials) {
    removeDirectory(new Mutation.RemoveDirectory(parent, name, metadata.mapped(credentials)));
  }

  @Override
  public void unlink(InodeId parent, FileName name, Credentials credentials, int process) {
    long run = runs.removing(parent, process);
    arrivals.expect();
    Attributes before = cache.lastKnown(parent, name);
    changes.unlink(new Mutation.Unlink(parent, name, metadata.mapped(credentials), run));
    if (before != null && before.trashedLinks() > 0 && before.liveLinks() > 0) {
      undoKernelCount(before);
    }
  }

  /**
   * The kernel lowers its link count after any unlink, also of a link in the trash that it never
   * counted. At 0 it refuses link(2) without asking, for as long as it believes the file's names.
   */
  private void undoKernelCount(Attributes before) {
    Attributes after = cache.known(before.inode());
    if (after == null || after.liveLinks() == before.liveLinks()) {
      Waiting.pause(Duration.ofNanos(frontEnd.forget(before.inode())));
    }
  }

  @Override
  public void removeDirectory(InodeId parent, FileName name, Credentials credentials, int process) {
    Attributes known = cache.lastKnown(parent, name);
    InodeId directory = (known != null ? known : resolver.lookup(parent, name)).inode();
    removeDirectory(
        new Mutation.RemoveDirectory(
            parent,
            name,
            metadata.mapped(credentials),
            runs.removing(parent, process),
            runs.emptying(directory, process)));
    runs.removed(directory);
    arrivals.expect();
  }

  private void removeDirectory(Mutation.RemoveDirectory rmdir) {
    metadata.requireWritable(); // takes precedence over an ENOTEMPTY from the cache
    changes.removeDirectory(rmdir);
  }

  @Override
  public void beginListing(InodeId directory, IntSupplier process) {
    runs.listed(directory, process);
  }

  @Override
  public long inodeNumber(Attributes attributes) {
    return numbers.of(attributes);
  }

  @Override
  public ByteString getServiceAttribute(InodeId inode, ByteString name, Credentials user) {
    files.sync().syncNames(); // the servers judge, and must know of earlier changes
    return services.get(inode, ServiceAttribute.parse(name), metadata.mapped(user));
  }

  @Override
  public void setServiceAttribute(
      InodeId inode, ByteString name, ByteString value, Credentials user) {
    files.sync().syncNames();
    services.set(inode, ServiceAttribute.parse(name), value, metadata.mapped(user));
  }

  @Override
  public void rename(
      InodeId parent,
      FileName name,
      InodeId newParent,
      FileName newName,
      int flags,
      Credentials credentials) {
    runs.added(newParent);
    changes.rename(
        new Mutation.Rename(parent, name, newParent, newName, flags, metadata.mapped(credentials)));
  }

  @Override
  public Attributes link(
      InodeId inode, InodeId newParent, FileName newName, Credentials credentials) {
    runs.added(newParent);
    return merged(changes.link(inode, newParent, newName, metadata.mapped(credentials)));
  }

  @Override
  public OpenFile create(
      InodeId parent, FileName name, NewMode mode, int openFlags, Credentials credentials) {
    runs.added(parent);
    return limit.open(
        () -> opener.create(parent, name, mode, openFlags, metadata.mapped(credentials)));
  }

  @Override
  public OpenFile createUnnamed(
      InodeId directory, NewMode mode, int openFlags, Credentials credentials) {
    return limit.open(
        () -> opener.createUnnamed(directory, mode, openFlags, metadata.mapped(credentials)));
  }

  @Override
  public OpenFile open(InodeId inode, int openFlags, Credentials credentials) {
    InodeId directory = resolver.lastDirectoryOf(inode);
    Runnable beforeWriting = () -> inodeChanges.beforeWriting(inode);
    OpenHandle handle =
        limit.open(
            () -> opener.open(inode, openFlags, metadata.mapped(credentials), beforeWriting));
    handle.descriptor().foundIn(directory);
    return handle;
  }

  @Override
  public OpenFile openNameless(InodeId inode, int openFlags, Credentials credentials) {
    return CompoundCall.call(
        () ->
            limit.open(() -> opener.openNameless(inode, openFlags, metadata.mapped(credentials))));
  }

  @Override
  public void onNameless(NamelessReferences references) {
    frontEnd.references = references;
  }

  @Override
  public void forgotten(InodeId inode) {
    metadata.released(inode);
  }

  @Override
  public int read(OpenFile file, long offset, ByteBuffer destination) {
    return beginRead(file, offset, destination).await();
  }

  @Override
  public PendingRead beginRead(OpenFile file, long offset, ByteBuffer destination) {
    return opened.beginRead(file, offset, destination);
  }

  @Override
  public boolean awaitsRead(OpenFile file) {
    return opened.awaitsRead(file);
  }

  @Override
  public boolean hasStrictAccessTimes() {
    return access.areStrict();
  }

  @Override
  public boolean awaitsReadsOfWritten() {
    return access.areKept();
  }

  @Override
  public long lastKnownSize(OpenFile file) {
    return opened.lastKnownSize(file);
  }

  @Override
  public boolean takeLostPages(OpenFile file) {
    return opened.takeLostPages(file);
  }

  @Override
  public int write(OpenFile file, long offset, ByteBuffer source) {
    return write(file, offset, source, () -> {});
  }

  @Override
  public int write(OpenFile file, long offset, ByteBuffer source, Runnable taken) {
    return opened.write(file, offset, source, taken, false);
  }

  @Override
  public int writePages(OpenFile file, long offset, ByteBuffer source, Runnable taken) {
    return opened.write(file, offset, source, taken, true);
  }

  @Override
  public void writeBack(OpenFile file, long offset, ByteBuffer source) {
    opened.writeBack(file, offset, source);
  }

  @Override
  public void flushWriteBack(InodeId inode, Duration limit) {
    files.sync().flushWriteBack(inode, limit);
  }

  @Override
  public void allocate(OpenFile file, int mode, long offset, long length) {
    CompoundCall.run(() -> opened.allocate(file, mode, offset, length));
  }

  @Override
  public long seek(OpenFile file, long offset, int whence) {
    return opened.seek(file, offset, whence);
  }

  @Override
  public long copyRange(
      OpenFile source, long sourceOffset, OpenFile target, long targetOffset, long length) {
    return opened.copyRange(source, sourceOffset, target, targetOffset, length);
  }

  @Override
  public void flush(OpenFile file) {
    opened.flush(file);
  }

  @Override
  public void sync(OpenFile file, boolean dataOnly) {
    opened.sync(file, dataOnly);
  }

  @Override
  public void release(OpenFile file) {
    limit.closed();
    opened.release(file);
  }

  @Override
  public boolean dropPrivileges(InodeId inode, Supplier<Credentials> writer) {
    return inodeChanges.dropPrivileges(inode, () -> metadata.mapped(writer.get()));
  }

  @Override
  public void dropCapability(InodeId inode) {
    inodeChanges.dropCapability(inode);
  }

  @Override
  public void lock(OpenFile file, FileLock lock, boolean wait) {
    sqlite.lock(FileCalls.handle(file).locking(), lock, wait);
    if (lock.mode() != FileLock.Mode.UNLOCK && !leases.isByLease()) {
      // Files beside this one are made and removed under it: a database looks for its journal.
      cache.invalidateEntries();
      cache.invalidateXattrs(file.inode());
    }
  }

  @Override
  public @Nullable FileLock conflictingLock(OpenFile file, FileLock lock) {
    return locks.conflicting(FileCalls.handle(file).locking(), lock);
  }

  @Override
  public void unlockAll(OpenFile file, long lockOwner) {
    locks.unlockAll(file.inode(), lockOwner);
  }

  @Override
  public long believedNanos(Attributes told) {
    if (!leases.isByLease()) {
      return Long.MAX_VALUE;
    }
    // They may be from before a change, and the lease from after it.
    Attributes known = cache.known(told.inode());
    return known == null || known.version() > told.version() ? 0 : leases.believedNanos();
  }

  @Override
  public boolean hasLeases() {
    return leases.isByLease();
  }

  @Override
  public boolean mayKeepContent(InodeId inode, long sinceNanos) {
    return !leases.isByLease() || leases.holds(inode, sinceNanos);
  }

  @Override
  public void onInvalidate(InvalidationListener listener) {
    frontEnd.listen(listener);
    locks.onGranted(
        handle ->
            listener.invalidated(handle.descriptor().inode(), handle.descriptor().takeLostPages()));
  }

  @Override
  public boolean isOwnContent(InodeId inode, long after, long upTo) {
    return metadata.ownContents().madeAll(inode, after, upTo);
  }

  @Override
  public void syncAll() {
    files.sync().syncAll();
    // An unmount begins with syncfs, and atime alone must not hold it up in an outage.
    access.flush(Deadline.in(clock, CLEAN_CLOSE_LIMIT));
  }

  @Override
  public OpenDirectory openDirectory(InodeId inode) {
    Attributes trash = cache.lastKnown(InodeId.ROOT, TrashArrivals.NAME);
    if (trash != null && trash.inode().equals(inode)) {
      arrivals.await();
    }
    return limit.open(() -> listings.open(inode));
  }

  private long pendingRemovals() {
    files.sync().syncNames();
    return services.pendingRemovals();
  }

  @Override
  public void readDirectory(OpenDirectory directory, long cookie, EntrySink sink) {
    list(directory, cookie, sink, null);
  }

  @Override
  public void readDirectory(OpenDirectory directory, long cookie, EntrySink sink, NameSink names) {
    // In a snapshot the inode number depends on the attributes.
    boolean needsAttributes = !leases.isByLease() || SnapshotIds.isVirtual(directory.inode());
    list(directory, cookie, sink, needsAttributes ? null : names);
  }

  private void list(
      OpenDirectory directory, long cookie, EntrySink sink, @Nullable NameSink names) {
    if (!(directory instanceof DirectoryStream stream)) {
      throw new IllegalArgumentException("not a directory opened here: " + directory);
    }
    stream.read(cookie, numbers.watching(stream.inode(), sink), names);
    Attributes listed = cookie == 0 ? stream.listed() : null;
    if (listed != null) {
      Timestamp _ = access.read(listed, null);
    }
  }

  @Override
  public void releaseDirectory(OpenDirectory directory) {
    limit.closed();
    listings.close(directory.inode());
  }

  @Override
  public void syncDirectory(InodeId inode) {
    files.sync().syncNames();
    listings.reportLosses(inode);
  }

  @Override
  public ByteString getXattr(InodeId inode, ByteString name) {
    XattrNames.require(name);
    return xattrs
        .get(inode, name)
        .orElseThrow(() -> new FsException(Errno.ENODATA, "no such attribute of inode " + inode));
  }

  @Override
  public List<ByteString> listXattrs(InodeId inode) {
    return xattrs.names(inode);
  }

  @Override
  public void setXattr(
      InodeId inode, ByteString name, ByteString value, int flags, Credentials credentials) {
    XattrNames.requireChangeable(name);
    XattrValues.requireFitting(value);
    int known = flags | Mutation.SetXattr.SAME_STAYS;
    Mutation set = new Mutation.SetXattr(inode, name, value, known, metadata.mapped(credentials));
    inodeChanges.xattr(inode, set);
  }

  @Override
  public void removeXattr(InodeId inode, ByteString name, Credentials credentials) {
    XattrNames.requireChangeable(name);
    // A write removes capabilities in root's name, which the servers permit under any mapping.
    Credentials remover = name.equals(CAPABILITY) ? credentials : metadata.mapped(credentials);
    Mutation remove = new Mutation.RemoveXattr(inode, name, remover);
    inodeChanges.xattr(inode, remove);
  }

  @Override
  public FilesystemStatistics statistics() {
    files.sync().syncClosed();
    return statistics.get(root());
  }

  @Override
  public FilesystemStatistics statistics(InodeId asked) {
    return asked.equals(root()) ? statistics() : statistics.get(asked);
  }

  @Override
  public void close(Duration within) {
    Deadline end = files.sync().flushAll(within);
    if (files.sync().isClean()) {
      end = Deadline.in(clock, end.leftAtMost(CLEAN_CLOSE_LIMIT));
    }
    access.flush(end);
    Duration left = end.leftAtMost(within);
    metadata.close(left);
    onClosed.run();
    LOG.info("closed; {} files with unsaved data", unsavedFiles().size());
  }

  @Override
  public List<String> unsavedFiles() {
    return files.ledger().unsaved();
  }

  @Override
  public void close() {
    close(deadline);
  }

  /** What this client knows beyond what servers tell: unflushed data, and who has read. */
  private Attributes merged(Attributes told) {
    return files.opens().withVisibleLinks(access.merged(files.io().merged(told)));
  }
}
