package io.distfs.mount.adapter;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;

/**
 * What the kernel is told of a name that could not be looked up. It asks for names it knows again,
 * and takes most errors for the end of the name: it then unmounts for good what somebody has
 * mounted there or below. With ENOMEM it leaves all as it is, and the caller fails. Thread-safe.
 */
public final class FailedLookups {
  /** What a lookup fails with where nobody has judged, and the kernel may know the name. */
  public static final Errno UNJUDGED = Errno.ENOMEM;

  private static final AnchoredNames ANCHORED = new AnchoredNames();

  private FailedLookups() {}

  /** Whether the name has an end, or never was: no failure on the way to who knows. */
  public static boolean isJudged(FsException failure) {
    return switch (failure.errno()) {
      case ENOENT, ENOTDIR, ESTALE, ENAMETOOLONG, EINVAL -> true;
      default -> false;
    };
  }

  /**
   * What to fail with where nothing is known of a name: another errno where it may lead to a mount.
   */
  public static FsException unjudged(Vfs vfs, InodeId parent, FileName name, FsException failure) {
    return vfs.mayHaveForgotten(parent, name) && ANCHORED.mayContain(name)
        ? new FsException(UNJUDGED, failure.getMessage() + "; what is mounted there stays", failure)
        : failure;
  }
}
