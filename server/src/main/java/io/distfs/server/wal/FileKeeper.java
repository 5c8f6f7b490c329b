package io.distfs.server.wal;

import io.distfs.server.wal.WalFolder.Made;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the file ready that is written next, and removes those that nobody needs: both take longer
 * than a commit may wait. One thread uses it, another does the work.
 */
final class FileKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FileKeeper.class);

  private final WalFolder folder;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          task -> Thread.ofPlatform().daemon().name("raft-log-files").unstarted(task));

  /** Files that are to go. Confined to the thread. */
  private final Deque<WalFile> removed = new ArrayDeque<>();

  private long number;
  private CompletableFuture<Made> next;

  /**
   * @param number of the next file, greater than all there are
   */
  FileKeeper(WalFolder folder, long number) {
    this.folder = folder;
    this.number = number;
    this.next = make();
  }

  private CompletableFuture<Made> make() {
    long wanted = number;
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return folder.make(wanted);
          } catch (IOException e) {
            throw Futures.unchecked(e);
          }
        },
        thread);
  }

  /**
   * The next file, which is the caller's from then on.
   *
   * @throws FsException ENOSPC
   */
  Made take() throws IOException {
    if (next.isCompletedExceptionally()) {
      next = make(); // there may be room by now
    }
    if (Futures.awaitFailure(next) instanceof IOException failed) {
      throw failed;
    }
    Made taken = Futures.join(next);
    number++;
    next = make();
    return taken;
  }

  /** Removes files some time later, from the first on: what is left is a whole log at any time. */
  void remove(List<WalFile> files) {
    thread.execute(
        () -> {
          removed.addAll(files);
          while (!removed.isEmpty()) {
            WalFile first = removed.getFirst();
            first.close();
            try {
              boolean _ = Files.deleteIfExists(first.path());
            } catch (IOException e) {
              LOG.warn("{} cannot be removed, will try again with the next", first.path(), e);
              return;
            }
            WalFile _ = removed.removeFirst();
          }
        });
  }

  /** Ends what is under way; the file that was ready goes. */
  @Override
  public void close() {
    thread.close();
    if (next.isDone() && !next.isCompletedExceptionally()) {
      Made unused = next.join();
      unused.file().close();
      try {
        boolean _ = Files.deleteIfExists(unused.path());
      } catch (IOException e) {
        LOG.warn("{} cannot be removed, the next start tries again", unused.path(), e);
      }
    }
  }
}
