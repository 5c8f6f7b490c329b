package io.distfs.mount.pagecache;

import io.distfs.client.call.Waiting;
import io.distfs.client.trace.CallTrace;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.RawFile;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps page faults and write-back of mapped pages from failing during an outage: the first would
 * kill the program, and after the second the kernel would discard the stores. Such a request is
 * retried until the servers return, on a virtual thread, so that the workers stay free for calls
 * that have a deadline. Thread-safe.
 */
public final class MappedIo implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MappedIo.class);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);
  private static final Set<Errno> OUTAGE = Set.of(Errno.ETIMEDOUT, Errno.EHOSTDOWN, Errno.EAGAIN);

  /** Further requests are retried by their worker. A read holds one page. */
  private static final int DEFERRED_MAX = 4096;

  /** Likewise for writes, each of which holds up to 1 MiB of the heap. */
  private static final int DEFERRED_WRITES_MAX = 64;

  private final Vfs vfs;
  private final LeasedKernel leased;
  private final PageReads reads;
  private final PageCallers callers;
  private final Semaphore deferred = new Semaphore(DEFERRED_MAX);
  private final Semaphore deferredWrites = new Semaphore(DEFERRED_WRITES_MAX);
  private final ExecutorService threads = Scheduler.current().newThreadPerTaskExecutor();

  /** Responds to one FUSE request, from any thread. */
  public interface Response {
    /** To a read. */
    void data(byte[] bytes);

    /** To a write. */
    void written(int count);

    void error(Errno errno);
  }

  /**
   * A FUSE request to read or write pages.
   *
   * @param thread the caller; 0 if it is not known
   */
  public record Request(
      long unique, int thread, Vfs.OpenFile file, long offset, Response response) {}

  MappedIo(Vfs vfs, LeasedKernel leased, PageReads reads, PageCallers callers) {
    this.vfs = vfs;
    this.leased = leased;
    this.reads = reads;
    this.callers = callers;
  }

  /** Takes over a read of the page cache that has failed without a response, or rethrows. */
  void readFailed(Request request, int length, FsException failure) {
    InodeId inode = request.file.inode();
    BooleanSupplier isFault = () -> callers.mayBeFaulting(request.thread, inode);
    // Readahead may fail: the kernel then requests the one page that it needs.
    if (length > RawFile.pageBytes() || !isOutage(failure) || !isFault.getAsBoolean()) {
      throw failure;
    }
    byte[] page = new byte[length];
    IntPredicate success =
        count -> {
          request.response.data(Arrays.copyOf(page, count));
          return true;
        };
    var response = new IoRequest.Response(success, request.response::error, () -> request);
    var read =
        new IoRequest(
            request.file, request.thread, request.offset, ByteBuffer.wrap(page), response);
    defer(
        request,
        deferred.tryAcquire() ? deferred : null,
        isFault,
        () -> {
          reads.pause(read, RETRY_INTERVAL);
          reads.read(
              read,
              again -> {
                throw again;
              });
        });
  }

  /**
   * Accepts dirty pages from the kernel and responds.
   *
   * @param write writes the same bytes as write(2) would, and responds unless it throws
   */
  void writeBack(Request request, ByteBuffer data, Runnable write) {
    if (leased.isRecalling(request.file.inode()) || !writeAsUsual(write)) {
      writeBack(request, data);
    }
  }

  /** Only buffers the pages, and leaves the file's errors to its program. */
  void writeBack(Request request, ByteBuffer data) {
    if (attempt(() -> buffer(request, data.duplicate()))) {
      return;
    }
    boolean leavesWorker = deferredWrites.tryAcquire();
    ByteBuffer pages = leavesWorker ? ByteBuffer.allocate(data.remaining()).put(data).flip() : data;
    defer(
        request,
        leavesWorker ? deferredWrites : null,
        () -> true,
        () -> {
          Waiting.pause(RETRY_INTERVAL);
          buffer(request, pages.duplicate());
        });
  }

  /** A lack of space may be the deferred error of another file; if it is not, fsync reports it. */
  private static boolean writeAsUsual(Runnable write) {
    try {
      return attempt(write);
    } catch (FsException e) {
      if (e.errno() != Errno.ENOSPC && e.errno() != Errno.EDQUOT) {
        throw e;
      }
      LOG.debug("mapped pages stay buffered: {}", e.getMessage());
      return false;
    }
  }

  private void buffer(Request request, ByteBuffer data) {
    int count = data.remaining();
    vfs.writeBack(request.file, request.offset, data);
    leased.wroteBack(request.file.inode());
    request.response.written(count);
  }

  /** Retries on another thread and then releases the permit; without one, on this thread. */
  private void defer(
      Request request,
      @Nullable Semaphore permit,
      BooleanSupplier mustSucceed,
      Runnable operation) {
    PageCallers.Watch watch = callers.watch(request.unique, request.thread);
    if (permit == null) {
      retry(request, watch, mustSucceed, operation);
      return;
    }
    threads.execute(
        CallTrace.handOff(
            () -> {
              try {
                retry(request, watch, mustSucceed, operation);
              } finally {
                permit.release();
              }
            }));
  }

  private void retry(
      Request request, PageCallers.Watch watch, BooleanSupplier mustSucceed, Runnable operation) {
    try {
      while (!attempt(operation)) {
        if (threads.isShutdown() || watch.isAbandoned() || !mustSucceed.getAsBoolean()) {
          request.response.error(Errno.ETIMEDOUT);
          return;
        }
      }
    } catch (RuntimeException | Error e) { // the top of a thread: the kernel needs a response
      LOG.warn("mapped pages of inode {} at {} failed", request.file.inode(), request.offset, e);
      request.response.error(e instanceof FsException known ? known.errno() : Errno.EIO);
    } finally {
      watch.close();
    }
  }

  /** False if it failed only because servers are unreachable. */
  private static boolean attempt(Runnable operation) {
    try {
      operation.run();
      return true;
    } catch (FsException e) {
      if (!isOutage(e)) {
        throw e;
      }
      LOG.debug("mapped pages wait for the servers: {}", e.getMessage());
      return false;
    }
  }

  private static boolean isOutage(FsException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof FsException known && OUTAGE.contains(known.errno())) {
        return true;
      }
    }
    return false;
  }

  /** Whether no request waits here. */
  boolean isIdle() {
    return deferred.availablePermits() == DEFERRED_MAX
        && deferredWrites.availablePermits() == DEFERRED_WRITES_MAX;
  }

  /** After the unmount: returns when no thread will respond any more. */
  @Override
  public void close() {
    threads.close();
  }
}
