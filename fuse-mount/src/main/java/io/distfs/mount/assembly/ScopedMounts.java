package io.distfs.mount.assembly;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.machine.Machine;
import io.distfs.client.machine.ServersHere;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.AdapterKind;
import io.distfs.mount.config.MountKeys;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Scope;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What sets a mount with a scoped key apart. Stateless. */
public final class ScopedMounts {
  private static final Logger LOG = LoggerFactory.getLogger(ScopedMounts.class);

  private ScopedMounts() {}

  /** EACCES with the cause and the remedy, unless the mount would keep to its scope. */
  static void requirePossible(Scope scope, Vfs vfs, Config config) {
    if (config.get(MountKeys.SERVERS).stream().anyMatch(ServersHere::isHere)) {
      throw refusal(
          "cannot use a server on its own machine, where no key counts; mount on a client");
    }
    if (scope.mapping().isMapping() && config.get(MountKeys.ADAPTER) == AdapterKind.JNR) {
      throw refusal("maps users, which --adapter jnr cannot do; leave that option out");
    }
    if (isRemoved(scope, vfs)) {
      throw refusal(
          "its directory was removed; run 'distfs keys remove' on a server, and mount with a new token");
    }
  }

  /** Whether the servers confirm that a directory is the root of this machine's scope. */
  public static boolean isTreeOfKey(InodeId directory, Config config) {
    Path key = config.get(MountKeys.KEY).orElseGet(Machine::usualKey);
    try (AdminSession session =
        new AdminSession(config.get(MountKeys.SERVERS), "distfs-mount", key)) {
      return session.metadata().root().equals(directory);
    } catch (FsException e) {
      LOG.debug("the scope of {} is unknown", key, e);
      return false;
    }
  }

  private static boolean isRemoved(Scope scope, Vfs vfs) {
    try {
      return vfs.getAttributes(scope.root()).nlink() == 0;
    } catch (FsException e) {
      if (e.errno() != Errno.ESTALE) {
        throw e;
      }
      return true;
    }
  }

  private static FsException refusal(String cause) {
    return new FsException(Errno.EACCES, "this machine's key is scoped and " + cause);
  }
}
