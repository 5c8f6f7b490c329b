package io.distfs.mount.point;

import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.mount.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unmounts by the system's own tools: umount for root, fusermount for others, who have no other
 * way. Thread-safe.
 */
public final class Unmounter {
  private static final Logger LOG = LoggerFactory.getLogger(Unmounter.class);

  /** Longer than the default operation deadline. */
  private static final long TOOL_SECONDS_MAX = 40;

  private static final long SYNC_SECONDS_MAX = 20;
  private static final List<Path> FUSERMOUNT =
      List.of(Path.of("/usr/bin/fusermount3"), Path.of("/usr/bin/fusermount"));

  private final Path point;
  private final boolean root;

  private Unmounter(Path point, boolean root) {
    this.point = point;
    this.root = root;
  }

  /** For a mount point. */
  public static Unmounter of(Path point) {
    return new Unmounter(point, isRoot());
  }

  /** Whether this process is the superuser's. */
  public static boolean isRoot() {
    return Accounts.own() == Accounts.ROOT;
  }

  /**
   * Unmounts; where files are still open on it, only takes it out of sight once what is written
   * through mappings is saved, so that it ends with the last of them.
   *
   * @return whether it is really unmounted
   */
  public boolean unmount() {
    if (unmountIfIdle()) {
      return true;
    }
    LOG.warn("{} is in use; detaching it lazily", point);
    run(SYNC_SECONDS_MAX, List.of("sync", "-f", point.toString()));
    detach();
    return false;
  }

  /** Returns whether it is unmounted; a mount that is in use stays. */
  public boolean unmountIfIdle() {
    String device = device();
    // A tool that timed out may have unmounted; a second one would remove the mount underneath.
    return run(TOOL_SECONDS_MAX, command("-u")) || !Objects.equals(device, device());
  }

  /** Takes a mount out of sight, whoever uses it. */
  public void detach() {
    run(TOOL_SECONDS_MAX, command("-uz"));
  }

  /** The device mounted on top, as {@code major:minor}; null if there is none or it is unknown. */
  public @Nullable String device() {
    try {
      return MountTable.deviceOn(point).orElse(null);
    } catch (IOException e) {
      LOG.warn("the mount table cannot be read", e);
      return null;
    }
  }

  /**
   * With -i, because umount.fuse.distfs would wait for this very process to exit. With -c, because
   * umount would otherwise stat the mount, which blocks in an outage.
   */
  private List<String> command(String fusermountFlags) {
    if (root) {
      return fusermountFlags.contains("z")
          ? List.of("umount", "-i", "-c", "-l", point.toString())
          : List.of("umount", "-i", "-c", point.toString());
    }
    Path tool = FUSERMOUNT.stream().filter(Files::exists).findFirst().orElse(FUSERMOUNT.getLast());
    return List.of(tool.toString(), fusermountFlags, point.toString());
  }

  private static boolean run(long secondsMax, List<String> command) {
    try {
      OptionalInt status = ChildProcess.start(command).await(Duration.ofSeconds(secondsMax));
      if (status.isEmpty()) {
        LOG.warn("{} did not end within {} s", command, secondsMax);
        return false;
      }
      if (status.getAsInt() != 0) {
        LOG.info("{} exited with status {}", command, status.getAsInt());
      }
      return status.getAsInt() == 0;
    } catch (FsException e) {
      LOG.warn("{} cannot be run", command, e);
      return false;
    }
  }
}
