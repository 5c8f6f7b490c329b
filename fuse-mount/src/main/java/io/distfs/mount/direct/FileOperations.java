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
import io.distfs.mount.pagecache.IoRequest;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * open, create, tmpfile, read, write, flush, release, fsync, fallocate, lseek and copy_file_range.
 * Data passes as buffers over the memory the kernel copies from and to. Thread-safe.
 */
final class FileOperations {
  private static final int OPEN_KILL_SUIDGID = 1;
  private static final int WRITE_CACHE = 1;
  private static final int WRITE_OWNED = 1 << 1;

  /** FUSE_READ_LOCKOWNER: only a read past the page cache has one. */
  private static final int READ_OWNED = 1 << 1;

  private static final int WRITE_KILL_SUIDGID = 1 << 2;
  private static final int FSYNC_DATA_ONLY = 1;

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
  private final KernelFiles kernel;
  private final HandleTable<OpenFile> files;
  private final Handles handles;
  private final RefusedCreates refusedCreates;
  private final NamelessInodes nameless;
  private final SetIdCallers callers;

  /** Whether to close a file that was only read concerns the kernel alone: so do its locks then. */
  private final boolean closesAlone;

  FileOperations(Vfs vfs, Replies replies, Dispatcher.Parts parts, NamelessInodes nameless) {
    this.nameless = nameless;
    this.vfs = vfs;
    this.replies = replies;
    this.kernel = parts.kernel();
    this.handles = parts.handles();
    this.files = handles.files();
    this.refusedCreates = parts.refusedCreates();
    this.callers = new SetIdCallers(vfs, parts.negotiation());
    this.closesAlone = !parts.negotiation().has(Feature.POSIX_LOCKS);
  }

  void open(Exchange exchange) {
    int flags = exchange.intAt(OPEN_FLAGS);
    if ((exchange.intAt(OPEN_BITS) & OPEN_KILL_SUIDGID) != 0) {
      dropPrivileges(exchange, exchange.node());
    }
    OpenFile file = nameless.open(exchange, flags);
    long handle = files.add(file);
    handOut(
        handle,
        () ->
            kernel.opened(
                handle,
                file,
                opened -> replies.opened(exchange, handle, record(exchange, handle, opened))));
  }

  void create(Exchange exchange) {
    FileName name = exchange.nameAt(CREATE_IN.byteSize());
    int flags = exchange.intAt(CREATE_FLAGS);
    NewMode mode = newMode(exchange);
    var call =
        new KernelFiles.Create(exchange.node(), name, mode, flags, callers.maker(exchange, mode));
    created(
        exchange,
        name,
        kernel.create(
            call,
            existing -> refusedCreates.add(exchange, name, existing),
            () -> CapableCaller.isBoundByMode(exchange.pid())));
  }

  /** Opens the file that a dead daemon has created. Another mount may have written to it since. */
  void completeCreate(Exchange exchange, InodeId inode) {
    int flags = exchange.intAt(CREATE_FLAGS) & ~OpenFlags.O_TRUNC;
    created(
        exchange,
        exchange.nameAt(CREATE_IN.byteSize()),
        kernel.open(inode, flags, exchange.caller()));
  }

  void createUnnamed(Exchange exchange) {
    int flags = exchange.intAt(CREATE_FLAGS);
    NewMode mode = newMode(exchange);
    created(
        exchange,
        null,
        vfs.createUnnamed(exchange.node(), mode, flags, callers.maker(exchange, mode)));
  }

  private static NewMode newMode(Exchange exchange) {
    return new NewMode(exchange.intAt(CREATE_MODE), exchange.intAt(CREATE_UMASK));
  }

  private void created(Exchange exchange, @Nullable FileName name, OpenFile file) {
    long handle = files.add(file);
    handOut(
        handle,
        () ->
            kernel.created(
                handle,
                file,
                opened ->
                    replies.created(
                        exchange,
                        name,
                        opened.attributes(),
                        handle,
                        record(exchange, handle, opened))));
  }

  /** What the kernel does not take is released at once. */
  private void handOut(long handle, BooleanSupplier response) {
    boolean taken = false;
    try {
      taken = response.getAsBoolean();
    } finally {
      if (!taken) {
        release(handle);
      }
    }
  }

  /** Records a handle for a successor, and returns the FOPEN_ bits of its response. */
  private int record(Exchange exchange, long handle, KernelFiles.Opened opened) {
    handles.recordFile(handle, exchange);
    boolean skipsFlush = closesAlone && OpenFlags.isReadOnly(files.get(handle).openFlags());
    return Replies.FOPEN_PARALLEL_DIRECT_WRITES
        | (opened.bypassesCache() ? Replies.FOPEN_DIRECT_IO : 0)
        | (opened.keepsPages() ? Replies.FOPEN_KEEP_CACHE : 0)
        | (skipsFlush ? Replies.FOPEN_NOFLUSH : 0);
  }

  void release(long handle) {
    kernel.release(handle, handles.removeFile(handle));
  }

  void read(Exchange exchange) {
    long handle = exchange.longAt(READ_HANDLE);
    IoRequest request =
        request(
            exchange,
            files.get(handle),
            exchange.longAt(READ_OFFSET),
            exchange.bodyRoom(exchange.intAt(READ_SIZE)),
            exchange::reply);
    if ((exchange.intAt(READ_FLAGS) & READ_OWNED) != 0) {
      kernel.readUncached(handle, request);
    } else {
      kernel.readPages(handle, request);
    }
  }

  void write(Exchange exchange, boolean isApplied) {
    long handle = exchange.longAt(WRITE_HANDLE);
    OpenFile file = files.get(handle);
    IoRequest request =
        request(
            exchange,
            file,
            exchange.longAt(WRITE_OFFSET),
            exchange.dataAt(WRITE_IN.byteSize(), exchange.intAt(WRITE_SIZE)),
            count -> written(exchange, count));
    var write =
        new KernelFiles.Write(
            handle,
            request,
            exchange.intAt(WRITE_OPEN_FLAGS),
            () -> beforeWrite(exchange, file),
            isApplied);
    if ((exchange.intAt(WRITE_FLAGS) & WRITE_CACHE) != 0) {
      kernel.writeBack(write, handles.isFenced(file.inode()));
    } else {
      kernel.write(write, (exchange.intAt(WRITE_FLAGS) & WRITE_OWNED) != 0);
    }
  }

  private IoRequest request(
      Exchange exchange, OpenFile file, long offset, ByteBuffer buffer, IntPredicate reply) {
    return new IoRequest(
        file,
        exchange.pid(),
        offset,
        buffer,
        new IoRequest.Response(
            reply, exchange::error, () -> exchange.detach(file, offset), () -> defer(exchange)));
  }

  private IoRequest.@Nullable Deferral defer(Exchange exchange) {
    IoRequest.Deferral deferral = exchange.defer();
    return deferral == null
        ? null
        : (rest, mayBlock) -> deferral.finish(() -> respondWith(exchange, rest), mayBlock);
  }

  private void respondWith(Exchange exchange, Runnable rest) {
    try {
      rest.run();
    } catch (FsException e) {
      handles.fail(exchange, e);
    }
  }

  private void beforeWrite(Exchange exchange, OpenFile file) {
    int flags = exchange.intAt(WRITE_FLAGS);
    // The kernel lets root keep set-ID bits, and knows nothing of a mapping.
    if ((flags & WRITE_KILL_SUIDGID) != 0
        || (exchange.isRemapped() && (flags & WRITE_CACHE) == 0)) {
      dropPrivileges(exchange, file.inode());
    } else if (kernel.bypassesCache(file)) {
      vfs.dropCapability(file.inode()); // the kernel does so only before writes to its pages
    }
  }

  private static boolean written(Exchange exchange, int count) {
    exchange.body().putLong(0, 0);
    exchange.body().putInt(0, count);
    return exchange.reply(WRITE_OUT.byteSize());
  }

  void flush(Exchange exchange) {
    long handle = exchange.longAt(FLUSH_HANDLE);
    kernel.flush(handle, files.get(handle), exchange.longAt(FLUSH_OWNER));
    boolean _ = exchange.ok();
  }

  void release(Exchange exchange) {
    release(exchange.longAt(RELEASE_HANDLE));
    boolean _ = exchange.ok();
  }

  void sync(Exchange exchange) {
    boolean dataOnly = (exchange.intAt(FSYNC_FLAGS) & FSYNC_DATA_ONLY) != 0;
    kernel.sync(files.get(exchange.longAt(FSYNC_HANDLE)), dataOnly);
    boolean _ = exchange.ok();
  }

  void allocate(Exchange exchange) {
    dropPrivilegesUnlessCapable(exchange, exchange.node());
    var range =
        new KernelFiles.Allocation(
            exchange.intAt(FALLOCATE_MODE),
            exchange.longAt(FALLOCATE_OFFSET),
            exchange.longAt(FALLOCATE_LENGTH));
    kernel.allocate(
        files.get(exchange.longAt(FALLOCATE_HANDLE)), exchange.pid(), range, exchange::ok);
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
      kernel.attributesChanged(inode);
    }
  }

  void copyRange(Exchange exchange) {
    OpenFile target = files.get(exchange.longAt(COPY_TO));
    dropPrivilegesUnlessCapable(exchange, target.inode());
    OpenFile source = files.get(exchange.longAt(COPY_FROM));
    long offset = exchange.longAt(COPY_TO_OFFSET);
    kernel.copy(
        target,
        exchange.pid(),
        () -> offset + copy(exchange, source, target),
        end -> {
          // For the older opcode too: little-endian, fuse_write_out is the count and 32 bits of 0.
          exchange.body().putLong(0, end - offset);
          return exchange.reply(COPY_FILE_RANGE_OUT.byteSize());
        });
  }

  private long copy(Exchange exchange, OpenFile source, OpenFile target) {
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
      kernel.attributesChanged(source.inode());
    }
    return count;
  }
}
