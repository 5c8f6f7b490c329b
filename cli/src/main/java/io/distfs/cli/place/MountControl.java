package io.distfs.cli.place;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.inspect.LoadSample;
import io.distfs.shared.inspect.MountCalls;
import io.distfs.shared.inspect.WriteMode;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.mount.LocalMount;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.wire.Empty;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Asks the daemon of a mount over its control socket. Every call blocks for a bounded time. */
public record MountControl(LocalMount mount) {
  /** The first scrape loads a library. */
  private static final Duration LIMIT = Duration.ofSeconds(15);

  /** For the mount that a path is on. */
  public static MountControl of(Path path) throws IOException {
    return new MountControl(LocalMount.of(path));
  }

  public MountCalls calls() {
    return ask(InspectRpcs.MOUNT_CALLS);
  }

  /** EOPNOTSUPP from a daemon of 0.4.0. */
  public WriteMode mode() {
    return ask(InspectRpcs.MOUNT_MODE);
  }

  /** In the Prometheus text format. */
  public String metrics() {
    return ask(InspectRpcs.METRICS);
  }

  public String threadDump() {
    return ask(InspectRpcs.THREADS);
  }

  /** Watches the mount for that long. */
  public LoadSample sample(Duration interval) {
    return ask(InspectRpcs.MOUNT_LOAD, interval, LIMIT.plus(interval));
  }

  private <R> R ask(Rpc<Empty, R> rpc) {
    return ask(rpc, Empty.MESSAGE, LIMIT);
  }

  private <Q, R> R ask(Rpc<Q, R> rpc, Q request, Duration limit) {
    Path socket = LocalMount.controlSocket(mount.device(), mount.owner());
    if (Accounts.own() != Accounts.ROOT && Accounts.own() != mount.owner()) {
      throw new FsException(
          Errno.EACCES, "only root and the user who mounted may ask the mount; use sudo");
    }
    if (!Files.exists(socket)) {
      throw new FsException(
          Errno.ENOENT,
          "the mount has no control socket "
              + socket
              + ": it runs in a container, or could not create it (see its log)");
    }
    return AdminCall.ask(socket, rpc, request, limit);
  }
}
