package io.distfs.server.command;

import io.distfs.rules.row.Limits;
import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.disk.DiskSetup;
import io.distfs.server.setup.OwnAddress;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfigKey;
import io.distfs.shared.config.ConfigSchema;
import io.distfs.shared.config.ConfigType;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.http.HttpKeys;
import io.distfs.shared.http.HttpSettings;
import io.distfs.shared.logging.Verbosity;
import io.distfs.shared.sizing.Hardware;
import io.distfs.shared.sizing.MemorySetting;
import io.distfs.shared.transport.OtherUsers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Every key of {@code server.yaml}. */
final class ServerKeys {
  private static final long MIB = 1L << 20;
  private static final long TIB = 1L << 40;
  private static final String AUTO = "auto";
  private static final String STDERR = "stderr";

  static final ConfigKey<Path> DATA =
      ConfigKey.required(
          "data",
          ConfigType.PATH,
          "Data directory for blocks, metadata and the server's identity.");

  static final ConfigKey<HostPort> LISTEN =
      ConfigKey.of(
          "listen",
          ConfigType.ADDRESS,
          "127.0.0.1:" + HostPort.DEFAULT_PORT,
          "Listen address; 'distfs-server init' sets 0.0.0.0:7400 to admit other machines,"
              + " which need a key.");

  static final ConfigKey<Optional<HostPort>> ADDRESS =
      ConfigKey.of(
          "address",
          ConfigType.orNone(AUTO, ConfigType.ADDRESS),
          AUTO,
          "Address or host name announced to other machines, for example behind NAT. auto is the address in 'listen', or for 0.0.0.0 this machine's address at each start.");

  static final ConfigKey<OtherUsers> OTHER_USERS =
      ConfigKey.of(
          "other-users",
          ConfigType.choice(OtherUsers.class),
          "refused",
          "Whether local users besides root and the server's user may connect (allowed or"
              + " refused); they get root access to all files.");

  static final ConfigKey<List<Path>> DISKS =
      ConfigKey.of(
          "disks",
          ConfigType.orWord("none", List.of(), ConfigType.directories(DiskStatus.DISKS_MAX)),
          "none",
          "Directories for blocks, one per disk, such as /mnt/d1, /mnt/d2; with none, blocks go to the data directory. Reloaded on SIGHUP.");

  static final ConfigKey<Long> CAPACITY =
      ConfigKey.of(
          "capacity",
          ConfigType.orWord(AUTO, 0L, ConfigType.bytes(64 * MIB, 1024 * TIB)),
          AUTO,
          "Maximum space for blocks on each disk; auto is the size of the underlying filesystem minus a"
              + " reserve for metadata.");

  static final ConfigKey<Long> BLOCK_FILE_SIZE =
      ConfigKey.of(
          "block-file-size",
          ConfigType.orWord(AUTO, 0L, ConfigType.bytes(16 * MIB, 64 * 1024 * MIB)),
          AUTO,
          "Size of each preallocated block file; auto is 1GiB, more above 8TiB, less on a"
              + " small disk.");

  static final ConfigKey<Long> METADATA_CACHE =
      ConfigKey.of(
          "metadata-cache",
          ConfigType.orWord(
              AUTO, Hardware.sizes().metadataCacheBytes(), ConfigType.bytes(8 * MIB, TIB)),
          AUTO,
          "Off-heap metadata read cache; auto is 64MiB plus a quarter of 'memory' above 1GiB.");

  static final ConfigKey<Long> METADATA_BUFFER =
      ConfigKey.of(
          "metadata-buffer",
          ConfigType.orWord(AUTO, StoreSettings.AUTO, ConfigType.bytes(8 * MIB, 16 * 1024 * MIB)),
          AUTO,
          "Off-heap metadata write buffer (memtables); auto is 128MiB, less on a disk below"
              + " 4GiB.");

  static final ConfigKey<Duration> SESSION_TIMEOUT =
      ConfigKey.of(
          "session-timeout",
          ConfigType.duration(Duration.ofSeconds(10), Duration.ofMinutes(10)),
          TimeSpan.text(ServerSettings.SESSION_DEFAULT),
          "How long other mounts wait for the locks and files of an unresponsive one; takes"
              + " effect once all servers have the same value.");

  static final ConfigKey<Duration> HEAL_AFTER =
      ConfigKey.of(
          "heal-after",
          ConfigType.duration(Duration.ofSeconds(10), Duration.ofDays(365)),
          TimeSpan.text(LiveSettings.DEFAULT.healAfter()),
          "How long a server may be unresponsive before its blocks are copied to others. The"
              + " leader's value counts. Reloaded on SIGHUP.");

  static final ConfigKey<Long> REBALANCE_RATE =
      ConfigKey.of(
          "rebalance-rate",
          ConfigType.orWord("unlimited", 0L, ConfigType.bytes(MIB, TIB)),
          "unlimited",
          "Bytes per second that a rebalance moves in the whole cluster; healing and drains are not limited. The leader's value counts. Reloaded on SIGHUP.");
  static final ConfigKey<Long> PACK_INLINE_ABOVE =
      ConfigKey.of(
          "pack-inline-above",
          ConfigType.bytes(MIB, Limits.INLINE_TOTAL_BYTES_MAX),
          ByteSize.text(LiveSettings.DEFAULT.packInlineAboveBytes()),
          "With more inline data than this in the metadata, small files are packed into blocks. The leader's value counts. Reloaded on SIGHUP.");
  static final ConfigKey<String> DOMAIN =
      ConfigKey.of(
          "domain",
          ConfigType.orWord(
              "none",
              "",
              new ConfigType<String>(
                  "a name of up to 64 letters, digits and . _ : / -",
                  text -> text.matches("[\\p{L}\\p{N}._:/-]{1,64}") ? text : null)),
          "none",
          "Failure domain, such as rack-a. The replicas of a block go to different domains where"
              + " possible; with none, the server is its own. Reloaded on SIGHUP.");

  static final ConfigKey<Duration> SCRUB_PERIOD =
      ConfigKey.of(
          "scrub-period",
          ConfigType.duration(Duration.ZERO, Duration.ofDays(365)),
          TimeSpan.text(LiveSettings.DEFAULT.scrubPeriod()),
          "Time in which the server reads and verifies every stored byte once; 0 scrubs only on command. Reloaded on SIGHUP.");

  static final ConfigKey<Optional<Path>> LOG_FILE =
      ConfigKey.of(
          "log-file",
          ConfigType.pathOr(STDERR),
          STDERR,
          "Log file, rotated by size, or stderr. Reloaded on SIGHUP.");

  static final ConfigKey<Verbosity> LOG_LEVEL =
      ConfigKey.of(
          "log-level",
          ConfigType.choice(Verbosity.class),
          "info",
          "Log level: error, warn, info or debug. Reloaded on SIGHUP.");

  static final ConfigKey<String> HTTP =
      HttpKeys.address(
          "auto",
          "Address for the dashboard, metrics and probes, or off; auto is 127.0.0.1 with the port of 'listen' plus 1000.");

  static final ConfigSchema SCHEMA =
      ConfigSchema.of(
          DATA,
          LISTEN,
          ADDRESS,
          OTHER_USERS,
          DISKS,
          CAPACITY,
          BLOCK_FILE_SIZE,
          MemorySetting.KEY,
          METADATA_CACHE,
          METADATA_BUFFER,
          SESSION_TIMEOUT,
          HEAL_AFTER,
          REBALANCE_RATE,
          PACK_INLINE_ABOVE,
          SCRUB_PERIOD,
          DOMAIN,
          HTTP,
          HttpKeys.TOKEN_FILE,
          HttpKeys.CERTIFICATE,
          HttpKeys.KEY,
          HttpKeys.PLAIN,
          LOG_FILE,
          LOG_LEVEL);

  private ServerKeys() {}

  /**
   * Reads a configuration file; all is as by default without one.
   *
   * @throws FsException EINVAL for whatever is wrong with it, a file that is missing too: until
   *     somebody mends it, no further start would do better
   */
  static Config load(@Nullable Path file) {
    try {
      Config config = SCHEMA.load(file, Map.of());
      requireDisksOutsideData(config);
      return config;
    } catch (FsException e) {
      throw new FsException(Errno.EINVAL, e.detail(), e);
    }
  }

  private static void requireDisksOutsideData(Config config) {
    Path data = config.get(DATA).toAbsolutePath().normalize();
    for (Path disk : config.get(DISKS)) {
      if (disk.startsWith(data) || data.startsWith(disk)) {
        throw new FsException(
            Errno.EINVAL,
            "%s: disk %s overlaps the data directory %s; choose a directory beside it"
                .formatted(config.source(DISKS), disk, data));
      }
    }
  }

  /** The disks of a configuration. */
  static DiskSetup disks(Config config) {
    return new DiskSetup(config.get(DATA).toAbsolutePath(), config.get(DISKS));
  }

  /** The settings a configuration stands for. */
  static ServerSettings settings(Config config) {
    return new ServerSettings(
        config.get(DATA).toAbsolutePath(),
        config.get(LISTEN),
        config.get(ADDRESS).orElse(config.get(LISTEN)),
        config.get(CAPACITY),
        config.get(BLOCK_FILE_SIZE),
        new StoreSettings(config.get(METADATA_CACHE), config.get(METADATA_BUFFER)),
        config.get(SESSION_TIMEOUT),
        config.get(OTHER_USERS),
        null,
        () -> live(config));
  }

  /** The part of a configuration that a running server takes over. */
  static LiveSettings live(Config config) {
    return new LiveSettings(
        config.get(HEAL_AFTER),
        config.get(DOMAIN),
        config.get(SCRUB_PERIOD),
        config.get(DISKS),
        config.get(REBALANCE_RATE),
        config.get(PACK_INLINE_ABOVE));
  }

  /** The settings with {@code address: auto} resolved, as the server would announce it now. */
  static ServerSettings announced(ServerSettings settings) {
    HostPort address =
        settings.address().equals(settings.listen())
            ? OwnAddress.detect(settings.data(), settings.listen())
            : settings.address();
    return settings.withAddress(OwnAddress.withoutZone(address));
  }

  /** Null if HTTP is off. */
  static @Nullable HttpSettings http(Config config) {
    return HttpKeys.settings(config, HTTP, config.get(LISTEN));
  }
}
