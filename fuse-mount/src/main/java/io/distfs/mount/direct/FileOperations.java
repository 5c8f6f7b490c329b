package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.COPY_FILE_RANGE_IN;
import static io.distfs.mount.direct.KernelStructs.COPY_FILE_RANGE_OUT;
import static io.distfs.mount.direct.KernelStructs.CREATE_IN;
import static io.distfs.mount.direct.KernelStructs.FALLOCATE_IN;
import static io.distfs.mount.direct.KernelStructs.FLUSH_IN;
import static io.distfs.mount.direct.KernelStructs.FSYNC_IN;
import static io.distfs.mount.direct.KernelStructs.LSEEK_IN;
import static io.distfs.mount.direct.KernelStructs.LSEEK_OUT;
import static io.distfs.mount.direct.KernelStructs.OPEN_IN;
import static io.distfs.mount.direct.KernelStructs.READ_IN;
import static io.distfs.mount.direct.KernelStructs.RELEASE_IN;
import static io.distfs.mount.direct.KernelStructs.WRITE_IN;
import static io.distfs.mount.direct.KernelStructs.WRITE_OUT;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;
import io.distfs.mount.adapter.HandleTable;
import io.distfs.mount.adapter.LeasedKernel;
import io.distfs.mount.adapter.MappedIo;
import io.distfs.mount.adapter.PageCachePolicy;
import io.distfs.mount.adapter.RacingOpens;
import io.distfs.mount.adapter.UncachedReads;
import io.distfs.mount.adapter.WritesUnderWay;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.RawFile;
import java.nio.ByteBuffer;

/**
 * open, create, tmpfile, read, write, flush, release, fsync, fallocate, lseek and copy_file_range.
 * Data passes as buffers over the memory the kernel copies from and to. Thread-safe.
 */
final class FileOperations {
  private static final int OPEN_KILL_SUIDGID = 1;
  private static final int WRITE_CACHE = 1;

  /** FUSE_READ_LOCKOWNER: only a read past the page cache has one. */
  private static final int READ_OWNED = 1 << 1;

  private static final int WRITE_KILL_SUIDGID = 1 << 2;
  private static final int FSYNC_DATA_ONLY = 1;

  private static final int O_ACCMODE = 3;
  private static final int O_RDONLY = 0;
  private static final int O_WRONLY = 1;
  private static final int O_CREAT = 0100;
  static final int O_APPEND = 02000;
  private static final int O_DIRECT = RawFile.O_DIRECT;

  /** O_DSYNC of asm-generic/fcntl.h; O_SYNC has this bit too. */
  static final int O_DSYNC = 010000;

  /** The bit that O_SYNC has beside it: attributes are to be durable as well. */
  private static final int O_SYNC_ONLY = 04000000;

  private static final long OPEN_FLAGS = at(OPEN_IN, "flags");
  private static final long OPEN_BITS = at(OPEN_IN, "open_flags");
  private static final long FLUSH_HANDLE = at(FLUSH_IN, "fh");
  private static final long FLUSH_OWNER = at(FLUSH_IN, "lock_owner");
  private static final long RELEASE_HANDLE = at(RELEASE_IN, "fh");
  private static final long READ_HANDLE = at(READ_IN, "fh");
  private static final long READ_OFFSET = at(READ_IN, "offset");
  private static final long READ_SIZE = at(READ_IN, "size");
  private static final long READ_FLAGS = at(READ_IN, "read_flags");
  private static final long WRITE_HANDLE = at(WRITE_IN, "fh");
  private static final long WRITE_OFFSET = at(WRITE_IN, "offset");
  private static final long WRITE_SIZE = at(WRITE_IN, "size");
  private static final long WRITE_FLAGS = at(WRITE_IN, "write_flags");
  private static final long WRITE_OPEN_FLAGS = at(WRITE_IN, "flags");
  private static final long CREATE_FLAGS = at(CREATE_IN, "flags");
  private static final long CREATE_MODE = at(CREATE_IN, "mode");
  private static final long CREATE_UMASK = at(CREATE_IN, "umask");
  private static final long FSYNC_FLAGS = at(FSYNC_IN, "fsync_flags");
  private static final long FSYNC_HANDLE = at(FSYNC_IN, "fh");
  private static final long FALLOCATE_HANDLE = at(FALLOCATE_IN, "fh");
  private static final long FALLOCATE_MODE = at(FALLOCATE_IN, "mode");
  private static final long FALLOCATE_OFFSET = at(FALLOCATE_IN, "offset");
  private static final long FALLOCATE_LENGTH = at(FALLOCATE_IN, "length");
  private static final long LSEEK_HANDLE = at(LSEEK_IN, "fh");
  private static final long LSEEK_OFFSET = at(LSEEK_IN, "offset");
  private static final long LSEEK_FOUND = at(LSEEK_OUT, "offset");
  private static final long LSEEK_WHENCE = at(LSEEK_IN, "whence");
  private static final long COPY_TO = at(COPY_FILE_RANGE_IN, "fh_out");
  private static final long COPY_FROM = at(COPY_FILE_RANGE_IN, "fh_in");
  private static final long COPY_FROM_OFFSET = at(COPY_FILE_RANGE_IN, "off_in");
  private static final long COPY_TO_OFFSET = at(COPY_FILE_RANGE_IN, "off_out");
  private static final long COPY_LENGTH = at(COPY_FILE_RANGE_IN, "len");

  private final Vfs vfs;
  private final Replies replies;
  private final PageCachePolicy pageCache;
  private final HandleTable<OpenFile> files;
  private final Handles handles;
  private final Notifications notifications;
  private final LeasedKernel leased;
  private final MappedIo mapped;
  private final RacingOpens opens;
  private final RefusedCreates refusedCreates;
  private final NamelessInodes nameless;
  private final WritesUnderWay writes = new WritesUnderWay();
  private final UncachedWriters uncached = new UncachedWriters();
  private final SetIdCallers callers;

  /** Whether writes past the page cache drop what is cached, and such files can be mapped. */
  private final boolean passesCache;

  /** Whether to close a file that was only read concerns the kernel alone: so do its locks then. */
  private final boolean closesAlone;

  FileOperations(Vfs vfs, Replies replies, Dispatcher.Parts parts, NamelessInodes nameless) {
    this.nameless = nameless;
    this.vfs = vfs;
    this.replies = replies;
    this.pageCache = parts.pageCache();
    this.handles = parts.handles();
    this.files = handles.files();
    this.notifications = parts.notifications();
    this.leased = parts.leased();
    this.mapped = parts.mapped();
    this.opens = parts.opens();
    this.refusedCreates = parts.refusedCreates();
    this.callers = new SetIdCallers(vfs, parts.negotiation());
    this.passesCache = parts.negotiation().has(Feature.DIRECT_IO_ALLOW_MMAP);
    this.closesAlone = !parts.negotiation().has(Feature.POSIX_LOCKS);
  }

  void open(Exchange exchange) {
    int flags = exchange.intAt(OPEN_FLAGS);
    if ((exchange.intAt(OPEN_BITS) & OPEN_KILL_SUIDGID) != 0) {
      dropPrivileges(exchange, exchange.node());
    }
    OpenFile file = nameless.open(exchange, flags);
    handOut(
        exchange,
        file,
        flags,
        (handle, opened, bits) -> {
          if (!opened.sameContent()) {
            // With the pages goes the size: a file that another mount has let grow would be cut
            // where it ended before. An answer to open has no attributes in it.
            notifications.attributesChanged(file.inode());
          }
          return replies.opened(exchange, handle, bits);
        });
  }

  void create(Exchange exchange) {
    FileName name = exchange.nameAt(CREATE_IN.byteSize());
    int flags = exchange.intAt(CREATE_FLAGS);
    NewMode mode = newMode(exchange);
    var call =
        new RacingOpens.Create(exchange.node(), name, mode, flags, callers.maker(exchange, mode));
    OpenFile file =
        opens.create(
            call,
            existing -> refusedCreates.add(exchange, name, existing),
            () -> CapableCaller.isBoundByMode(exchange.pid()));
    handOut(
        exchange,
        file,
        flags,
        (handle, opened, bits) -> replies.created(exchange, opened.attributes(), handle, bits));
  }

  void createUnnamed(Exchange exchange) {
    int flags = exchange.intAt(CREATE_FLAGS);
    NewMode mode = newMode(exchange);
    OpenFile file = vfs.createUnnamed(exchange.node(), mode, flags, callers.maker(exchange, mode));
    handOut(
        exchange,
        file,
        flags,
        (handle, opened, bits) -> replies.created(exchange, opened.attributes(), handle, bits));
  }

  private static NewMode newMode(Exchange exchange) {
    return new NewMode(exchange.intAt(CREATE_MODE), exchange.intAt(CREATE_UMASK));
  }

  /** Answers an open or create; false if the caller is gone. */
  private interface OpenAnswer {
    boolean send(long handle, Opened opened, int openFlags);
  }

  /** An open file's attributes, and whether its content is that of the last open here. */
  private record Opened(Attributes attributes, boolean sameContent) {}

  /** Gives the kernel a handle of an open file; what it does not take is released at once. */
  private void handOut(Exchange exchange, OpenFile file, int flags, OpenAnswer answer) {
    long handle = files.add(file);
    track(file);
    boolean taken = false;
    long begun = System.nanoTime();
    try {
      handles.recordFile(handle, exchange);
      Attributes attributes = vfs.getAttributes(file.inode());
      int bits = Replies.FOPEN_PARALLEL_DIRECT_WRITES;
      // Through the page cache the kernel would cut a record in two where a page begins, and what
      // another mount appends could come between; it would also keep the record where it believes
      // the file to end. With O_DIRECT alone it truncates the file after a write behind the end
      // that failed, to where it believes that end to be: what another mount wrote would be cut.
      if (isUncached(flags) || (isOnlyRead(flags) && uncached.hasAny(file.inode()))) {
        bits |= Replies.FOPEN_DIRECT_IO;
      }
      if (closesAlone && isOnlyRead(flags)) {
        bits |= Replies.FOPEN_NOFLUSH;
      }
      boolean sameContent = pageCache.keepAtOpen(handle, attributes, vfs.takeLostPages(file));
      Opened opened = new Opened(attributes, sameContent);
      if (opened.sameContent && leased.keepPages(file, attributes.size(), begun)) {
        bits |= Replies.FOPEN_KEEP_CACHE;
      }
      taken = answer.send(handle, opened, bits);
    } finally {
      if (!taken) {
        pageCache.notOpened(handle, file.inode());
        release(handle);
      }
    }
  }

  private void track(OpenFile file) {
    leased.opened(file.inode());
    if (writesUncached(file)) {
      uncached.opened(file.inode());
    }
  }

  /** A predecessor has opened it. */
  void inherit(OpenFile file) {
    track(file);
    uncached.paging(file.inode());
  }

  void release(long handle) {
    OpenFile file = handles.removeFile(handle);
    leased.released(file.inode());
    if (writesUncached(file)) {
      uncached.released(file.inode());
    }
    vfs.release(file);
  }

  private static boolean isOnlyRead(int openFlags) {
    return (openFlags & O_ACCMODE) == O_RDONLY;
  }

  private boolean writesUncached(OpenFile file) {
    return !isOnlyRead(file.openFlags()) && isUncached(file.openFlags());
  }

  private boolean isUncached(int openFlags) {
    return pageCache.bypassed()
        || (passesCache && ((openFlags & (O_APPEND | O_DIRECT)) != 0 || isOnlyFilled(openFlags)));
  }

  /**
   * Whether a new file is written whose pages nobody would use: its first reader has them dropped,
   * to be seen here. Past them the kernel saves a copy, and its question about capabilities.
   */
  private boolean isOnlyFilled(int openFlags) {
    return (openFlags & (O_CREAT | O_ACCMODE)) == (O_CREAT | O_WRONLY)
        && vfs.awaitsReadsOfWritten();
  }

  void read(Exchange exchange) {
    long handle = exchange.longAt(READ_HANDLE);
    OpenFile file = files.get(handle);
    pageCache.used(handle);
    int size = exchange.intAt(READ_SIZE);
    long offset = exchange.longAt(READ_OFFSET);
    if ((exchange.intAt(READ_FLAGS) & READ_OWNED) != 0) {
      boolean _ = exchange.reply(UncachedReads.read(vfs, file, offset, exchange.bodyRoom(size)));
    } else {
      uncached.paging(file.inode());
      try {
        writes.await(file.inode(), offset, size);
        leased.read(file, offset, exchange.bodyRoom(size), exchange::reply);
      } catch (FsException e) {
        mapped.readFailed(exchange.detach(file, offset), size, e);
      }
    }
  }

  void write(Exchange exchange) {
    long handle = exchange.longAt(WRITE_HANDLE);
    OpenFile file = files.get(handle);
    pageCache.used(handle);
    long offset = exchange.longAt(WRITE_OFFSET);
    if ((exchange.intAt(WRITE_FLAGS) & WRITE_CACHE) != 0) {
      ByteBuffer data = exchange.dataAt(WRITE_IN.byteSize(), exchange.intAt(WRITE_SIZE)).slice();
      if (handles.isFenced(
          file.inode())) { // after an error the kernel would discard these pages too
        mapped.writeBack(exchange.detach(file, offset), data);
      } else {
        mapped.writeBack(
            exchange.detach(file, offset), data, () -> writePages(exchange, handle, file, offset));
      }
    } else if (isUncached(file.openFlags())) {
      int count = write(exchange, file);
      if (uncached.isPaged(file.inode())) {
        notifications.dropWritten(file.inode(), offset, count);
      }
      written(exchange, count);
    } else {
      writePages(exchange, handle, file, offset);
    }
  }

  private void writePages(Exchange exchange, long handle, OpenFile file, long offset) {
    leased.write(
        file.inode(),
        offset,
        exchange.intAt(WRITE_SIZE),
        () -> written(exchange, write(exchange, file)),
        () -> pageCache.wasDroppedLately(handle, file.inode()));
  }

  private int write(Exchange exchange, OpenFile file) {
    if ((exchange.intAt(WRITE_FLAGS) & WRITE_KILL_SUIDGID) != 0) {
      dropPrivileges(exchange, file.inode());
    } else if (isUncached(file.openFlags())) {
      vfs.dropCapability(file.inode()); // the kernel does so only before writes to its pages
    }
    ByteBuffer data = exchange.dataAt(WRITE_IN.byteSize(), exchange.intAt(WRITE_SIZE));
    int openFlags = exchange.intAt(WRITE_OPEN_FLAGS);
    long believed = exchange.longAt(WRITE_OFFSET);
    // The kernel's idea of where the file ends is not asked: another mount may have appended.
    long offset = (openFlags & O_APPEND) != 0 ? Vfs.AT_END : believed;
    int count;
    try (WritesUnderWay.Write write = writes.begin(file.inode(), believed, data.remaining())) {
      count = vfs.write(file, offset, data, write::close);
    }
    if (isUncached(file.openFlags())) {
      pageCache.mayBeStale(file.inode());
    }
    if ((openFlags & O_DSYNC) != 0) {
      vfs.sync(file, (openFlags & O_SYNC_ONLY) == 0);
    }
    return count;
  }

  private static void written(Exchange exchange, int count) {
    exchange.body().putLong(0, 0);
    exchange.body().putInt(0, count);
    boolean _ = exchange.reply(WRITE_OUT.byteSize());
  }

  void flush(Exchange exchange) {
    long handle = exchange.longAt(FLUSH_HANDLE);
    OpenFile file = files.get(handle);
    pageCache.used(handle);
    vfs.closeDescriptor(file, exchange.longAt(FLUSH_OWNER));
    boolean _ = exchange.ok();
  }

  void release(Exchange exchange) {
    long handle = exchange.longAt(RELEASE_HANDLE);
    try {
      pageCache.used(handle);
    } finally {
      release(handle); // in any case: the kernel does not ask again
    }
    boolean _ = exchange.ok();
  }

  void sync(Exchange exchange) {
    boolean dataOnly = (exchange.intAt(FSYNC_FLAGS) & FSYNC_DATA_ONLY) != 0;
    vfs.sync(files.get(exchange.longAt(FSYNC_HANDLE)), dataOnly);
    boolean _ = exchange.ok();
  }

  void syncAll(Exchange exchange) {
    vfs.syncAll();
    boolean _ = exchange.ok();
  }

  void allocate(Exchange exchange) {
    dropPrivilegesUnlessCapable(exchange, exchange.node());
    vfs.allocate(
        files.get(exchange.longAt(FALLOCATE_HANDLE)),
        exchange.intAt(FALLOCATE_MODE),
        exchange.longAt(FALLOCATE_OFFSET),
        exchange.longAt(FALLOCATE_LENGTH));
    boolean _ = exchange.ok();
  }

  void seek(Exchange exchange) {
    long found =
        vfs.seek(
            files.get(exchange.longAt(LSEEK_HANDLE)),
            exchange.longAt(LSEEK_OFFSET),
            exchange.intAt(LSEEK_WHENCE));
    exchange.body().putLong(LSEEK_FOUND, found);
    boolean _ = exchange.reply(LSEEK_OUT.byteSize());
  }

  /**
   * These requests say nothing of set-id bits, and by FUSE_HANDLE_KILLPRIV_V2 the kernel leaves
   * them to the daemon as it does with a write.
   */
  private void dropPrivilegesUnlessCapable(Exchange exchange, InodeId inode) {
    if (!callers.keeps(exchange, inode)) {
      dropPrivileges(exchange, inode);
    }
  }

  /**
   * After a request that changes content the kernel asks again for size and times, and goes on
   * believing the mode it knows.
   */
  private void dropPrivileges(Exchange exchange, InodeId inode) {
    if (vfs.dropPrivileges(inode, callers.writer(exchange, inode))) {
      notifications.attributesChanged(inode);
    }
  }

  void copyRange(Exchange exchange) {
    OpenFile target = files.get(exchange.longAt(COPY_TO));
    dropPrivilegesUnlessCapable(exchange, target.inode());
    OpenFile source = files.get(exchange.longAt(COPY_FROM));
    boolean isRead = vfs.awaitsRead(source);
    long count =
        vfs.copyRange(
            source,
            exchange.longAt(COPY_FROM_OFFSET),
            target,
            exchange.longAt(COPY_TO_OFFSET),
            // As much as Linux copies in one call: older answers have 32 bits for the count.
            Math.min(exchange.longAt(COPY_LENGTH), Integer.MAX_VALUE & ~0xFFFL));
    if (count == 0) {
      // By an answer of 0 the kernel would drop all pages of the target, older ones without having
      // written back what a mapping has stored. So it looks for itself, and finds the source's end.
      throw new FsException(Errno.EOPNOTSUPP, "nothing to copy at the source's end");
    }
    if (isRead) {
      // After a read the kernel asks for the time of access again, after a copy it does not.
      notifications.attributesChanged(source.inode());
    }
    // For the older opcode too: little-endian, fuse_write_out is the count and 32 bits of 0.
    exchange.body().putLong(0, count);
    boolean _ = exchange.reply(COPY_FILE_RANGE_OUT.byteSize());
  }
}
