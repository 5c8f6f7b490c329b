package io.distfs.client.nio;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.FileLockInterruptionException;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A channel over a {@link Descriptor}. Thread-safe; blocks. */
final class DistfsChannel extends FileChannel {
  private static final Logger LOG = LoggerFactory.getLogger(DistfsChannel.class);
  private static final int TRANSFER_BYTES = 256 << 10;

  private final DistfsPath path;
  private final Options.Open how;
  private final Descriptor descriptor;
  private final ChannelLocks locks;
  private final boolean isInterruptible;

  /** Shared by the operations in flight, for which closing waits. */
  private final ReadWriteLock use = Scheduler.current().newReadWriteLock();

  private final ReentrantLock positionLock = Scheduler.current().newLock();

  @GuardedBy("positionLock")
  private long position;

  private DistfsChannel(
      DistfsPath path, Options.Open how, Descriptor descriptor, boolean isInterruptible) {
    this.path = path;
    this.how = how;
    this.descriptor = descriptor;
    this.isInterruptible = isInterruptible;
    locks = new ChannelLocks(this, descriptor, path.getFileSystem().locks());
  }

  /**
   * Opens a file.
   *
   * @param isInterruptible false for the channel of a stream, which an interrupt does not close
   */
  static DistfsChannel open(DistfsPath path, Options.Open how, int mode, boolean isInterruptible)
      throws IOException {
    Descriptor descriptor = Descriptor.open(path, how, mode);
    DistfsChannel channel =
        path.getFileSystem().track(new DistfsChannel(path, how, descriptor, isInterruptible));
    if (how.deletes() && !descriptor.isDirectory()) {
      try {
        path.getFileSystem().tree().delete(path); // now, so that a crash leaves nothing
      } catch (IOException e) {
        LOG.warn("{} was opened with DELETE_ON_CLOSE, but stays: {}", path, e.toString());
      }
    }
    return channel;
  }

  /** A lock is held only inside begin and end, since both may close the channel. */
  private <T extends @Nullable Object> T run(Supplier<T> operation) throws IOException {
    requireOpen();
    if (!isInterruptible) {
      return guarded(operation);
    }
    boolean isCompleted = false;
    try {
      begin();
      T result = guarded(operation);
      isCompleted = true;
      return result;
    } finally {
      end(isCompleted);
    }
  }

  private <T extends @Nullable Object> T guarded(Supplier<T> operation) throws IOException {
    use.readLock().lock();
    try {
      requireOpen();
      return operation.get();
    } catch (FsException e) {
      throw Failures.ofChannel(e, path);
    } finally {
      use.readLock().unlock();
    }
  }

  void uninterruptibly(Runnable operation) throws IOException {
    boolean _ =
        guarded(
            () -> {
              operation.run();
              return true;
            });
  }

  private long advance(LongUnaryOperator step) throws IOException {
    return run(() -> fromPosition(step));
  }

  /** Runs a step from the position, and moves that by the step's result. */
  private long fromPosition(LongUnaryOperator step) {
    positionLock.lock();
    try {
      long count = step.applyAsLong(position);
      position += count;
      return count;
    } finally {
      positionLock.unlock();
    }
  }

  /** Runs a clone from the other channel's position, while neither can be closed. */
  private long cloneWith(DistfsChannel other, LongUnaryOperator step) throws IOException {
    long _ = size(); // an interrupt takes effect only here
    boolean isFirst = locks.owner() < other.locks.owner();
    DistfsChannel outer = isFirst ? this : other;
    outer.use.readLock().lock();
    try {
      outer.requireOpen();
      return (isFirst ? other : this).guarded(() -> other.fromPosition(step));
    } finally {
      outer.use.readLock().unlock();
    }
  }

  InodeId inode() {
    return descriptor.inode();
  }

  @Override
  public int read(ByteBuffer destination) throws IOException {
    return (int) read(new ByteBuffer[] {destination}, 0, 1);
  }

  @Override
  public long read(ByteBuffer[] destinations, int offset, int length) throws IOException {
    List<ByteBuffer> buffers = part(destinations, offset, length);
    requireReadable();
    buffers.forEach(DistfsChannel::requireMutable);
    boolean hasRoom = buffers.stream().anyMatch(ByteBuffer::hasRemaining);
    long count = advance(from -> descriptor.read(from, buffers));
    return count == 0 && hasRoom ? -1 : count;
  }

  @Override
  public int read(ByteBuffer destination, long from) throws IOException {
    requireNotNegative(from);
    requireReadable();
    requireMutable(destination);
    int count = run(() -> (int) descriptor.read(from, List.of(destination)));
    return count == 0 && destination.hasRemaining() ? -1 : count;
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    return (int) write(new ByteBuffer[] {source}, 0, 1);
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    List<ByteBuffer> buffers = part(sources, offset, length);
    requireWritable();
    return advance(from -> descriptor.write(from, buffers));
  }

  @Override
  public int write(ByteBuffer source, long from) throws IOException {
    requireNotNegative(from);
    requireWritable();
    return run(() -> (int) descriptor.write(from, List.of(source)));
  }

  @Override
  public long position() throws IOException {
    return how.appends() ? size() : moveTo(at -> at);
  }

  @Override
  public FileChannel position(long to) throws IOException {
    requireOpen();
    requireNotNegative(to);
    long _ = moveTo(_ -> to);
    return this;
  }

  private long moveTo(LongUnaryOperator target) throws IOException {
    var reached = new AtomicLong();
    long _ =
        advance(
            from -> {
              reached.set(target.applyAsLong(from));
              return reached.get() - from;
            });
    return reached.get();
  }

  @Override
  public long size() throws IOException {
    return run(descriptor::size);
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    requireOpen();
    requireNotNegative(size);
    requireWritable();
    long _ =
        moveTo(
            at -> {
              if (size < descriptor.size()) {
                descriptor.truncate(size);
              }
              return Math.min(at, size);
            });
    return this;
  }

  @Override
  public void force(boolean metaData) throws IOException {
    boolean _ =
        run(
            () -> {
              descriptor.sync(!metaData);
              return true;
            });
  }

  @Override
  public long transferTo(long from, long count, WritableByteChannel target) throws IOException {
    requireReadable();
    requireNotNegative(Math.min(from, count));
    if (target instanceof DistfsChannel own) {
      own.requireWritable();
      if (descriptor.canCloneTo(own.descriptor)) {
        return cloneWith(own, at -> descriptor.cloneTo(from, count, own.descriptor, at));
      }
    }
    long wanted = Math.min(count, size() - from);
    ByteBuffer buffer = ByteBuffer.allocate(Math.clamp(wanted, 0, TRANSFER_BYTES));
    long total = 0;
    while (total < wanted
        && read(
                buffer.clear().limit((int) Math.min(wanted - total, buffer.capacity())),
                from + total)
            > 0) {
      total += target.write(buffer.flip());
      if (buffer.hasRemaining()) {
        break; // a channel that does not block
      }
    }
    return total;
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long to, long count) throws IOException {
    requireWritable();
    requireNotNegative(Math.min(to, count));
    if (source instanceof DistfsChannel own) {
      own.requireReadable();
      if (own.descriptor.canCloneTo(descriptor)) {
        return cloneWith(own, at -> own.descriptor.cloneTo(at, count, descriptor, to));
      }
    }
    ByteBuffer buffer = ByteBuffer.allocate(Math.clamp(count, 0, TRANSFER_BYTES));
    long total = 0;
    while (total < count
        && source.read(buffer.clear().limit((int) Math.min(count - total, buffer.capacity())))
            > 0) {
      total += write(buffer.flip(), to + total);
    }
    return total;
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long from, long size) {
    throw new UnsupportedOperationException("a file of DistFS can be mapped only on a mount");
  }

  @Override
  public FileLock lock(long from, long size, boolean isShared) throws IOException {
    requireLockable(isShared);
    try {
      return run(() -> Objects.requireNonNull(locks.acquire(from, size, isShared, true)));
    } catch (ClosedByInterruptException e) {
      var interruption = new FileLockInterruptionException();
      interruption.initCause(e);
      throw interruption;
    }
  }

  @Override
  public @Nullable FileLock tryLock(long from, long size, boolean isShared) throws IOException {
    requireLockable(isShared);
    return this.<@Nullable FileLock>guarded(() -> locks.acquire(from, size, isShared, false));
  }

  @Override
  protected void implCloseChannel() throws IOException {
    locks.endWaits();
    use.writeLock().lock();
    try {
      descriptor.close(locks.owner());
    } catch (FsException e) {
      // The JDK drops the exception if an interrupt has closed the channel.
      LOG.warn("closing {} has failed: {}", path, e.getMessage());
      throw Failures.ofChannel(e, path);
    } finally {
      locks.closed();
      path.getFileSystem().untrack(this);
      use.writeLock().unlock();
    }
  }

  private void requireOpen() throws ClosedChannelException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
  }

  private void requireReadable() throws ClosedChannelException {
    requireOpen();
    if (!how.reads()) {
      throw new NonReadableChannelException();
    }
  }

  private void requireWritable() throws ClosedChannelException {
    requireOpen();
    if (!how.writes()) {
      throw new NonWritableChannelException();
    }
  }

  private void requireLockable(boolean isShared) throws ClosedChannelException {
    if (isShared) {
      requireReadable();
    } else {
      requireWritable();
    }
  }

  private static void requireNotNegative(long value) {
    if (value < 0) {
      throw new IllegalArgumentException("a position or size is negative: " + value);
    }
  }

  private static void requireMutable(ByteBuffer destination) {
    if (destination.isReadOnly()) {
      throw new IllegalArgumentException("the buffer is read-only");
    }
  }

  private static List<ByteBuffer> part(ByteBuffer[] buffers, int offset, int length) {
    int from = Objects.checkFromIndexSize(offset, length, buffers.length);
    return Arrays.asList(buffers).subList(from, from + length);
  }
}
