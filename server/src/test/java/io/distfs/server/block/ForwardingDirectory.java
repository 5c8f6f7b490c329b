package io.distfs.server.block;

import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.server.block.medium.BlockFileMedium;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A directory that leaves everything to another one: for tests that change one thing of it. */
class ForwardingDirectory implements BlockFileDirectory {
  private final BlockFileDirectory directory;

  ForwardingDirectory(BlockFileDirectory directory) {
    this.directory = directory;
  }

  @Override
  public BlockFileMedium open(int number) {
    return directory.open(number);
  }

  @Override
  public List<Integer> numbers() {
    return directory.numbers();
  }

  @Override
  public BlockFileMedium create(int number, long bytes) {
    return directory.create(number, bytes);
  }

  @Override
  public void publish(int number) {
    directory.publish(number);
  }

  @Override
  public void discard(int number) {
    directory.discard(number);
  }

  @Override
  public void remove(int number) {
    directory.remove(number);
  }

  @Override
  public @Nullable Path path(int number) {
    return directory.path(number);
  }

  @Override
  public byte[] readList(int number, int bytesMax) {
    return directory.readList(number, bytesMax);
  }

  @Override
  public void writeList(int number, byte[] list) {
    directory.writeList(number, list);
  }

  @Override
  public void removeList(int number) {
    directory.removeList(number);
  }

  @Override
  public boolean isSealed(int number) {
    return directory.isSealed(number);
  }

  @Override
  public void seal(int number, String reason) {
    directory.seal(number, reason);
  }

  @Override
  public long usableBytes() {
    return directory.usableBytes();
  }

  @Override
  public void close() {
    directory.close();
  }
}
