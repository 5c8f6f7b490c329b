package io.distfs.client.nio;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** An open directory, read in batches. Thread-safe; blocks. */
final class Listing implements DirectoryStream<Path> {
  private static final int BATCH_ENTRIES = 1024;

  private final DistfsPath path;
  private final Filter<? super Path> filter;
  private final Vfs vfs;
  private final Vfs.OpenDirectory directory;
  private final AtomicBoolean isIterated = new AtomicBoolean();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private Listing(DistfsPath path, Filter<? super Path> filter, Vfs.OpenDirectory directory) {
    this.path = path;
    this.filter = filter;
    this.vfs = path.getFileSystem().tree().vfs();
    this.directory = directory;
  }

  static Listing open(DistfsPath path, Filter<? super Path> filter) throws IOException {
    Objects.requireNonNull(filter);
    Tree tree = path.getFileSystem().tree();
    try {
      return path.getFileSystem()
          .track(
              new Listing(
                  path,
                  filter,
                  tree.at(path, true, entry -> tree.openDirectory(entry.existing()))));
    } catch (FileSystemException e) {
      if (Failures.has(e, Errno.ENOTDIR)) {
        throw Failures.causedBy(e, new NotDirectoryException(path.toString()));
      }
      throw e;
    }
  }

  @Override
  public Iterator<Path> iterator() {
    if (isClosed.get() || isIterated.getAndSet(true)) {
      throw new IllegalStateException("the stream is closed, or has an iterator already");
    }
    return new Entries();
  }

  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      vfs.releaseDirectory(directory);
      path.getFileSystem().untrack(this);
    }
  }

  /** For one thread at a time. */
  private final class Entries implements Iterator<Path> {
    private final Deque<byte[]> batch = new ArrayDeque<>();
    private long cookie;
    private boolean isAtEnd;
    private @Nullable Path next;

    @Override
    public boolean hasNext() {
      try {
        while (next == null && !isClosed.get() && (!batch.isEmpty() || fetch())) {
          byte[] name = batch.removeFirst();
          Path entry = path.resolve(DistfsPath.of(path.getFileSystem(), name));
          next = !FileName.isDots(name) && filter.accept(entry) ? entry : null;
        }
      } catch (IOException e) {
        throw new DirectoryIteratorException(e);
      }
      return next != null;
    }

    @Override
    public Path next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Path entry = Objects.requireNonNull(next);
      next = null;
      return entry;
    }

    private boolean fetch() throws IOException {
      if (!isAtEnd) {
        try {
          vfs.readDirectory(directory, cookie, (name, after, _) -> take(name, after));
        } catch (FsException e) {
          throw Failures.of(e, path.toString(), null);
        }
        isAtEnd = batch.size() < BATCH_ENTRIES;
      }
      return !batch.isEmpty();
    }

    private boolean take(byte[] name, long after) {
      if (batch.size() == BATCH_ENTRIES) {
        return false;
      }
      batch.addLast(name);
      cookie = after;
      return true;
    }
  }
}
