package io.distfs.mount.config;

import io.distfs.client.access.AccessTimePolicy;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.mount.adapter.AdapterKind;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.option.MountOptions;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfigKey;
import io.distfs.shared.config.ConfigSchema;
import io.distfs.shared.config.ConfigType;
import io.distfs.shared.http.HttpKeys;
import io.distfs.shared.logging.Verbosity;
import io.distfs.shared.sizing.MemorySetting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Every key of {@code mount.yaml}. */
public final class MountKeys {
  /** Kernel time-outs never exceed what two mounts promise each other. */
  private static final Duration KERNEL_TIMEOUT_MAX = Duration.ofSeconds(1);

  /** What all of the time-outs are on an unshared mount. */
  private static final Duration UNSHARED_TIMEOUT = Duration.ofHours(1);

  private static final long MIB = 1L << 20;

  /** The servers. */
  public static final ConfigKey<List<HostPort>> SERVERS =
      ConfigKey.of(
          "servers",
          ConfigType.ADDRESSES,
          "127.0.0.1:7400",
          "Some or all servers of the cluster; the others are discovered.");

  /** Whose servers. */
  public static final ConfigKey<String> SERVER_USER =
      ConfigKey.of(
          "server-user",
          ConfigType.TEXT,
          ClientSettings.SERVER_USER_DEFAULT,
          "Trust local servers that run as this user, in addition to root and the mounting"
              + " user.");

  /** This machine's key. */
  public static final ConfigKey<Optional<Path>> KEY =
      ConfigKey.of(
          "key",
          ConfigType.pathOr("auto"),
          "auto",
          "This machine's key file; auto is /etc/distfs/key.p12 for root, otherwise"
              + " ~/.config/distfs/key.p12.");

  /** The root of the mount. */
  public static final ConfigKey<String> SUBDIR =
      ConfigKey.of(
          "subdir",
          ConfigType.TEXT,
          "/",
          "The directory of the filesystem to show as the root of the mount; not a security boundary.");

  /** As the option of mount(8). */
  public static final ConfigKey<Boolean> SUID =
      ConfigKey.of(
          "suid",
          ConfigType.FLAG,
          "false",
          "Honour set-ID bits and file capabilities, which root on any client can set. Needs root.");

  /** As the option of mount(8). */
  public static final ConfigKey<Boolean> DEV =
      ConfigKey.of(
          "dev",
          ConfigType.FLAG,
          "false",
          "Allow opening device files, which root on any client can create. Needs root.");

  /** Which FUSE adapter. */
  public static final ConfigKey<AdapterKind> ADAPTER =
      ConfigKey.of(
          "adapter",
          ConfigType.choice(AdapterKind.class),
          "direct",
          "FUSE adapter: direct, or jnr, which needs libfuse 2 and supports fewer calls.");

  /** Who holds the mount between two daemons. */
  public static final ConfigKey<KeeperChoice> KEEPER =
      ConfigKey.of(
          "keeper",
          KeeperChoice.TYPE,
          "auto",
          "What keeps the mount for a new daemon if this one dies: auto, off, or the socket of a separate keeper.");

  /** Worker threads. */
  public static final ConfigKey<Integer> THREADS =
      ConfigKey.of(
          "threads",
          ConfigType.integer(1, FuseSettings.THREADS_MAX),
          "16",
          "FUSE worker threads; more help only when many calls wait for servers.");

  /** Kernel attribute cache. */
  public static final ConfigKey<Duration> ATTRIBUTE_TIMEOUT =
      ConfigKey.of(
          "attribute-timeout",
          ConfigType.duration(Duration.ZERO, KERNEL_TIMEOUT_MAX),
          "500ms",
          "How long the kernel caches attributes, unless another mount changes the file.");

  /** Kernel name cache. */
  public static final ConfigKey<Duration> ENTRY_TIMEOUT =
      ConfigKey.of(
          "entry-timeout",
          ConfigType.duration(Duration.ZERO, KERNEL_TIMEOUT_MAX),
          "500ms",
          "How long the kernel caches a directory entry; another mount's rename or unlink"
              + " may wait this long.");

  /** Leases decide how long the client caches. */
  public static final ConfigKey<Duration> CACHE_TIMEOUT =
      ConfigKey.of(
          "cache-timeout",
          ConfigType.duration(Duration.ZERO, KERNEL_TIMEOUT_MAX),
          "500ms",
          "Accepted and ignored: a mount caches metadata for as long as it holds a lease.");

  /** Whether this is the only mount. */
  public static final ConfigKey<Boolean> UNSHARED =
      ConfigKey.of(
          "unshared",
          ConfigType.FLAG,
          "false",
          "Assume that no other mount uses these files: cache for an hour, and keep locks"
              + " local.");

  /** For an ordinary user who runs the servers too. */
  public static final ConfigKey<Boolean> OWN_ROOT =
      ConfigKey.of(
          "own-root",
          ConfigType.FLAG,
          "false",
          "Give the root directory of a new, unused filesystem to the mounting user, as"
              + " --embedded does.");

  /** Deadline of an operation. */
  public static final ConfigKey<Duration> OPERATION_DEADLINE =
      ConfigKey.of(
          "operation-deadline",
          ConfigType.duration(Duration.ofSeconds(10), Duration.ofMinutes(10)),
          "30s",
          "How long a request waits for the servers before it fails, unless it is a change that was sent; must outlast a failover.");

  /** As the option of NFS. */
  public static final ConfigKey<Boolean> HARD =
      ConfigKey.of(
          "hard",
          ConfigType.FLAG,
          "false",
          "Wait for the servers however long they are away, instead of failing at the"
              + " operation-deadline.");

  /** Servers that are still starting. */
  public static final ConfigKey<Duration> WAIT =
      ConfigKey.of(
          "wait",
          ConfigType.duration(Duration.ZERO, Duration.ofHours(1)),
          "30s",
          "How long mounting waits for a server to respond.");

  /** Block cache. */
  public static final ConfigKey<Long> BLOCK_CACHE =
      ConfigKey.of(
          "block-cache",
          ConfigType.bytes(16 * MIB, 1024 * 1024 * MIB),
          ByteSize.text(ClientSettings.BLOCK_CACHE_BYTES_DEFAULT),
          "Off-heap memory for the read cache.");

  /** Write buffers. */
  public static final ConfigKey<Long> WRITE_BUFFER =
      ConfigKey.of(
          "write-buffer",
          ConfigType.bytes(16 * MIB, 64 * 1024 * MIB),
          ByteSize.text(ClientSettings.WRITE_BUFFER_BYTES_DEFAULT),
          "Off-heap memory for dirty data; writers block when it is full.");

  /** Readahead of the client. */
  public static final ConfigKey<Long> READAHEAD =
      ConfigKey.of(
          "readahead",
          ConfigType.bytes(0, 64 * MIB),
          ByteSize.text(ClientSettings.READAHEAD_BYTES_MAX_DEFAULT),
          "Maximum prefetch for a sequential reader; 8MiB grows as the link needs.");

  /** Servers on this machine. */
  public static final ConfigKey<Boolean> LOCAL_READS =
      ConfigKey.of(
          "local-reads",
          ConfigType.FLAG,
          "true",
          "Read a local server's block files directly instead of over TCP.");

  /** Age of buffered data. */
  public static final ConfigKey<Duration> WRITEBACK_AGE =
      ConfigKey.of(
          "writeback-age",
          ConfigType.duration(Duration.ofMillis(100), Duration.ofMinutes(1)),
          "1s",
          "Age at which dirty data is flushed; values above 1s count as 1s.");

  /** What is waited for. */
  public static final ConfigKey<Optional<Boolean>> WRITE_BEHIND =
      ConfigKey.of(
          "write-behind",
          ConfigType.orNone("auto", ConfigType.FLAG),
          "auto",
          "Let close, mkdir and other small changes return before they are committed; auto does"
              + " so where sync waits for them, and they outlive the daemon and the job.");

  /** Where undeliverable content is saved. */
  public static final ConfigKey<Optional<Path>> RESCUE_DIRECTORY =
      ConfigKey.of(
          "rescue-directory",
          ConfigType.pathOr("auto"),
          "auto",
          "Local directory for written data that cannot be delivered; auto is"
              + " /var/lib/distfs-rescue for root, otherwise ~/.local/state/distfs/rescue.");

  /** Times of access. */
  public static final ConfigKey<AccessTimePolicy.Mode> ACCESS_TIME =
      ConfigKey.of(
          MountOptions.ACCESS_TIME_KEY,
          ConfigType.choice(AccessTimePolicy.Mode.class),
          "relatime",
          "When reads update atime: relatime, noatime or strictatime, as in mount(8).");

  /** Log file. */
  public static final ConfigKey<Optional<Path>> LOG_FILE =
      ConfigKey.of(
          "log-file",
          ConfigType.pathOr("auto"),
          "auto",
          "Log of a background mount, rotated by size; auto is"
              + " /var/log/distfs/mount-NAME.log for root, otherwise under ~/.local/state/distfs.");

  /** How much is logged. */
  public static final ConfigKey<Verbosity> LOG_LEVEL =
      ConfigKey.of(
          "log-level",
          ConfigType.choice(Verbosity.class),
          "info",
          "Log level: error, warn, info or debug. Reloaded on SIGHUP.");

  /** From when on a call is logged. */
  public static final ConfigKey<Duration> SLOW_CALL =
      ConfigKey.of(
          "slow-call",
          ConfigType.duration(Duration.ofMillis(1), Duration.ofHours(1)),
          "1s",
          "Log calls that take this long, with what they waited for. Reloaded on SIGHUP.");

  /** Where metrics and probes are served. */
  public static final ConfigKey<String> HTTP =
      HttpKeys.address(
          "auto",
          "HOST:PORT for metrics and probes, or off; auto is off, except with --embedded: 127.0.0.1 and the port of --listen plus 1000.");

  /** Those that SIGHUP reloads. */
  public static final List<ConfigKey<?>> LIVE =
      List.of(LOG_LEVEL, SLOW_CALL, HttpKeys.TOKEN_FILE, HttpKeys.CERTIFICATE, HttpKeys.KEY);

  /** All of them. */
  public static final ConfigSchema SCHEMA =
      ConfigSchema.of(
          SERVERS,
          SERVER_USER,
          KEY,
          SUBDIR,
          SUID,
          DEV,
          ADAPTER,
          KEEPER,
          THREADS,
          ATTRIBUTE_TIMEOUT,
          ENTRY_TIMEOUT,
          CACHE_TIMEOUT,
          UNSHARED,
          OWN_ROOT,
          OPERATION_DEADLINE,
          HARD,
          WAIT,
          MemorySetting.KEY,
          BLOCK_CACHE,
          WRITE_BUFFER,
          READAHEAD,
          LOCAL_READS,
          WRITEBACK_AGE,
          WRITE_BEHIND,
          RESCUE_DIRECTORY,
          ACCESS_TIME,
          LOG_FILE,
          LOG_LEVEL,
          SLOW_CALL,
          HTTP,
          HttpKeys.TOKEN_FILE,
          HttpKeys.CERTIFICATE,
          HttpKeys.KEY,
          HttpKeys.PLAIN);

  private MountKeys() {}

  /** One of the three cache time-outs, as it counts for this mount. */
  public static Duration timeout(Config config, ConfigKey<Duration> key) {
    return config.get(UNSHARED) ? UNSHARED_TIMEOUT : config.get(key);
  }

  /** The names of all keys. */
  public static Set<String> names() {
    return SCHEMA.keys().stream().map(ConfigKey::name).collect(Collectors.toSet());
  }
}
