package io.distfs.mount.pagecache;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.pagecache.KernelFiles.Create;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Completes open(2) while other mounts create and remove the same name. The kernel repeats its
 * lookup after ESTALE, but only once, and can lose the race again. Thread-safe.
 */
final class RacingOpens {
  /** Each lost round means that another mount has created and removed the file once more. */
  private static final int ROUNDS_MAX = 100;

  private static final int OWNER_READ = 0400;
  private static final int OWNER_WRITE = 0200;
  private static final int SET_IDS = 06000;
  private static final int STICKY = 01000;

  private final Vfs vfs;
  private final boolean unshared;
  private final boolean checksPermissions;

  RacingOpens(Vfs vfs, FuseSettings settings) {
    this.vfs = vfs;
    this.unshared = settings.unshared();
    this.checksPermissions = settings.options().contains("default_permissions");
  }

  /**
   * As {@link Vfs#open}. Under leases the kernel uses no stale entry, so a file without links was
   * removed during this very call. It is opened all the same, as on a local filesystem.
   */
  Vfs.OpenFile open(InodeId inode, int flags, Credentials caller) {
    try {
      return vfs.open(inode, flags, caller);
    } catch (FsException e) {
      if (e.errno() != Errno.ESTALE || unshared) {
        throw e;
      }
      return vfs.openNameless(inode, flags, caller);
    }
  }

  /**
   * As {@link Vfs#create}. The kernel checks no permissions on the result, so a file that another
   * mount created first is opened or denied here only if the mode bits settle that.
   *
   * @param onRefused receives any other such file, before ESTALE sends the kernel back to check it
   * @param isBoundByMode whether the caller certainly has no capability that overrides permissions
   */
  Vfs.OpenFile create(Create call, Consumer<Attributes> onRefused, BooleanSupplier isBoundByMode) {
    for (int round = 1; ; round++) {
      FsException lostRace;
      try {
        return vfs.create(call.parent(), call.name(), call.mode(), call.flags(), call.caller());
      } catch (FsException e) {
        if (e.errno() != Errno.ESTALE || round == ROUNDS_MAX) {
          throw e;
        }
        lostRace = e;
      }
      Attributes existing = unless(Errno.ENOENT, () -> vfs.lookup(call.parent(), call.name()));
      if (existing == null) {
        continue;
      }
      if (!isPermitted(existing, call)) {
        if (checksPermissions && isDenied(existing, call) && isBoundByMode.getAsBoolean()) {
          throw new FsException(
              Errno.EACCES, "uid " + call.caller().uid() + " may not open '" + call.name() + "'");
        }
        onRefused.accept(existing);
        throw lostRace;
      }
      Vfs.OpenFile file =
          unless(Errno.ESTALE, () -> vfs.open(existing.inode(), call.flags(), call.caller()));
      if (file != null) {
        return file;
      }
    }
  }

  /**
   * For the owner, neither ACLs nor groups nor fs.protected_regular matter. For anybody else they
   * do not if the file has no ACL, each class that the caller may be in has access, and the
   * directory is not sticky.
   */
  private boolean isPermitted(Attributes file, Create call) {
    int needed = neededOwnerBits(call);
    if (file.type() != FileType.REGULAR) {
      return false;
    }
    if (call.caller().isRoot()) {
      return true;
    }
    if (file.uid() == call.caller().uid()) {
      return (file.mode() & (needed | SET_IDS)) == needed;
    }
    int classes = (needed >> 3) | (call.caller().gid() == file.gid() ? 0 : needed >> 6);
    return file.bare()
        && (file.mode() & (classes | SET_IDS)) == classes
        && (vfs.getAttributes(call.parent()).mode() & STICKY) == 0;
  }

  /** Whatever the caller's groups and the ACL are: the group bits are the ACL's mask. */
  private static boolean isDenied(Attributes file, Create call) {
    int needed = neededOwnerBits(call);
    IntStream classes =
        file.uid() == call.caller().uid()
            ? IntStream.of(needed)
            : IntStream.of(needed >> 3, needed >> 6);
    return file.type() == FileType.REGULAR
        && classes.noneMatch(bits -> (file.mode() & bits) == bits);
  }

  private static int neededOwnerBits(Create call) {
    boolean writes =
        !OpenFlags.isReadOnly(call.flags()) || OpenFlags.has(call.flags(), OpenFlags.O_TRUNC);
    return (OpenFlags.isWriteOnly(call.flags()) ? 0 : OWNER_READ) | (writes ? OWNER_WRITE : 0);
  }

  private static <T> @Nullable T unless(Errno gone, Supplier<T> step) {
    try {
      return step.get();
    } catch (FsException e) {
      if (e.errno() != gone) {
        throw e;
      }
      return null;
    }
  }
}
