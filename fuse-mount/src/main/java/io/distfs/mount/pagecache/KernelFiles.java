package io.distfs.mount.pagecache;

import static io.distfs.shared.libc.OpenFlags.O_APPEND;
import static io.distfs.shared.libc.OpenFlags.O_CREAT;
import static io.distfs.shared.libc.OpenFlags.O_DIRECT;
import static io.distfs.shared.libc.OpenFlags.O_TRUNC;

import io.distfs.client.vfs.InvalidationListener;
import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The one policy for what a kernel caches of regular files. An adapter decodes a request, calls it
 * here and encodes the response; the simulation does the same with a model of the kernel.
 * Thread-safe. See docs/internals/page-cache.md.
 *
 * <p>A method that takes a response sends it, unless it throws.
 */
public final class KernelFiles implements AutoCloseable {
  /** The kernel counts in ticks, from when it has the response; callers may run late. */
  static final Duration TICK = Duration.ofMillis(100);

  private final Vfs vfs;
  private final FuseSettings settings;
  private final boolean mapsUncached;
  private final ToldNames names;
  private final CachedFiles files;
  private final UncachedWriters uncached = new UncachedWriters();
  private final PageCachePolicy policy;
  private final KernelNotifier notifier;
  private final LeasedKernel leased;
  private final PageReads reads;
  private final FileWrites writes;
  private final FileResizes resizes;
  private final MappedIo mapped;
  private final RacingOpens opens;

  /**
   * One kernel.
   *
   * @param threads for notifications that block; closed with the policy
   * @param mapsUncached whether a file that bypasses the page cache can be mapped, and its writes
   *     invalidate pages (FUSE_DIRECT_IO_ALLOW_MMAP)
   */
  public record Kernel(
      KernelCache cache, PageCallers callers, ExecutorService threads, boolean mapsUncached) {}

  /** The arguments of {@link Vfs#create}. */
  public record Create(
      InodeId parent, FileName name, NewMode mode, int flags, Credentials caller) {}

  /** The arguments of fallocate(2). */
  public record Allocation(int mode, long offset, long length) {}

  /** The response to an open: FOPEN_DIRECT_IO and FOPEN_KEEP_CACHE, and for a create the file. */
  public record Opened(Attributes attributes, boolean bypassesCache, boolean keepsPages) {}

  /**
   * A FUSE_WRITE.
   *
   * @param flags of open(2), as they are now
   * @param preparation runs first, and may fail the write
   * @param isApplied whether a dead daemon has written the data, so that only the later steps are
   *     left
   */
  public record Write(
      long handle, IoRequest request, int flags, Runnable preparation, boolean isApplied) {
    public Write(long handle, IoRequest request, int flags, Runnable preparation) {
      this(handle, request, flags, preparation, false);
    }
  }

  public KernelFiles(Vfs vfs, FuseSettings settings, Kernel kernel) {
    this.vfs = vfs;
    this.settings = settings;
    this.mapsUncached = kernel.mapsUncached;
    this.names = new ToldNames(settings.entryTimeout().plus(TICK).toNanos(), CachedFile::now);
    this.files = new CachedFiles(kernel.callers);
    this.policy = new PageCachePolicy(settings.directIo(), vfs::isOwnContent);
    this.notifier = new KernelNotifier(kernel.cache, names, files, kernel.threads);
    this.leased =
        new LeasedKernel(
            vfs, notifier, names, files, new DentryExpiry(kernel.cache, kernel.callers, names));
    WritesUnderWay underWay = new WritesUnderWay();
    this.reads = new PageReads(vfs, notifier, files, underWay, kernel.callers);
    this.writes = new FileWrites(vfs, notifier, files, policy, underWay);
    this.resizes = new FileResizes(vfs, files, writes);
    this.mapped = new MappedIo(vfs, leased, reads, kernel.callers);
    this.opens = new RacingOpens(vfs, settings);
  }

  /** For {@link Vfs#onInvalidate}. */
  public InvalidationListener listener() {
    return new LockedPages(vfs, policy, notifier, leased, reads, files);
  }

  /** How long the kernel may cache what it is told. All attributes in responses must pass it. */
  public Beliefs beliefs(DirectoryNodes directories) {
    return new Beliefs(vfs, settings, new Beliefs.Ledgers(names, files, notifier), directories);
  }

  /** Opens a file through the Vfs, for {@link #opened}; see {@link RacingOpens#open}. */
  public OpenFile open(InodeId inode, int flags, Credentials caller) {
    return opens.open(inode, flags, caller);
  }

  /** Creates a file through the Vfs, for {@link #created}; see {@link RacingOpens#create}. */
  public OpenFile create(
      Create call, Consumer<Attributes> onRefused, BooleanSupplier isBoundByMode) {
    return opens.create(call, onRefused, isBoundByMode);
  }

  /**
   * Responds to an open. Unless that returns true, the caller has to {@link #release} the handle.
   *
   * @param response returns false if the caller is gone
   */
  public boolean opened(long handle, OpenFile file, Predicate<Opened> response) {
    return handOut(handle, file, false, response);
  }

  /** As {@link #opened} for a response that has the attributes. */
  public boolean created(long handle, OpenFile file, Predicate<Opened> response) {
    return handOut(handle, file, true, response);
  }

  private boolean handOut(
      long handle, OpenFile file, boolean isCreate, Predicate<Opened> response) {
    // Before the lease is checked: a recall drops the lease first and looks at the handles then, so
    // one of the two notices the other.
    CachedFiles.Opening opening = track(file, isCreate);
    boolean isTaken = false;
    long begun = CachedFile.now();
    try {
      Attributes attributes = vfs.getAttributes(file.inode());
      boolean isSame = policy.keepAtOpen(handle, attributes, vfs.takeLostPages(file));
      boolean keepsPages = isSame && leased.keepPages(file, attributes.size(), begun);
      if (!isSame && !isCreate) {
        invalidateSize(attributes, opening);
      }
      prepare(file, opening, keepsPages);
      boolean bypasses =
          bypassesCache(file)
              || (mapsUncached
                  && OpenFlags.isReadOnly(file.openFlags())
                  && uncached.hasAny(file.inode()));
      Opened opened = new Opened(attributes, bypasses, keepsPages);
      isTaken =
          OpenFlags.has(file.openFlags(), O_TRUNC)
              ? resizes.respondEmptied(file.inode(), () -> response.test(opened))
              : response.test(opened);
      return isTaken;
    } finally {
      if (!isTaken) {
        policy.notOpened(handle, file.inode());
      }
    }
  }

  /**
   * A file that another mount has extended would otherwise be cut where it ended before. An
   * invalidation costs a GETATTR, so attributes stay that a lease covers and that have this size.
   */
  private void invalidateSize(Attributes attributes, CachedFiles.Opening opening) {
    if (opening.earlier() == null) {
      notifier.attributesChanged(attributes.inode());
    } else if (!vfs.hasLeases() || !opening.file().hasSize(attributes.size())) {
      notifier.attributesChangedBeforeUse(attributes.inode());
    }
  }

  private void prepare(OpenFile handle, CachedFiles.Opening opening, boolean keepsPages) {
    CachedFile file = opening.file();
    CachedPages.Summary earlier = opening.earlier();
    if (keepsPages && earlier != null) {
      file.pages.kept(earlier);
    }
    if (!keepsPages) {
      file.fills.removing();
    }
    if (keepsPages && !OpenFlags.isReadOnly(handle.openFlags())) {
      writes.dropExposed(handle.inode(), file);
    }
  }

  private CachedFiles.Opening track(OpenFile file, boolean isCreate) {
    if (writesUncached(file)) {
      uncached.opened(file.inode());
      if (!mapsUncached && !policy.bypassed()) {
        uncached.paging(
            file.inode()); // such a kernel may keep earlier pages, and its readers use them
      }
    }
    return files.opened(file, isCreate);
  }

  /** Continues with a predecessor's handle, of whose pages nothing is known. */
  public void inherit(OpenFile file) {
    track(file, false).file().pages.kept(new CachedPages.Summary(0, PageSet.ALL, PageSet.ALL));
    uncached.paging(file.inode());
  }

  /** This daemon follows another one, whose entry timeout may have been up to a second. */
  public void inheritEntries() {
    names.inherit(Duration.ofSeconds(1).plus(TICK).toNanos());
  }

  /** The kernel has released a handle, with all its mappings, or never received it. */
  public void release(long handle, OpenFile file) {
    policy.used(handle);
    files.released(file);
    if (writesUncached(file)) {
      uncached.released(file.inode());
    }
    vfs.release(file);
  }

  private boolean writesUncached(OpenFile file) {
    return !OpenFlags.isReadOnly(file.openFlags()) && bypassesCache(file);
  }

  /**
   * Whether writes through this handle bypass the page cache. Through it the kernel would cut an
   * append in two where a page begins, and what another mount appends could come between. With
   * O_DIRECT alone it truncates the file to its cached size after a failed write beyond that. A
   * write-only descriptor cannot be mapped, so it loses nothing on any kernel.
   */
  public boolean bypassesCache(OpenFile file) {
    int flags = file.openFlags();
    return policy.bypassed()
        || (OpenFlags.has(flags, O_APPEND) && OpenFlags.isWriteOnly(flags))
        || (mapsUncached && (OpenFlags.has(flags, O_APPEND | O_DIRECT) || isOnlyFilled(flags)));
  }

  /**
   * Whether a new file is written whose pages nobody would use: its first reader has them dropped,
   * to be seen here. Past them the kernel saves a copy, and its request about capabilities.
   */
  private boolean isOnlyFilled(int flags) {
    return OpenFlags.has(flags, O_CREAT)
        && OpenFlags.isWriteOnly(flags)
        && vfs.awaitsReadsOfWritten();
  }

  /** A read that bypasses the page cache. */
  public void readUncached(long handle, IoRequest request) {
    policy.used(handle);
    UncachedReads.read(vfs, request);
  }

  /** A read that fills pages. */
  public void readPages(long handle, IoRequest request) {
    policy.used(handle);
    uncached.paging(request.inode());
    reads.read(
        request,
        failure -> mapped.readFailed(request.response().detach(), request.length(), failure));
  }

  /**
   * A write(2).
   *
   * @param isDirect whether the request has FUSE_WRITE_LOCKOWNER, as direct I/O does. A handle that
   *     an earlier version has opened may use the pages although this one would not let it
   */
  public void write(Write write, boolean isDirect) {
    policy.used(write.handle);
    IoRequest request = write.request;
    BooleanSupplier isPaged = () -> uncached.isPaged(request.inode());
    if (!isDirect || !bypassesCache(request.file())) {
      writes.throughPages(write);
    } else if (OpenFlags.has(write.flags, O_APPEND)) {
      try (var _ = files.get(request.inode()).padding.beginAppend(request.offset())) {
        writes.pastPages(write, isPaged);
      }
    } else {
      writes.pastPages(write, isPaged);
    }
  }

  /**
   * The kernel's write-back of mapped pages.
   *
   * @param isFenced whether the file has an error to report, after which the kernel would discard
   *     these pages too
   */
  public void writeBack(Write write, boolean isFenced) {
    policy.used(write.handle);
    IoRequest request = files.get(write.request.inode()).padding.trim(write.request);
    Write trimmed = new Write(write.handle, request, write.flags, write.preparation);
    if (isFenced) {
      mapped.writeBack(request.response().detach(), request.buffer().slice());
    } else {
      mapped.writeBack(
          request.response().detach(), request.buffer().slice(), () -> writes.ofMapping(trimmed));
    }
  }

  /** close(2) of one descriptor. */
  public void flush(long handle, OpenFile file, long lockOwner) {
    policy.used(handle);
    writes.reportLosses(file, () -> vfs.closeDescriptor(file, lockOwner));
  }

  /** fsync(2), fdatasync(2). */
  public void sync(OpenFile file, boolean dataOnly) {
    writes.reportLosses(file, () -> vfs.sync(file, dataOnly));
    CachedFile cached = files.find(file.inode());
    if (cached != null) {
      cached.awaitWriteBacks();
    }
  }

  /**
   * A FUSE_SETATTR.
   *
   * @param change what it asks for
   * @param call carries it out
   * @param response returns false if the caller is gone
   */
  public void setAttributes(
      InodeId inode,
      int thread,
      AttributeChange change,
      Supplier<Attributes> call,
      Predicate<Attributes> response) {
    if (change.size() == null) {
      boolean _ = response.test(call.get());
    } else {
      resizes.truncate(inode, thread, call, response);
    }
  }

  /** fallocate(2). The response returns false if the caller is gone. */
  public void allocate(OpenFile file, int thread, Allocation range, BooleanSupplier response) {
    resizes.allocate(file, thread, range, response);
  }

  /**
   * copy_file_range(2).
   *
   * @param call carries it out, and returns where the copy ends in the target
   * @param response receives that result; returns false if the caller is gone
   */
  public void copy(OpenFile target, int thread, LongSupplier call, LongPredicate response) {
    resizes.copy(target, thread, call, response);
  }

  /** Has the kernel ask for the attributes of an inode in use before it relies on them again. */
  public void attributesChanged(InodeId inode) {
    notifier.attributesChanged(inode);
  }

  /** Whether no request waits out an outage here. */
  public boolean isIdle() {
    return mapped.isIdle();
  }

  /** After the unmount: returns when no thread will respond or notify any more. */
  @Override
  public void close() {
    mapped.close();
    notifier.close();
  }
}
