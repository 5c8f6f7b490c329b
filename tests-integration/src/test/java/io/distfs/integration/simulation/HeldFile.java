package io.distfs.integration.simulation;

import io.distfs.client.vfs.Vfs;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A file that a program keeps open on a {@link LastingMount}. */
final class HeldFile {
  private static final int[] WRITE_BYTES = {10, 10, 3000, 100_000};
  private static final FileLock LOCK =
      new FileLock(FileLock.Kind.FLOCK, FileLock.Mode.EXCLUSIVE, 0, Long.MAX_VALUE, 1, 1);

  /** Enough to get the locks delegated. */
  private static final int LOCK_ROUNDS = 4;

  private final LastingMount mount;
  private final SimulatedKernel observer;
  private final InodeId directory;
  private final FileName name;
  private final long handle;
  private final InodeId inode;
  private final ByteArrayOutputStream acknowledged = new ByteArrayOutputStream();
  private int durableBytes;
  private boolean isUnlinked;
  private boolean isLocked;
  private boolean hasFailed;

  HeldFile(LastingMount mount, SimulatedKernel observer, InodeId directory, FileName name) {
    this.mount = mount;
    this.observer = observer;
    this.directory = directory;
    this.name = name;
    handle = mount.create(directory, name);
    inode = mount.repeated(daemon -> daemon.file(handle).inode());
  }

  void write(Step step) {
    byte[] bytes = new byte[WRITE_BYTES[step.target() % WRITE_BYTES.length]];
    step.random().nextBytes(bytes);
    mount.write(handle, step.detail() % 2 == 0 ? Vfs.AT_END : acknowledged.size(), bytes);
    acknowledged.writeBytes(bytes);
  }

  /** An fsync without an error vouches for every byte, and for the lock. */
  void sync() {
    boolean wasTaken = isLocked && !isUnlinked && observerGetsLock();
    mount.sync(daemon -> daemon.vfs().sync(daemon.file(handle), false));
    durableBytes = acknowledged.size();
    byte[] found =
        mount.repeated(daemon -> daemon.kernel().read(daemon.file(handle), 0, durableBytes + 1));
    require(
        Arrays.equals(found, acknowledged.toByteArray()),
        "reads " + found.length + " other bytes after an fsync");
    if (wasTaken) {
      require(
          Cluster.await(this::failsWithItsSession, "the loss of a lock"),
          "has lost its lock without an error");
    }
  }

  /** Null until the mount has noticed the end of its session. */
  private @Nullable Boolean failsWithItsSession() {
    if (!mount.hasLostSession()) {
      return null;
    }
    try {
      var _ = mount.repeated(daemon -> daemon.kernel().read(daemon.file(handle), 0, 1));
      return false;
    } catch (FsException e) {
      return e.errno() == Errno.EIO;
    }
  }

  void unlink() {
    if (!isUnlinked) {
      isUnlinked = true;
      mount.once(daemon -> daemon.vfs().unlink(directory, name, Credentials.ROOT));
    }
  }

  void lock(Step step) {
    for (int round = step.detail() % 2 * LOCK_ROUNDS; round > 0; round--) {
      set(LOCK);
      set(LOCK.unlocked());
    }
    set(LOCK);
  }

  private void set(FileLock lock) {
    isLocked =
        mount.repeated(
            daemon -> {
              daemon.vfs().lock(daemon.file(handle), lock, false);
              return lock.equals(LOCK);
            });
  }

  private boolean observerGetsLock() {
    return observe(file -> observer.vfs.conflictingLock(file, LOCK) == null, true);
  }

  void close() {
    mount.flush(handle);
    mount.release(handle);
  }

  /** Its program has got an error, and gives up. */
  void fail() {
    hasFailed = true;
    mount.release(handle);
  }

  /** After its close, while the session lasts. */
  void awaitUnlocked() {
    Cluster.awaitTrue(this::observerGetsLock, "the locks of the closed " + name);
  }

  /**
   * After the unmount, which has to name a file that lost bytes after its close.
   *
   * @param mayLose whether only what was fsynced is owed
   */
  void check(List<String> unsaved, boolean mayLose) {
    if (isUnlinked) {
      return;
    }
    byte[] found = observe(file -> observer.read(file, 0, acknowledged.size() + 1), new byte[0]);
    int difference = Arrays.mismatch(found, acknowledged.toByteArray());
    boolean isTold =
        hasFailed
            || unsaved.stream()
                .anyMatch(
                    line -> line.startsWith("inode " + inode + ":") || !line.startsWith("inode "));
    require(
        difference < 0 || (isTold && difference >= (mayLose ? durableBytes : acknowledged.size())),
        "differs at byte " + difference);
  }

  private <T> T observe(Function<Vfs.OpenFile, T> look, T ifAbsent) {
    return Cluster.await(
        () -> {
          try {
            return observer.use(
                observer.vfs.open(inode, SimulatedKernel.READ_ONLY, Credentials.ROOT), look);
          } catch (FsException e) {
            if (e.errno() != Errno.ESTALE) {
              throw e;
            }
            return ifAbsent;
          }
        },
        "a look at " + name);
  }

  private void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new Violation(
          Invariant.DURABILITY,
          "%s (inode %s, %d bytes, %d fsynced) %s"
              .formatted(name, inode, acknowledged.size(), durableBytes, otherwise));
    }
  }
}
