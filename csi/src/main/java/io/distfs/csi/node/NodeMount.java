package io.distfs.csi.node;

import io.distfs.csi.proto.VolumeCapability;
import io.distfs.csi.proto.VolumeUsage;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.Capabilities;
import io.distfs.csi.rpc.InFlight;
import io.distfs.mount.point.DeadMount;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.mount.MountTable;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's DistFS mount and the bind mounts from it. The kernel's mount table is the only state.
 * Thread-safe.
 */
public final class NodeMount {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMount.class);
  private static final int MNT_DETACH = 2;
  private static final int UMOUNT_NOFOLLOW = 8;

  private final Path point;
  private final InFlight targets = new InFlight();
  private final BlockingCalls blocking = new BlockingCalls();

  /** Apart, so that waiting requests for statistics cannot crowd a flush out. */
  private final BlockingCalls flushes = new BlockingCalls();

  /** Nothing has to be mounted there yet. */
  public NodeMount(Path point) {
    this.point = canonical(point.toAbsolutePath().normalize());
  }

  /** Throws unless the mount is there and responds. */
  public boolean isReady() {
    var _ = requireMounted();
    return !blocking.get(() -> VolumeStatistics.of(point)).isEmpty();
  }

  void publish(String relative, Path given, long attributes) {
    Path target = target(given);
    // Held on the pool's thread, so that a call that has timed out cannot mount after an unpublish.
    blocking.run(
        () ->
            targets.run(
                target.toString(),
                () -> {
                  long all = attributes | Capabilities.attributes(requireMounted());
                  try (BindSource source = BindSource.open(point, relative)) {
                    if (!isPublished(source, target, all)) {
                      bind(source, target, all);
                      LOG.info("published {} at {}", relative, target);
                    }
                  } catch (IOException e) {
                    throw failure("cannot publish at " + target, e);
                  }
                }));
  }

  void warnOfIgnoredFlags(String relative, VolumeCapability capability) {
    List<String> ignored = Capabilities.ignoredFlags(capability, requireMounted());
    if (!ignored.isEmpty()) {
      LOG.warn(
          "the mount options {} of {} have no effect; set mount.config.access-time in the chart",
          ignored,
          relative);
    }
  }

  private static boolean isPublished(BindSource source, Path target, long attributes)
      throws IOException {
    MountTable.Mounted present = mounted(target).orElse(null);
    if (present == null) {
      return false;
    }
    if (present.isOurs() && DeadMount.isAt(target)) {
      unmount(target);
      return false;
    }
    if (!source.isMountedAt(target) || Capabilities.attributes(present) != attributes) {
      throw Calls.error(
          Status.ALREADY_EXISTS,
          "%s has another volume mounted, or this one with other options",
          target);
    }
    return true;
  }

  private static void bind(BindSource source, Path target, long attributes) throws IOException {
    boolean isNew = !Files.exists(target, LinkOption.NOFOLLOW_LINKS);
    if (!isNew && !Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
      throw Calls.error(Status.INVALID_ARGUMENT, "target_path %s is not a directory", target);
    }
    Files.createDirectories(target);
    try {
      source.bind(target, attributes);
    } catch (FsException e) {
      if (isNew) {
        Files.delete(target);
      }
      throw e;
    }
  }

  void unpublish(Path given) {
    Path target = target(given);
    targets.run(
        target.toString(),
        () -> {
          MountTable.Mounted present = mounted(target).orElse(null);
          if (present != null) {
            if (!present.isOurs()) {
              throw Calls.error(
                  Status.INVALID_ARGUMENT,
                  "%s is a mount of type %s, not a volume",
                  target,
                  present.type());
            }
            flush(target);
            unmount(target);
            LOG.info("unpublished {}", target);
          }
          try {
            if (Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
              Files.delete(target);
            }
          } catch (IOException e) {
            throw failure("cannot remove " + target, e);
          }
        });
  }

  /**
   * A drained node may be switched off next. A failure is no reason to keep the bind mount, as the
   * daemon goes on sending without it.
   */
  private void flush(Path target) {
    try {
      flushes.run(
          () -> {
            try {
              DurableFile.force(target);
            } catch (IOException e) {
              throw failure("fsync", e);
            }
          });
    } catch (FsException e) {
      LOG.warn("unpublishing {} without a flush: {}", target, e.detail());
    }
  }

  List<VolumeUsage> usage(Path path) {
    if (!path.isAbsolute()
        || mounted(canonical(path)).filter(MountTable.Mounted::isOurs).isEmpty()) {
      throw Calls.error(Status.NOT_FOUND, "no volume is published at %s", path);
    }
    return blocking.get(() -> VolumeStatistics.of(path));
  }

  /** Without this check, pods would write to the node's own disk. */
  private MountTable.Mounted requireMounted() {
    return mounted(point)
        .filter(MountTable.Mounted::isOurs)
        .orElseThrow(
            () ->
                new FsException(
                    Errno.EHOSTDOWN,
                    point + " is not a DistFS mount; see the log of this node's mount pod"));
  }

  private Path target(Path given) {
    if (!given.isAbsolute() || !given.normalize().equals(given)) {
      throw Calls.error(
          Status.INVALID_ARGUMENT, "target_path %s must be absolute, without '.' or '..'", given);
    }
    Path target = canonical(given);
    if (target.startsWith(point) || point.startsWith(target)) {
      throw Calls.error(
          Status.INVALID_ARGUMENT, "target_path %s overlaps the node's mount %s", given, point);
    }
    return target;
  }

  /** As the mount table shows it. The last name is not looked up, because that could block. */
  private static Path canonical(Path path) {
    Path parent = path.getParent();
    try {
      return parent == null || !Files.exists(parent)
          ? path
          : parent.toRealPath().resolve(path.getFileName());
    } catch (IOException e) {
      throw failure("cannot resolve " + path, e);
    }
  }

  /** Lazily, since a call of this plugin may still be blocked in it. */
  private static void unmount(Path target) {
    LibC.UMOUNT2.call(target, MNT_DETACH | UMOUNT_NOFOLLOW);
  }

  private static Optional<MountTable.Mounted> mounted(Path path) {
    try {
      return MountTable.read().on(path);
    } catch (IOException e) {
      throw failure("cannot read the mount table", e);
    }
  }

  private static FsException failure(String what, IOException cause) {
    return new FsException(Errno.EIO, what + ": " + Reasons.of(cause), cause);
  }
}
