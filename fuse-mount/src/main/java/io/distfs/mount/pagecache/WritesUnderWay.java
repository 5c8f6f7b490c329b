package io.distfs.mount.pagecache;

import io.distfs.client.call.Waiting;
import io.distfs.shared.id.InodeId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The writes that are being carried out, at most one for each worker. Linux unlocks the pages it
 * has filled before it hears that they are written: where they are dropped meanwhile, for want of
 * memory or because somebody else changed the file, the next reader asks for them. It would be
 * given the bytes from before, and the kernel keep them as if they were newer than the write. So a
 * read waits for the writes it overlaps. Thread-safe.
 */
final class WritesUnderWay {

  private final Set<Write> writes = ConcurrentHashMap.newKeySet();

  /** One of them; ends when it is closed, its bytes being there for every reader. */
  public final class Write implements AutoCloseable {
    private final InodeId inode;
    private final long from;
    private final long to;
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    private Write(InodeId inode, long from, long to) {
      this.inode = inode;
      this.from = from;
      this.to = to;
    }

    private boolean overlaps(InodeId other, long otherFrom, long otherTo) {
      return inode.equals(other) && from < otherTo && otherFrom < to;
    }

    @Override
    public void close() {
      writes.remove(this);
      over.complete(null);
    }
  }

  /** A write begins, of so many bytes from an offset on. */
  public Write begin(InodeId inode, long offset, long length) {
    Write write = new Write(inode, offset, offset + length);
    writes.add(write);
    return write;
  }

  /**
   * Returns when none of the writes that have begun overlaps the range; each has its own deadline.
   */
  public void await(InodeId inode, long offset, long length) {
    for (Write write : writes) {
      if (write.overlaps(inode, offset, offset + length)) {
        Waiting.until(write.over);
      }
    }
  }
}
