package io.distfs.server.block.medium;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/**
 * The storage of one block file: memory whose changes {@link #force} makes durable. Any unforced
 * change may be durable or not, page by page or torn within one, after a crash. Thread-safe;
 * whoever closes it knows that nobody uses the memory any more.
 */
public interface BlockFileMedium {
  /**
   * The file's bytes, for its tables; data is read by {@link #range}. Access may throw
   * InternalError when the device cannot read a page.
   */
  MemorySegment memory();

  /**
   * Adds a read of data to a batch, without blocking. It sees all earlier writes, forced or not.
   *
   * @param offset a multiple of 4096
   * @param cached reads through the page cache, which is otherwise bypassed where the system can
   */
  DataRange.Pending range(long offset, int bytes, boolean cached, ReadBatch batch);

  /**
   * Brings a range into memory, so that nothing that follows waits for the device or fails by it.
   *
   * @throws IOException when the device cannot read a page of it
   * @throws InternalError the same
   */
  void load(long offset, int bytes) throws IOException;

  /**
   * Puts all remaining bytes of a buffer at an offset, as storing them in {@link #memory} would,
   * but cheaper for many: a store into a mapped page that is clean or new stops at a fault, page by
   * page. And it can say why it fails.
   *
   * @throws io.distfs.shared.error.FsException ENOSPC when the device has no room for them, though
   *     it was allocated: a thin volume, or blocks shared with a copy of the file
   */
  void write(long offset, ByteBuffer bytes) throws IOException;

  /**
   * As {@link #write}, in whole pages and past the page cache where the system can. The offset is a
   * multiple of 4096; what the bytes leave of their last page may become zeros. In the aligned 2
   * MiB they lie in, no page may ever be changed otherwise: the kernel drops what it has cached of
   * a range that is written so, and calls it an I/O error to find it changed.
   *
   * @throws io.distfs.shared.error.FsException ENOSPC, as {@link #write}
   */
  void writeDirect(long offset, ByteBuffer bytes) throws IOException;

  /**
   * Fills a buffer from the device, bypassing the page cache where the system can. The buffer's
   * position does not move.
   *
   * @throws IOException when the device cannot read a page of it
   */
  void readDirect(long offset, ByteBuffer into) throws IOException;

  /** Makes durable every change made before the call; after a failure nothing is known. */
  void force() throws IOException;

  /** Name for messages. */
  String name();

  /** Releases the memory. Forces nothing. */
  void close();
}
