package io.distfs.server.command;

import io.distfs.server.ServerSettings;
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
import io.distfs.shared.logging.Verbosity;
import io.distfs.shared.transport.OtherUsers;
import java.nio.file.Path;
import java.time.Duration;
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
          "The folder with everything this server keeps: blocks, metadata, its identity.");

  static final ConfigKey<HostPort> LISTEN =
      ConfigKey.of(
          "listen",
          ConfigType.ADDRESS,
          "127.0.0.1:" + HostPort.DEFAULT_PORT,
          "Where this server listens; at 0.0.0.0:7400 other machines reach it, which then need a"
              + " key: see 'distfs-server init'.");

  static final ConfigKey<Optional<HostPort>> ADDRESS =
      ConfigKey.of(
          "address",
          ConfigType.orNone(AUTO, ConfigType.ADDRESS),
          AUTO,
          "Where the others are told to reach this server, if not as `listen` says: behind NAT, in"
              + " containers; it may be a name.");

  static final ConfigKey<OtherUsers> OTHER_USERS =
      ConfigKey.of(
          "other-users",
          ConfigType.choice(OtherUsers.class),
          "refused",
          "Whether other users of this machine than root and the server's own may connect; whoever"
              + " may can act as root on every file.");

  static final ConfigKey<Long> CAPACITY =
      ConfigKey.of(
          "capacity",
          ConfigType.orWord(AUTO, 0L, ConfigType.bytes(64 * MIB, 1024 * TIB)),
          AUTO,
          "How much space blocks may take; auto is the filesystem's size less a reserve for"
              + " metadata.");

  static final ConfigKey<Long> BLOCK_FILE_SIZE =
      ConfigKey.of(
          "block-file-size",
          ConfigType.orWord(AUTO, 0L, ConfigType.bytes(16 * MIB, 64 * 1024 * MIB)),
          AUTO,
          "Size of each file that holds blocks, allocated as a whole; auto is 1GiB, more above"
              + " 8TiB, less on a small disk.");

  static final ConfigKey<Long> METADATA_CACHE =
      ConfigKey.of(
          "metadata-cache",
          ConfigType.bytes(8 * MIB, TIB),
          ByteSize.text(StoreSettings.DEFAULT.cacheBytes()),
          "Memory outside the Java heap for metadata read from disk; more helps many small files.");

  static final ConfigKey<Long> METADATA_BUFFER =
      ConfigKey.of(
          "metadata-buffer",
          ConfigType.orWord(AUTO, StoreSettings.AUTO, ConfigType.bytes(8 * MIB, 16 * 1024 * MIB)),
          AUTO,
          "Memory outside the Java heap for changed metadata before it is sorted to disk; auto is"
              + " 128MiB, less on a disk below 4GiB.");

  static final ConfigKey<Duration> SESSION_TIMEOUT =
      ConfigKey.of(
          "session-timeout",
          ConfigType.duration(Duration.ofSeconds(10), Duration.ofMinutes(10)),
          TimeSpan.text(ServerSettings.SESSION_DEFAULT),
          "How long a mount that is not heard of keeps its locks and unlinked open files; a new"
              + " time counts when all servers' files have it.");

  static final ConfigKey<Optional<Path>> LOG_FILE =
      ConfigKey.of(
          "log-file",
          ConfigType.pathOr(STDERR),
          STDERR,
          "Where the log goes: a file, rotated by size, or stderr for whoever started the server.");

  static final ConfigKey<Verbosity> LOG_LEVEL =
      ConfigKey.of(
          "log-level",
          ConfigType.choice(Verbosity.class),
          "info",
          "How much is logged: error, warn, info or debug; read again at SIGHUP, as log-file is.");

  static final ConfigSchema SCHEMA =
      ConfigSchema.of(
          DATA,
          LISTEN,
          ADDRESS,
          OTHER_USERS,
          CAPACITY,
          BLOCK_FILE_SIZE,
          METADATA_CACHE,
          METADATA_BUFFER,
          SESSION_TIMEOUT,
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
      return SCHEMA.load(file, Map.of());
    } catch (FsException e) {
      throw new FsException(Errno.EINVAL, e.detail(), e);
    }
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
        null);
  }

  /** The settings with {@code address: auto} resolved, as the server would announce it now. */
  static ServerSettings announced(ServerSettings settings) {
    HostPort address =
        settings.address().equals(settings.listen())
            ? OwnAddress.detect(settings.data(), settings.listen())
            : settings.address();
    return settings.withAddress(OwnAddress.withoutZone(address));
  }
}
