package io.distfs.mount.point;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.CachedStat;
import io.distfs.shared.mount.MountTable;
import io.distfs.shared.mount.MountTable.Mounted;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A folder to mount on. Immutable. */
public final class MountPoint {
  private static final Logger LOG = LoggerFactory.getLogger(MountPoint.class);

  private final Path path;

  private MountPoint(Path path) {
    this.path = path;
  }

  /**
   * The folder, fit to be mounted on; made if it is missing and the one above it is there. A mount
   * of ours whose process is gone is removed first.
   *
   * @param nonEmptyAllowed whether what lies in the folder may be hidden by the mount
   * @throws FsException ENOENT, ENOTDIR, ENOTEMPTY, EACCES or EBUSY, with what to do
   */
  public static MountPoint prepare(Path path, boolean nonEmptyAllowed) {
    try {
      Path named = path.toAbsolutePath().normalize();
      removeStale(named);
      refuseMounted(named); // before anything asks the mount, which may be slow to answer
      if (Files.notExists(named)) {
        Files.createDirectory(named);
      }
      Path real = path.toRealPath();
      removeStale(real);
      refuseMounted(real);
      if (!Files.isDirectory(real)) {
        throw new FsException(
            Errno.ENOTDIR, path + " is not a directory; choose another mount point");
      }
      if (!nonEmptyAllowed && !isEmpty(real)) {
        throw new FsException(
            Errno.ENOTEMPTY,
            path
                + " is not empty; empty it, choose another, or hide its contents with -o"
                + " nonempty");
      }
      return new MountPoint(real);
    } catch (NoSuchFileException e) {
      throw new FsException(Errno.ENOENT, path + " does not exist; create it: mkdir -p " + path, e);
    } catch (AccessDeniedException e) {
      throw new FsException(
          Errno.EACCES,
          path + " is not permitted; mount as root, or on a directory that you own",
          e);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, path + " cannot be used: " + reason(e), e);
    }
  }

  /** The path, absolute and without symlinks. */
  public Path path() {
    return path;
  }

  /**
   * Whether a mount of ours from that source is there, whole, for writing, and works.
   *
   * @param isTop whether another directory than the filesystem's root is all that the key reaches
   */
  public static boolean isServedFrom(Path point, String source, Predicate<InodeId> isTop) {
    try {
      return MountTable.read()
              .on(point)
              .filter(mounted -> mounted.isOurs() && mounted.source().equals(source))
              .filter(mounted -> mounted.options().contains("rw"))
              .isPresent()
          && DeadMount.answers(point)
          && Predicate.<InodeId>isEqual(InodeId.ROOT)
              .or(isTop)
              .test(new InodeId(CachedStat.inodeNumber(point).orElse(InodeId.ROOT.value())));
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "the mount table cannot be read: " + reason(e), e);
    }
  }

  /** Removes a mount of ours that has lost its process, if there is one. */
  public static void removeDead(Path point) {
    try {
      removeStale(point);
    } catch (IOException e) {
      LOG.warn("cannot determine whether {} is still mounted", point, e);
    }
  }

  private static void removeStale(Path point) throws IOException {
    Optional<Mounted> mounted = MountTable.read().on(point);
    if (mounted.isPresent() && mounted.get().isOurs() && DeadMount.isAt(point)) {
      LOG.warn("removing a dead mount from {}", point);
      Unmounter.of(point).detach();
    }
  }

  /**
   * A mount stacks on bind mounts, placeholders and other filesystems. It does not cover another
   * DistFS mount, so that repeating a command piles up no daemons, nor procfs, which it needs
   * itself.
   */
  private static void refuseMounted(Path point) throws IOException {
    Optional<Mounted> mounted =
        MountTable.read().on(point).filter(top -> top.isOurs() || top.type().equals("proc"));
    if (mounted.isPresent()) {
      throw new FsException(
          Errno.EBUSY,
          point
              + " is a mount point already, of "
              + mounted.get().source()
              + " ("
              + mounted.get().type()
              + "); unmount it first: umount "
              + point);
    }
  }

  private static boolean isEmpty(Path folder) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      return !entries.iterator().hasNext();
    }
  }

  private static String reason(IOException e) {
    return e instanceof FileSystemException failed && failed.getReason() != null
        ? failed.getReason()
        : String.valueOf(e.getMessage());
  }
}
