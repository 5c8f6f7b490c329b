package io.distfs.server.block.medium;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/** A block file whose I/O is watched. Thread-safe. */
record WatchedMedium(BlockFileMedium medium, IoWatch watch) implements BlockFileMedium {
  @Override
  public MemorySegment memory() {
    return medium.memory();
  }

  @Override
  public DataRange.Pending range(long offset, int bytes, boolean cached, ReadBatch batch) {
    DataRange.Pending read = medium.range(offset, bytes, cached, batch);
    return () -> watch.get(read::await);
  }

  @Override
  public void load(long offset, int bytes) throws IOException {
    watch.run(() -> medium.load(offset, bytes));
  }

  @Override
  public void write(long offset, ByteBuffer bytes) throws IOException {
    watch.run(() -> medium.write(offset, bytes));
  }

  @Override
  public void writeDirect(long offset, ByteBuffer bytes) throws IOException {
    watch.run(() -> medium.writeDirect(offset, bytes));
  }

  @Override
  public void readDirect(long offset, ByteBuffer into) throws IOException {
    watch.run(() -> medium.readDirect(offset, into));
  }

  @Override
  public void force() throws IOException {
    watch.run(medium::force);
  }

  @Override
  public String name() {
    return medium.name();
  }

  @Override
  public void close() {
    watch.run(medium::close);
  }
}
