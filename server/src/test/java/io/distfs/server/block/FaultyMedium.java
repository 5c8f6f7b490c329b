package io.distfs.server.block;

import io.distfs.server.block.medium.BlockFileMedium;
import io.distfs.server.block.medium.DataRange;
import io.distfs.server.block.medium.ReadBatch;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * A block file in memory whose unforced changes a crash keeps, drops or tears as the dice say, by
 * page of 4 KiB or by sector of 512 B. Confined to one thread.
 */
public final class FaultyMedium implements BlockFileMedium {
  private static final int PAGE_BYTES = 4096;
  private static final int SECTOR_BYTES = 512;

  private final String name;
  private volatile IntPredicate garbles = _ -> false;
  private final byte[] cache;
  private final byte[] durable;
  private int forcesUntilFailure = Integer.MAX_VALUE;
  private boolean full;
  private long bytesLoaded;
  private int cachedReads;
  private long badSector = -1;
  private Runnable forceBegins = () -> {};
  private Runnable loadBegins = () -> {};

  FaultyMedium(String name, byte[] durable) {
    this.name = name;
    this.durable = durable.clone();
    this.cache = durable.clone();
  }

  /** Lets that many more forces succeed; then the device is dead. */
  public void failAfter(int forces) {
    forcesUntilFailure = forces;
  }

  long bytesLoaded() {
    return bytesLoaded;
  }

  int cachedReads() {
    return cachedReads;
  }

  /** Cannot read one place any more; -1 for none. */
  void badSector(long offset) {
    badSector = offset;
  }

  /** Called by the thread of each force, before it. */
  public void onForce(Runnable action) {
    forceBegins = action;
  }

  /** Called by the thread of each read, before it. */
  void onLoad(Runnable action) {
    loadBegins = action;
  }

  /** Has no room for anything written, though it was allocated; or has again. */
  public void full(boolean now) {
    full = now;
  }

  /** What the kernel may do at any time: some dirty pages or sectors reach the disk. */
  void writeBackSome(RandomGenerator random) {
    for (int page = 0; page < cache.length; page += PAGE_BYTES) {
      int end = Math.min(cache.length, page + PAGE_BYTES);
      if (!Arrays.equals(cache, page, end, durable, page, end)) {
        writeBackSome(random, page, end);
      }
    }
  }

  private void writeBackSome(RandomGenerator random, int page, int end) {
    int fate = random.nextInt(3); // all, nothing, or torn
    for (int sector = page; sector < end; sector += SECTOR_BYTES) {
      if (fate == 0 || (fate == 2 && random.nextBoolean())) {
        System.arraycopy(cache, sector, durable, sector, SECTOR_BYTES);
      }
    }
  }

  /** The file as the next life finds it. */
  FaultyMedium crash(RandomGenerator random) {
    writeBackSome(random);
    return new FaultyMedium(name, durable);
  }

  @Override
  public MemorySegment memory() {
    return MemorySegment.ofArray(cache);
  }

  @Override
  public DataRange.Pending range(long offset, int bytes, boolean cached, ReadBatch batch) {
    cachedReads += cached ? 1 : 0;
    return () -> {
      load(offset, bytes);
      byte[] copy = memory().asSlice(offset, bytes).toArray(ValueLayout.JAVA_BYTE);
      return new DataRange(MemorySegment.ofArray(copy), () -> {});
    };
  }

  @Override
  public void load(long offset, int bytes) throws IOException {
    loadBegins.run();
    bytesLoaded += bytes;
    if (offset <= badSector && badSector < offset + bytes) {
      throw new IOException("the sector at " + badSector + " cannot be read");
    }
  }

  @Override
  public void write(long offset, ByteBuffer bytes) {
    if (full) {
      throw new FsException(Errno.ENOSPC, name + " is full");
    }
    int length = bytes.remaining();
    bytes.get(cache, Math.toIntExact(offset), length);
    if (garbles.test(length)) {
      cache[Math.toIntExact(offset)] ^= 1;
    }
  }

  /** Writes for whose length the condition holds silently store a wrong first byte. */
  public void garbleIf(IntPredicate condition) {
    garbles = condition;
  }

  @Override
  public void writeDirect(long offset, ByteBuffer bytes) {
    write(offset, bytes);
  }

  @Override
  public void readDirect(long offset, ByteBuffer into) throws IOException {
    load(offset, into.remaining());
    into.put(into.position(), durable, Math.toIntExact(offset), into.remaining());
  }

  /** Flips a bit on the device, which the page cache goes on hiding. */
  public void rot(long offset) {
    durable[Math.toIntExact(offset)] ^= 1;
  }

  @Override
  public void force() throws IOException {
    forceBegins.run();
    if (forcesUntilFailure <= 0) {
      throw new IOException("the device is dead");
    }
    forcesUntilFailure--;
    System.arraycopy(cache, 0, durable, 0, cache.length);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void close() {
    forcesUntilFailure = 0; // whatever comes later is a bug, and fails
  }
}
