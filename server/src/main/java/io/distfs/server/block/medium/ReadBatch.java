package io.distfs.server.block.medium;

import io.distfs.shared.error.Errno;
import io.distfs.shared.libc.ParallelReads;
import io.distfs.shared.libc.RawFile;
import io.distfs.shared.transport.PageBuffer;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads of block files that go to the device together, when the first of them is awaited. Used
 * once, by one thread.
 */
public final class ReadBatch {
  /** With four threads, a seeking hard disk still ends each batch within half a second. */
  public static final int READS_MAX = ParallelReads.READS_MAX;

  private final List<ParallelReads.Read> reads = new ArrayList<>();
  private long @Nullable [] results;

  DataRange.Pending add(RawFile file, long offset, int bytes) {
    if (results != null || reads.size() == READS_MAX) {
      throw new IllegalStateException("a batch of " + reads.size() + " reads takes no more");
    }
    PageBuffer buffer = new PageBuffer(DirectIo.wholePages(bytes));
    MemorySegment pages = MemorySegment.ofBuffer(buffer.bytes());
    int index = reads.size();
    reads.add(new ParallelReads.Read(file, offset, pages));
    return () -> {
      try {
        complete(index);
        return new DataRange(pages.asSlice(0, bytes), buffer::close);
      } catch (IOException | RuntimeException e) {
        buffer.close();
        throw e;
      }
    };
  }

  private void complete(int index) throws IOException {
    if (results == null) {
      // First, so that nothing is submitted again after a failure, when a buffer has been freed.
      results = new long[reads.size()];
      if (reads.size() > 1) { // for a single read, pread saves a system call
        results = ParallelReads.run(reads);
      }
    }
    ParallelReads.Read read = reads.get(index);
    long bytes = read.into().byteSize();
    if (results[index] == -Errno.EIO.number()) { // not repeated: a bad sector takes seconds
      throw new IOException("%d bytes at %d cannot be read: EIO".formatted(bytes, read.offset()));
    }
    if (results[index] != bytes) {
      DirectIo.read(read.file(), read.offset(), read.into().asByteBuffer());
    }
  }
}
