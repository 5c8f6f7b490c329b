package io.distfs.client.vfs;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.file.OpenFiles;
import io.distfs.client.namespace.Resolver;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;

/**
 * Opens refused with ESTALE: the file had just lost its last name, or another client had just made
 * it. The kernel then looks the name up once more and opens what it finds, but only once: of a file
 * that is replaced all the time, that one may be gone too, and a program would get ESTALE for a
 * name that always was there. So what is looked up right after a refusal is held until it is
 * opened. Thread-safe.
 */
final class RefusedOpens {
  /** Within this time the kernel has looked again, also where a folder on the way is recalled. */
  private static final long RECENT_NANOS = 1_000_000_000;

  /** How often a name is looked up anew because what it led to is gone already. */
  private static final int LOOKUPS_MAX = 5;

  private final Resolver resolver;
  private final OpenFiles opens;
  private final ClientClock clock;
  private volatile long lastNanos;

  RefusedOpens(Resolver resolver, OpenFiles opens, ClientClock clock) {
    this.resolver = resolver;
    this.opens = opens;
    this.clock = clock;
    this.lastNanos = clock.nanos() - RECENT_NANOS;
  }

  /** An open of the inode was refused: its name is asked for again, and leads to what is there. */
  void add(InodeId inode) {
    resolver.cache().invalidate(inode);
    lastNanos = clock.nanos();
  }

  /** As {@link Resolver#lookup}; what it gives can be opened though it is replaced meanwhile. */
  Attributes lookup(InodeId parent, FileName name) {
    boolean isRecent = clock.nanos() - lastNanos < RECENT_NANOS;
    for (int i = 1; isRecent && i < LOOKUPS_MAX; i++) {
      long stamp = opens.stamp();
      Attributes found = resolver.lookup(parent, name);
      if (found.type() != FileType.REGULAR || hold(found.inode(), stamp)) {
        return found;
      }
    }
    return resolver.lookup(parent, name);
  }

  /** False if the file is gone. */
  private boolean hold(InodeId inode, long stamp) {
    try {
      opens.holdForAMoment(inode, stamp);
      return true;
    } catch (FsException e) {
      if (e.errno() != Errno.ESTALE) {
        throw e;
      }
      resolver.cache().invalidate(inode);
      return false;
    }
  }
}
