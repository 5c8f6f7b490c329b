package io.distfs.shared.libc;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.shared.error.Errno;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Carries out several reads at once and waits for all, with io_submit(2) and io_getevents(2). The
 * layouts are those of {@code linux/aio_abi.h}. Thread-safe.
 *
 * <p>Not for an event loop: even with RWF_NOWAIT, io_submit sleeps while the device's queue is
 * full, as that of a hung disk soon is.
 */
public final class ParallelReads {
  /** The most reads of one call. */
  public static final int READS_MAX = 16;

  private static final int SYS_IO_SETUP = OpenFlags.IS_ARM ? 0 : 206;
  private static final int SYS_IO_SUBMIT = OpenFlags.IS_ARM ? 2 : 209;
  private static final int SYS_IO_GETEVENTS = OpenFlags.IS_ARM ? 4 : 208;

  /** Of struct iocb, which begins with a tag. Its other fields stay 0, which means a pread. */
  private static final long IOCB_BYTES = 64;

  private static final long IOCB_DESCRIPTOR = 20;
  private static final long IOCB_BUFFER = 24;
  private static final long IOCB_LENGTH = 32;
  private static final long IOCB_OFFSET = 40;

  /** Of struct io_event, which begins with that tag. */
  private static final long EVENT_BYTES = 32;

  private static final long EVENT_RESULT = 16;

  /** No more than there were callers at once. They are kept: ending one takes milliseconds. */
  private static final Deque<ParallelReads> IDLE = new ConcurrentLinkedDeque<>();

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment context = arena.allocate(JAVA_LONG);
  private final MemorySegment pointers = arena.allocate(JAVA_LONG, READS_MAX);
  private final MemorySegment requests = arena.allocate(IOCB_BYTES * READS_MAX, Long.BYTES);
  private final MemorySegment events = arena.allocate(EVENT_BYTES * READS_MAX, Long.BYTES);

  /** A read into native memory. Without O_DIRECT, it ends before the next one begins. */
  public record Read(RawFile file, long offset, MemorySegment into) {}

  private ParallelReads() {}

  /**
   * Returns for each read its number of bytes, or the negated errno. That number is 0 for reads
   * that the kernel did not accept, as when {@code fs.aio-max-nr} is reached.
   */
  public static long[] run(List<Read> reads) {
    ParallelReads idle = IDLE.pollFirst();
    ParallelReads own = idle == null ? new ParallelReads() : idle;
    long[] results = new long[reads.size()];
    int[] descriptors = reads.stream().mapToInt(read -> read.file.acquireDescriptor()).toArray();
    try {
      own.await(own.submit(reads, descriptors), results);
    } finally {
      reads.forEach(read -> read.file.releaseDescriptor());
    }
    IDLE.addFirst(own);
    return results;
  }

  /** Returns how many of the first reads are in flight. */
  private long submit(List<Read> reads, int[] descriptors) {
    if (context.get(JAVA_LONG, 0) == 0
        && LibC.SYSCALL.tryCall(SYS_IO_SETUP, READS_MAX, context) < 0) {
      return 0;
    }
    for (int i = 0; i < descriptors.length; i++) {
      Read read = reads.get(i);
      long at = i * IOCB_BYTES;
      requests.set(JAVA_LONG, at, i);
      requests.set(JAVA_INT, at + IOCB_DESCRIPTOR, descriptors[i]);
      requests.set(JAVA_LONG, at + IOCB_BUFFER, read.into.address());
      requests.set(JAVA_LONG, at + IOCB_LENGTH, read.into.byteSize());
      requests.set(JAVA_LONG, at + IOCB_OFFSET, read.offset);
      pointers.setAtIndex(JAVA_LONG, i, requests.address() + at);
    }
    long id = context.get(JAVA_LONG, 0);
    return Math.max(0, LibC.SYSCALL.tryCall(SYS_IO_SUBMIT, id, descriptors.length, pointers));
  }

  /** Without a time limit, since the device may write to the memory until a read has ended. */
  private void await(long submitted, long[] results) {
    long id = context.get(JAVA_LONG, 0);
    for (long left = submitted; left > 0; ) {
      long count = LibC.SYSCALL.tryCall(SYS_IO_GETEVENTS, id, left, left, events, 0);
      int ended = count == -Errno.EINTR.number() ? 0 : LibC.SYSCALL.checked(count);
      for (long at = 0; at < ended * EVENT_BYTES; at += EVENT_BYTES) {
        results[(int) events.get(JAVA_LONG, at)] = events.get(JAVA_LONG, at + EVENT_RESULT);
      }
      left -= ended;
    }
  }
}
