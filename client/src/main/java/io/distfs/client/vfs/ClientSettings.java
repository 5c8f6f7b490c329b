package io.distfs.client.vfs;

import io.distfs.client.access.AccessTimePolicy;
import io.distfs.client.machine.Machine;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.Supported;
import io.distfs.shared.cluster.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How a client shall work. Immutable.
 *
 * @param servers some or all of the cluster's servers; the others are learned from them
 * @param name who this is, for people: host and mount point
 * @param operationDeadline an operation ends by then, unless it has sent a change of names or
 *     attributes; longer than any failover
 * @param cacheTimeout how long attributes and names are believed
 * @param blockCacheBytes hard limit of the block cache, off the heap
 * @param writeBufferBytes hard limit of all write buffers, off the heap
 * @param readaheadBytesMax greatest readahead window of one open file
 * @param writebackAge written data is flushed after this time at the latest
 * @param accessTimes which reads move a time of access
 * @param localReads whether blocks of a server on this machine are read out of its files
 * @param serverUser whose servers on this machine are believed, by name or number, besides root's
 *     and one's own
 * @param machine what servers on other machines know this one by; null to stay on this one
 * @param writeBehind whether small changes return before the servers have them, where nobody else
 *     looks at what they touch
 * @param rescueDirectories where a mount saves acknowledged content that it cannot deliver, tried
 *     in order
 * @param soft whether a change of names or attributes that was sent fails at the deadline too,
 *     though it may still be applied
 * @param writeBehindUntilClose without {@code writeBehind}: whether an open for writing may still
 *     leave its creation or truncation of the file to the commit that its close waits for
 */
@Supported
public record ClientSettings(
    List<HostPort> servers,
    String name,
    Duration operationDeadline,
    Duration cacheTimeout,
    long blockCacheBytes,
    long writeBufferBytes,
    int readaheadBytesMax,
    Duration writebackAge,
    AccessTimePolicy accessTimes,
    boolean localReads,
    String serverUser,
    @Nullable Machine machine,
    boolean writeBehind,
    List<Path> rescueDirectories,
    boolean soft,
    boolean writeBehindUntilClose) {
  /** 30 s. */
  public static final Duration OPERATION_DEADLINE_DEFAULT = Duration.ofSeconds(30);

  /** As the operation deadline, has calls wait out any outage. */
  public static final Duration NO_DEADLINE = MetadataClient.NO_DEADLINE;

  /** 1 s. */
  public static final Duration CACHE_TIMEOUT_DEFAULT = Duration.ofSeconds(1);

  /** 128 MiB: the kernel caches pages too. */
  public static final long BLOCK_CACHE_BYTES_DEFAULT = 128L << 20;

  /** 128 MiB. */
  public static final long WRITE_BUFFER_BYTES_DEFAULT = 128L << 20;

  /** 8 MiB. */
  public static final int READAHEAD_BYTES_MAX_DEFAULT = 8 << 20;

  /** 5 s. */
  public static final Duration WRITEBACK_AGE_DEFAULT = Duration.ofSeconds(5);

  /** Who distfs-server.service runs as. */
  public static final String SERVER_USER_DEFAULT = "distfs";

  public ClientSettings {
    servers = List.copyOf(servers);
    rescueDirectories = List.copyOf(rescueDirectories);
  }

  /** Not soft. */
  public ClientSettings(
      List<HostPort> servers,
      String name,
      Duration operationDeadline,
      Duration cacheTimeout,
      long blockCacheBytes,
      long writeBufferBytes,
      int readaheadBytesMax,
      Duration writebackAge,
      AccessTimePolicy accessTimes,
      boolean localReads,
      String serverUser,
      @Nullable Machine machine,
      boolean writeBehind,
      List<Path> rescueDirectories) {
    this(
        servers,
        name,
        operationDeadline,
        cacheTimeout,
        blockCacheBytes,
        writeBufferBytes,
        readaheadBytesMax,
        writebackAge,
        accessTimes,
        localReads,
        serverUser,
        machine,
        writeBehind,
        rescueDirectories,
        false,
        false);
  }

  /** Without rescue directories. */
  public ClientSettings(
      List<HostPort> servers,
      String name,
      Duration operationDeadline,
      Duration cacheTimeout,
      long blockCacheBytes,
      long writeBufferBytes,
      int readaheadBytesMax,
      Duration writebackAge,
      AccessTimePolicy accessTimes,
      boolean localReads,
      String serverUser,
      @Nullable Machine machine,
      boolean writeBehind) {
    this(
        servers,
        name,
        operationDeadline,
        cacheTimeout,
        blockCacheBytes,
        writeBufferBytes,
        readaheadBytesMax,
        writebackAge,
        accessTimes,
        localReads,
        serverUser,
        machine,
        writeBehind,
        List.of());
  }

  /** For servers on this machine. */
  public ClientSettings(
      List<HostPort> servers,
      String name,
      Duration operationDeadline,
      Duration cacheTimeout,
      long blockCacheBytes,
      long writeBufferBytes,
      int readaheadBytesMax,
      Duration writebackAge,
      AccessTimePolicy accessTimes,
      boolean localReads,
      String serverUser) {
    this(
        servers,
        name,
        operationDeadline,
        cacheTimeout,
        blockCacheBytes,
        writeBufferBytes,
        readaheadBytesMax,
        writebackAge,
        accessTimes,
        localReads,
        serverUser,
        null,
        false);
  }

  /** Everything as usual. */
  public static ClientSettings defaults(List<HostPort> servers, String name) {
    return new ClientSettings(
        servers,
        name,
        OPERATION_DEADLINE_DEFAULT,
        CACHE_TIMEOUT_DEFAULT,
        BLOCK_CACHE_BYTES_DEFAULT,
        WRITE_BUFFER_BYTES_DEFAULT,
        READAHEAD_BYTES_MAX_DEFAULT,
        WRITEBACK_AGE_DEFAULT,
        AccessTimePolicy.DEFAULT,
        true,
        SERVER_USER_DEFAULT);
  }

  /**
   * Whether an open asks the servers what is new, as two clients promise each other. One that
   * believes what it knows for longer than that is alone, and need not.
   */
  boolean asksAtOpen() {
    return cacheTimeout.compareTo(CACHE_TIMEOUT_DEFAULT) <= 0;
  }

  /** The same with another idea of times of access. */
  public ClientSettings withAccessTimes(AccessTimePolicy policy) {
    return with(draft -> draft.accessTimes = policy);
  }

  /** The same, for servers on other machines too. */
  public ClientSettings withMachine(@Nullable Machine known) {
    return with(draft -> draft.machine = known);
  }

  /** The same, where small changes wait for the servers or do not. */
  public ClientSettings withWriteBehind(boolean behind) {
    return with(draft -> draft.writeBehind = behind);
  }

  /** The same with other rescue directories. */
  public ClientSettings withRescueDirectories(List<Path> directories) {
    return with(draft -> draft.rescueDirectories = directories);
  }

  /** The same, where changes that were sent time out or do not. */
  public ClientSettings withSoft(boolean timesOut) {
    return with(draft -> draft.soft = timesOut);
  }

  /** The same, where an open for writing leaves its commit to the close or does not. */
  public ClientSettings withWriteBehindUntilClose(boolean untilClose) {
    return with(draft -> draft.writeBehindUntilClose = untilClose);
  }

  private ClientSettings with(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return new ClientSettings(
        servers,
        name,
        operationDeadline,
        cacheTimeout,
        blockCacheBytes,
        writeBufferBytes,
        readaheadBytesMax,
        writebackAge,
        draft.accessTimes,
        localReads,
        serverUser,
        draft.machine,
        draft.writeBehind,
        draft.rescueDirectories,
        draft.soft,
        draft.writeBehindUntilClose);
  }

  /** A mutable copy of the components that have a {@code with} method. */
  private final class Draft {
    AccessTimePolicy accessTimes = accessTimes();
    @Nullable Machine machine = machine();
    boolean writeBehind = writeBehind();
    List<Path> rescueDirectories = rescueDirectories();
    boolean soft = soft();
    boolean writeBehindUntilClose = writeBehindUntilClose();
  }
}
