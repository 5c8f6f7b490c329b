package io.distfs.mount.direct;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.distfs.shared.libc.LibC;
import io.distfs.shared.mount.LocalMount;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;

/**
 * The buffers of {@link OverflowRequests}, which live as long as their arena. The kernel delivers
 * requests only in order and with their data, so reaching the one behind a thousand waiting writes
 * means keeping their data somewhere: beyond a budget, in unlinked files. Thread-safe.
 */
final class OverflowMemory {
  /**
   * Requests up to this size, which all but writes and large xattrs have, are bounded by their
   * number.
   */
  private static final int SMALL_BYTES_MAX = 16 << 10;

  private static final int HEAD_BYTES = 4096;
  private static final int RESIDENT_BYTES_MAX = 64 << 20;
  private static final int SPILLED_BYTES_MAX = Integer.MAX_VALUE;

  private static final int PROT_READ_WRITE = 3;
  private static final int MAP_PRIVATE_ANONYMOUS = 0x22;
  private static final int MADV_NOHUGEPAGE = 15;

  private final Semaphore residentBytes;
  private final Semaphore spilledBytes;
  private final Path spillDirectory;

  /** Not /tmp, which is often in memory. */
  OverflowMemory() {
    this(RESIDENT_BYTES_MAX, SPILLED_BYTES_MAX, Path.of("/var/tmp"));
  }

  OverflowMemory(int residentBytesMax, int spilledBytesMax, Path spillDirectory) {
    this.residentBytes = new Semaphore(residentBytesMax);
    this.spilledBytes = new Semaphore(spilledBytesMax);
    this.spillDirectory = spillDirectory;
  }

  /**
   * A copy of a request.
   *
   * @param head at least its fields and names. Reading those from a file would map the data too.
   */
  record Copy(MemorySegment head, MemorySegment whole) {}

  /** Throws if there is no space for it. */
  Copy copy(MemorySegment request, Arena arena) throws IOException {
    int bytes = (int) request.byteSize();
    if (bytes <= SMALL_BYTES_MAX || reserve(residentBytes, bytes, arena)) {
      MemorySegment whole = sparse(Math.max(bytes, SMALL_BYTES_MAX), arena).copyFrom(request);
      return new Copy(whole, whole);
    }
    if (!reserve(spilledBytes, bytes, arena)) {
      throw new IOException("waiting writes have reached their limit in " + spillDirectory);
    }
    return new Copy(
        sparse(HEAD_BYTES, arena).copyFrom(request.asSlice(0, HEAD_BYTES)),
        spill(request.asByteBuffer(), arena));
  }

  @SuppressWarnings("restricted") // only to attach the release to the arena
  private static boolean reserve(Semaphore budget, int bytes, Arena arena) {
    if (!budget.tryAcquire(bytes)) {
      return false;
    }
    var _ = MemorySegment.NULL.reinterpret(arena, _ -> budget.release(bytes));
    return true;
  }

  private MemorySegment spill(ByteBuffer request, Arena arena) throws IOException {
    if (isOnDistfs(spillDirectory)) {
      throw new IOException(spillDirectory + " is not a local directory");
    }
    // DELETE_ON_CLOSE unlinks at once. Written before it is mapped, since a full disk would be a
    // SIGBUS.
    try (FileChannel file =
        FileChannel.open(
            Files.createTempFile(spillDirectory, "distfs-write-", ""),
            READ,
            WRITE,
            DELETE_ON_CLOSE)) {
      while (request.hasRemaining()) {
        int _ = file.write(request);
      }
      return file.map(FileChannel.MapMode.PRIVATE, 0, request.limit(), arena);
    }
  }

  private static boolean isOnDistfs(Path directory) {
    try {
      var _ = LocalMount.of(directory);
      return true;
    } catch (IOException _) {
      return false; // which is how it says so
    }
  }

  /** Zeroed memory of which only the touched pages are resident. An arena would touch them all. */
  @SuppressWarnings("restricted") // the mapping has this size
  static MemorySegment sparse(long bytes, Arena arena) throws IOException {
    long address = LibC.MMAP.tryCall(0, bytes, PROT_READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0);
    if (address < 0) {
      throw new IOException("mmap: " + LibC.errno(address).words());
    }
    // Adjacent mappings merge, and might get huge pages. A kernel without those refuses.
    long _ = LibC.MADVISE.tryCall(address, bytes, MADV_NOHUGEPAGE);
    return MemorySegment.ofAddress(address)
        .reinterpret(bytes, arena, _ -> LibC.MUNMAP.tryCall(address, bytes));
  }
}
