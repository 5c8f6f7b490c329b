package io.distfs.mount.config;

import io.distfs.mount.option.MountOptions;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.Config;
import io.distfs.shared.http.HttpKeys;
import io.distfs.shared.http.HttpSettings;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that a mount shall be. Immutable.
 *
 * @param mountPoint the folder as it was named, absolute
 * @param config the keys of mount.yaml
 * @param options what stood after {@code -o}
 * @param source what the table of mounts shows as the device, or null for the servers
 * @param embedded the server to run in this process, or null to use servers elsewhere
 * @param pidFile where the process id is kept while mounted, or null
 * @param accessLog where every operation is logged, or null
 */
public record MountSettings(
    Path mountPoint,
    Config config,
    MountOptions options,
    @Nullable String source,
    @Nullable Embedded embedded,
    @Nullable Path pidFile,
    @Nullable Path accessLog,
    Origin origin) {
  /**
   * Where the settings come from.
   *
   * @param options the arguments of {@code -o}
   * @param isRecovered whether a dead daemon recorded them. Programs are then waiting on the mount,
   *     so a file that has become unusable must not fail the start.
   */
  public record Origin(List<String> options, boolean isRecovered) {}

  /**
   * A server within the mount's process.
   *
   * @param data its folder, formatted on first use
   * @param listen where it listens, on loopback
   */
  public record Embedded(Path data, HostPort listen) {}

  /** The servers that it connects to first. */
  public List<HostPort> servers() {
    return embedded == null ? config.get(MountKeys.SERVERS) : List.of(embedded.listen());
  }

  /** The HTTP settings of this or a reloaded configuration; null if HTTP is off. */
  public @Nullable HttpSettings http(Config values) {
    return HttpKeys.settings(values, MountKeys.HTTP, embedded == null ? null : embedded.listen());
  }

  /** The same with {@code -o ro}. */
  public MountSettings readOnly() {
    return new MountSettings(
        mountPoint, config, options.readOnly(), source, embedded, pidFile, accessLog, origin);
  }
}
