package io.distfs.client.backup;

import io.distfs.client.call.Waiting;
import io.distfs.client.tree.TreeAccess;
import io.distfs.client.tree.TreeClone;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.RetryPolicy;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The directory {@code TARGET.partial}, in which a restore builds its tree. An xattr that only root
 * can set says which restore may resume it, and a lock keeps out a second one. Immutable.
 */
record PartialRestore(
    TargetFiles target, InodeId directory, FileName name, InodeId top, boolean isResumed) {
  private static final ByteString MARK = ByteString.of("trusted.distfs.restore");

  /** The lock of a killed restore ends with its session. */
  private static final RetryPolicy LOCK_WAIT =
      new RetryPolicy(Set.of(Errno.EAGAIN), Duration.ofSeconds(1), Duration.ofMinutes(2));

  /** EEXIST if the target exists, or the partial directory is of something else. */
  static PartialRestore begin(
      TargetFiles target,
      InodeId directory,
      FileName name,
      String identity,
      BackupListener listener) {
    FileName partial = partialName(target, directory, name);
    if (target.find(directory, name) != null) {
      throw new FsException(Errno.EEXIST, "the target exists");
    }
    Attributes left = target.find(directory, partial);
    if (left == null) {
      InodeId top = create(target, directory, partial);
      lock(target, top, listener);
      target.disinherit(top);
      target.mutate(new Mutation.SetXattr(top, MARK, ByteString.of(identity), 0, Credentials.ROOT));
      return new PartialRestore(target, directory, name, top, false);
    }
    requireMark(target, left.inode(), identity, partial);
    lock(target, left.inode(), listener);
    requireMark(target, left.inode(), identity, partial); // the holder may have finished
    listener.notice("resuming the restore in " + partial);
    return new PartialRestore(target, directory, name, left.inode(), true);
  }

  private static InodeId create(TargetFiles target, InodeId directory, FileName partial) {
    try {
      return target.makeDirectory(directory, partial);
    } catch (FsException e) {
      throw new FsException(
          e.errno(), "cannot create " + partial + ": " + TreeAccess.reason(e.errno()), e);
    }
  }

  private static void requireMark(
      TargetFiles target, InodeId top, String identity, FileName partial) {
    Vfs vfs = target.client().vfs();
    if (!((Answer.Names) target.client().metadata().query(new Query.ListXattrs(top)))
            .names()
            .contains(MARK)
        || !vfs.getXattr(top, MARK).equals(ByteString.of(identity))) {
      throw new FsException(
          Errno.EEXIST,
          partial
              + " exists, and is no unfinished restore of this backup and path; unless another clone or restore is running, remove it");
    }
  }

  private static void lock(TargetFiles target, InodeId top, BackupListener listener) {
    var wish =
        new Mutation.SetLock(
            top,
            new FileLock(FileLock.Kind.FLOCK, FileLock.Mode.EXCLUSIVE, 0, Long.MAX_VALUE, 1, 0));
    Result _ =
        LOCK_WAIT.call(
            () -> {
              Outcome outcome =
                  TreeAccess.of(target.client().metadata()).send(List.of(wish)).getFirst();
              if (outcome.errno() != Errno.OK || outcome.result() instanceof Result.LockDenied) {
                throw new FsException(
                    Errno.EAGAIN,
                    "another restore into this target is running, or was killed within the session timeout");
              }
              return outcome.result();
            },
            (e, attempt) -> {
              if (attempt == 1) {
                listener.notice("waiting: " + e.detail());
              }
              return true;
            },
            Scheduler.current()::nanos,
            Waiting::pause);
  }

  private static FileName partialName(TargetFiles target, InodeId directory, FileName name) {
    return new TreeClone(TreeAccess.of(target.client().metadata()), directory, name).partialName();
  }

  FileName partialName() {
    return partialName(target, directory, name);
  }

  /** To be called before others may enter it: from then on, what it holds cannot be trusted. */
  void unmark() {
    target.mutate(new Mutation.RemoveXattr(top, MARK, Credentials.ROOT));
  }

  /** Gives the tree its name. */
  void publish() {
    rename(directory, partialName());
  }

  /** Gives that name to the only entry instead, if it is intact. */
  void publish(FileName file) {
    if (target.find(top, file) != null) {
      rename(top, file);
    }
    target.mutate(new Mutation.RemoveDirectory(directory, partialName(), Credentials.ROOT));
  }

  private void rename(InodeId from, FileName old) {
    target.mutate(
        new Mutation.Rename(
            from, old, directory, name, Mutation.Rename.NO_REPLACE, Credentials.ROOT));
  }
}
