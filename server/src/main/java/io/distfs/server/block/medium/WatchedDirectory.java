package io.distfs.server.block.medium;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Block files on a disk that may hang, or be replaced while they are open. Thread-safe. */
public final class WatchedDirectory implements BlockFileDirectory {
  private final BlockFileDirectory directory;
  private final IoWatch watch;
  private volatile long lastUsableBytes;
  private volatile boolean fenced;

  /** Takes over the directory. */
  public WatchedDirectory(BlockFileDirectory directory, IoWatch watch) {
    this.directory = directory;
    this.watch = watch;
  }

  /** Ends all changes by path, which may lead to another disk from now on. */
  public void fence() {
    fenced = true;
  }

  private void requireUnfenced() {
    if (fenced) {
      throw new FsException(Errno.EIO, "the disk is no longer in use");
    }
  }

  @Override
  public List<Integer> numbers() {
    long _ = usableBytes();
    return watch.get(directory::numbers);
  }

  @Override
  public BlockFileMedium create(int number, long bytes) {
    requireUnfenced();
    long before = usableBytes();
    BlockFileMedium draft = watch.get(() -> directory.create(number, bytes));
    lastUsableBytes = before - bytes;
    return new WatchedMedium(draft, watch);
  }

  @Override
  public void publish(int number) {
    requireUnfenced();
    watch.run(() -> directory.publish(number));
  }

  @Override
  public void discard(int number) {
    if (!fenced) {
      watch.run(() -> directory.discard(number));
    }
  }

  @Override
  public void remove(int number) {
    requireUnfenced();
    watch.run(() -> directory.remove(number));
  }

  @Override
  public BlockFileMedium open(int number) {
    requireUnfenced();
    return new WatchedMedium(watch.get(() -> directory.open(number)), watch);
  }

  @Override
  public @Nullable Path path(int number) {
    return directory.path(number);
  }

  @Override
  public byte[] readList(int number, int bytesMax) {
    return watch.get(() -> directory.readList(number, bytesMax));
  }

  @Override
  public void writeList(int number, byte[] list) {
    // Not fenced, because a stop writes lists. The directory checks its own identity for this.
    watch.run(() -> directory.writeList(number, list));
  }

  @Override
  public void removeList(int number) {
    if (!fenced) {
      watch.run(() -> directory.removeList(number));
    }
  }

  @Override
  public boolean isSealed(int number) {
    return directory.isSealed(number);
  }

  @Override
  public void seal(int number, String reason) {
    if (!fenced) {
      watch.run(() -> directory.seal(number, reason));
    }
  }

  @Override
  public long usableBytes() {
    long usable = watch.get(directory::usableBytes);
    lastUsableBytes = usable;
    return usable;
  }

  @Override
  public long lastUsableBytes() {
    return lastUsableBytes;
  }

  @Override
  public void close() {
    watch.run(directory::close);
  }
}
