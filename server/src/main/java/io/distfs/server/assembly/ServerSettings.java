package io.distfs.server.assembly;

import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.sizing.Hardware;
import io.distfs.shared.transport.OtherUsers;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a server runs. Immutable.
 *
 * @param data its formatted folder
 * @param listen where it listens
 * @param address where other machines are told to reach it
 * @param capacityBytes greatest sum of the sizes of all block files; 0 for what the filesystem
 *     under the folder has, less a reserve
 * @param blockFileBytes size of a new block file, less on a small filesystem; 0 for what suits the
 *     capacity
 * @param store memory of the metadata store
 * @param session how long a silent client session is kept
 * @param otherUsers whether accounts other than root and the server's own may connect
 * @param peer where another server is, if all have moved; null else
 * @param live gives the current values of the settings that can be reloaded
 */
public record ServerSettings(
    Path data,
    HostPort listen,
    HostPort address,
    long capacityBytes,
    long blockFileBytes,
    StoreSettings store,
    Duration session,
    OtherUsers otherUsers,
    @Nullable HostPort peer,
    Supplier<LiveSettings> live) {
  private static final String LOOPBACK = "127.0.0.1";

  /** How long a silent session is kept unless told otherwise. */
  public static final Duration SESSION_DEFAULT = Duration.ofSeconds(20);

  /** Reached where it listens. */
  public ServerSettings(
      Path data,
      HostPort listen,
      long capacityBytes,
      long blockFileBytes,
      StoreSettings store,
      Duration session,
      OtherUsers otherUsers) {
    this(
        data,
        listen,
        listen,
        capacityBytes,
        blockFileBytes,
        store,
        session,
        otherUsers,
        null,
        () -> LiveSettings.DEFAULT);
  }

  /** The same, told where another server is. */
  public ServerSettings withPeer(@Nullable HostPort known) {
    return new ServerSettings(
        data,
        listen,
        address,
        capacityBytes,
        blockFileBytes,
        store,
        session,
        otherUsers,
        known,
        live);
  }

  /** The same, announced at another address. */
  public ServerSettings withAddress(HostPort announced) {
    return new ServerSettings(
        data,
        listen,
        announced,
        capacityBytes,
        blockFileBytes,
        store,
        session,
        otherUsers,
        peer,
        live);
  }

  /** The same with another source of the reloadable settings. */
  public ServerSettings withLive(Supplier<LiveSettings> source) {
    return new ServerSettings(
        data,
        listen,
        address,
        capacityBytes,
        blockFileBytes,
        store,
        session,
        otherUsers,
        peer,
        source);
  }

  /** All defaults. */
  public static ServerSettings of(Path data, HostPort listen) {
    var store = new StoreSettings(Hardware.sizes().metadataCacheBytes(), StoreSettings.AUTO);
    return new ServerSettings(data, listen, 0, 0, store, SESSION_DEFAULT, OtherUsers.REFUSED);
  }

  /**
   * Where it listens, as a number.
   *
   * @throws FsException EHOSTDOWN if nobody knows the host
   */
  InetAddress listenOn() {
    try {
      return InetAddress.getByName(listen.host());
    } catch (UnknownHostException e) {
      throw new FsException(Errno.EHOSTDOWN, "cannot listen on " + listen + ": unknown host", e);
    }
  }

  /** Where it is reached on its own machine, which needs no key there. */
  public HostPort here() {
    return listenOn().isLoopbackAddress() ? listen : new HostPort(LOOPBACK, listen.port());
  }
}
