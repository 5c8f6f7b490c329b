package io.distfs.csi.controller;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.call.Waiting;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.InFlight;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to the cluster and puts the controller together. Until that has worked, calls fail with
 * the cause. Thread-safe.
 */
public final class ControllerAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerAssembly.class);
  private static final Duration RETRY = Duration.ofSeconds(3);
  private static final Duration FIRST_ATTEMPT_WAIT = Duration.ofSeconds(10);
  private static final int ROOT_MODE = 0755;

  private final List<HostPort> servers;
  private final Path key;
  private final Path rootPath;
  private volatile CompletableFuture<Parts> latestAttempt = new CompletableFuture<>();

  record Parts(Volumes volumes, Snapshots snapshots) {}

  /** With the driver's root as a normalized path from the filesystem's. */
  public ControllerAssembly(List<HostPort> servers, Path key, Path rootPath) {
    this.servers = List.copyOf(servers);
    this.key = key;
    this.rootPath = rootPath;
  }

  /** Tries until it is connected, and returns the session, which the caller closes at its exit. */
  public AdminSession connect() {
    for (CompletableFuture<Parts> attempt = latestAttempt; ; attempt = new CompletableFuture<>()) {
      AdminSession session = null;
      try {
        session = openSession();
        attempt.complete(assemble(session));
        LOG.info("serving the volumes in {}", rootPath);
        return session;
      } catch (FsException e) {
        LOG.warn("cannot serve the volumes in {}: {}", rootPath, e.detail());
        attempt.completeExceptionally(e);
        if (session != null) {
          session.close();
        }
      } finally {
        latestAttempt = attempt;
      }
      Waiting.pause(RETRY);
    }
  }

  /** False during an outage, since the sidecars exit on any error. Throws for other faults. */
  public boolean isReady() {
    try {
      var _ = parts().volumes().root().usage();
      return true;
    } catch (FsException e) {
      if (!Calls.isOutage(e)) {
        throw e;
      }
      return false;
    }
  }

  /** As {@link #isReady}, but false for any fault. */
  public boolean isServing() {
    try {
      return isReady();
    } catch (FsException e) {
      LOG.warn("cannot serve the volumes in {}: {}", rootPath, e.detail());
      return false;
    }
  }

  Parts parts() {
    return Waiting.on(
        latestAttempt.copy(), FIRST_ATTEMPT_WAIT, "connecting to the servers " + servers);
  }

  private AdminSession openSession() {
    return AdminSession.forChanges(servers, "distfs-csi controller", key);
  }

  private Parts assemble(AdminSession session) {
    Directory root = makeRoot(new Directory(session.metadata(), InodeId.ROOT));
    SnapshotClient client = new SnapshotClient(session);
    InFlight inFlight = new InFlight();
    Reaper reaper = new Reaper(root, client, inFlight);
    Snapshots snapshots = new Snapshots(root, client, reaper);
    Volumes volumes =
        new Volumes(root, inFlight, new Provisioner(root, snapshots, this::openSession), reaper);
    volumes.resume();
    return new Parts(volumes, snapshots);
  }

  private Directory makeRoot(Directory top) {
    Directory directory = top;
    for (Path name : rootPath) {
      Attributes entry = directory.entry(name.toString());
      if (entry != null && entry.type() != FileType.DIRECTORY) {
        throw new FsException(
            Errno.ENOTDIR, "--root %s: '%s' is not a directory".formatted(rootPath, name));
      }
      directory =
          entry == null ? directory.make(name.toString(), ROOT_MODE) : directory.at(entry.inode());
    }
    // Pods cannot reach the trash, and files in it would escape their volume's quota.
    if (!directory.settings().containsKey(Setting.TRASH)) {
      directory.set(Map.of(Setting.TRASH, Setting.OFF));
    }
    return directory;
  }
}
