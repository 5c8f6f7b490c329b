package io.distfs.client.nio;

import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import org.jspecify.annotations.Nullable;

/** The space at a path, as df shows it: that of its quota if it has one. Thread-safe; blocks. */
final class DistfsStore extends FileStore {
  private static final int BLOCK_BYTES = 4096;

  private final DistfsPath path;
  private final InodeId directory;

  DistfsStore(DistfsPath path, InodeId directory) {
    this.path = path;
    this.directory = directory;
  }

  @Override
  public String name() {
    return path.getFileSystem().toString();
  }

  @Override
  public String type() {
    return DistfsFileSystemProvider.SCHEME;
  }

  @Override
  public boolean isReadOnly() {
    return path.getFileSystem().isReadOnly();
  }

  @Override
  public long getTotalSpace() throws IOException {
    return statistics().totalBytes();
  }

  @Override
  public long getUsableSpace() throws IOException {
    return statistics().freeBytes();
  }

  @Override
  public long getUnallocatedSpace() throws IOException {
    return getUsableSpace();
  }

  @Override
  public long getBlockSize() {
    return BLOCK_BYTES;
  }

  @Override
  public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
    return path.getFileSystem().provider().getFileAttributeView(path, type) != null;
  }

  @Override
  public boolean supportsFileAttributeView(String name) {
    return NamedAttributes.VIEWS.contains(name);
  }

  @Override
  public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
    return null;
  }

  @Override
  public Object getAttribute(String attribute) throws IOException {
    return switch (attribute) {
      case "totalSpace" -> getTotalSpace();
      case "usableSpace", "unallocatedSpace" -> getUsableSpace();
      default ->
          throw new UnsupportedOperationException("a store has no attribute '" + attribute + "'");
    };
  }

  private FilesystemStatistics statistics() throws IOException {
    path.getFileSystem().requireOpen();
    try {
      return path.getFileSystem().tree().vfs().statistics(directory);
    } catch (FsException e) {
      throw Failures.of(e, path.toString(), null);
    }
  }

  /** Programs compare stores to learn whether a move can be atomic. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DistfsStore store
        && path.getFileSystem().equals(store.path.getFileSystem());
  }

  @Override
  public int hashCode() {
    return path.getFileSystem().hashCode();
  }

  @Override
  public String toString() {
    return name();
  }
}
