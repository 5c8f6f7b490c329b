package io.distfs.server.block.medium;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/** Some of a block file's data, to be read until it is closed, once, by its only user. */
public final class DataRange implements AutoCloseable {
  private final MemorySegment memory;
  private final Runnable release;

  /** A read that has begun. Its thread awaits it exactly once. */
  @FunctionalInterface
  public interface Pending {
    /**
     * Blocks until the bytes are in memory.
     *
     * @throws IOException when the device cannot read a page of them
     */
    DataRange await() throws IOException;
  }

  /** A copy in memory, and what releases that. */
  public DataRange(MemorySegment memory, Runnable release) {
    this.memory = memory.asReadOnly();
    this.release = release;
  }

  /** The bytes, read-only. */
  public MemorySegment memory() {
    return memory;
  }

  @Override
  public void close() {
    release.run();
  }
}
