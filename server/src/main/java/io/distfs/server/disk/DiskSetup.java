package io.distfs.server.disk;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.Predecessor;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prepares the directories of {@code disks} for the commands that set a server up. */
public record DiskSetup(Path data, List<Path> configured) {
  /** Lets the systemd service write to its disks. */
  public static final Path DROP_IN =
      Path.of("/etc/systemd/system/distfs-server.service.d/disks.conf");

  private DiskList list() {
    return new DiskList(new FolderLayout(data).disks());
  }

  /** The configured disks, and those that have left the configuration without being forgotten. */
  public List<Path> paths() {
    DiskList list = list();
    return Stream.concat(
            configured.stream(),
            list.paths().stream().filter(path -> path.isAbsolute() && list.expects(path)))
        .distinct()
        .toList();
  }

  /**
   * Creates the directories of new disks.
   *
   * @param owner the account to give them to; null to leave that
   * @throws FsException EINVAL if one holds other files, or cannot be created; ENXIO if its
   *     filesystem is not mounted
   */
  public void prepare(@Nullable UserPrincipal owner) {
    DiskList list = list();
    for (Path path : configured.stream().filter(each -> !list.expects(each)).toList()) {
      DiskDirectory directory = new DiskDirectory(path);
      try {
        Fstab.requireMounted(path);
        if (Files.notExists(path)) {
          Files.createDirectory(path);
        }
        if (directory.label() == null) {
          directory.requireEmpty();
          if (owner != null) {
            Files.setOwner(path, owner);
          }
        }
      } catch (IOException e) {
        throw new FsException(
            Errno.EINVAL,
            "cannot prepare disk " + path + ": " + Reasons.of(e) + "; is it mounted?",
            e);
      }
    }
  }

  /** The UUID of the server that the first labelled disk belongs to; null if none has a label. */
  public @Nullable UUID labelledOwner() {
    return unclaimed()
        .flatMap(path -> Stream.ofNullable(new DiskDirectory(path).label()))
        .map(DiskDirectory.Label::server)
        .findFirst()
        .orElse(null);
  }

  /**
   * For a server that has just joined: gives it the files on the disks of the server that it
   * replaces, since a reinstalled system may have other user IDs. Returns those disks.
   */
  public List<Path> inherit() {
    List<Path> inherited = unclaimed().filter(this::isInherited).toList();
    for (Path path : inherited) {
      try {
        new DiskDirectory(path).giveTo(Files.getOwner(data));
      } catch (IOException e) {
        throw new FsException(
            Errno.EACCES,
            "cannot give disk %s to the owner of %s: %s; use chown -R"
                .formatted(path, data, Reasons.of(e)),
            e);
      }
    }
    return inherited;
  }

  /** Leaves out the disks of a server that stays: one of those may have failed, or hang. */
  private Stream<Path> unclaimed() {
    DiskList list = list();
    return configured.stream().filter(path -> !list.expects(path) || DataFolder.isEnded(data));
  }

  private boolean isInherited(Path disk) {
    DiskDirectory.Label label = new DiskDirectory(disk).label();
    return label != null && Predecessor.is(new FolderLayout(data), label.server());
  }

  /**
   * For a server that has just joined: moves aside what a server left that it does not replace, and
   * returns where to.
   */
  public List<Path> setAsideFormer() {
    DiskList list = list();
    List<Path> moved = new ArrayList<>();
    for (Path path : configured) {
      DiskDirectory directory = new DiskDirectory(path);
      try {
        if (!list.exists() && directory.label() != null && !isInherited(path)) {
          moved.add(directory.setAside());
        }
      } catch (IOException e) {
        throw new FsException(
            Errno.EIO, "cannot move the old contents of " + path + " aside: " + Reasons.of(e), e);
      }
    }
    return moved;
  }

  /** A sentence for each configured disk that looks like a bare mount point. */
  public List<String> warnings() {
    return configured.stream()
        .filter(disk -> mountPoint(disk).isEmpty() && Files.exists(disk))
        .map(
            disk ->
                ("disk %s is on the filesystem of the data directory. If a disk should be mounted"
                        + " there, mount it before the server stores blocks")
                    .formatted(disk))
        .toList();
  }

  /**
   * The contents of {@link #DROP_IN}. It names mount points, because systemd would bind-mount a
   * subdirectory, and the host's umount does not reach a bind mount.
   */
  public String dropIn() {
    List<Path> disks = paths();
    return DropIn.text(
        disks,
        disks.stream()
            .map(disk -> mountPoint(disk).filter(top -> top.getNameCount() > 0).orElse(disk))
            .toList());
  }

  /** Where a disk's own filesystem is mounted; empty if it has none, or is not there now. */
  private Optional<Path> mountPoint(Path disk) {
    Path existing = data;
    while (Files.notExists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    DiskDirectory directory = new DiskDirectory(disk);
    try {
      return directory.sharesFilesystemWith(existing)
          ? Optional.empty()
          : Optional.of(directory.mountPoint());
    } catch (IOException _) {
      return Optional.empty(); // the server reports a missing disk, with the cause
    }
  }
}
