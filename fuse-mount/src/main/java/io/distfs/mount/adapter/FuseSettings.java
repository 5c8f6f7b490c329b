package io.distfs.mount.adapter;

import io.distfs.client.vfs.ClientSettings;
import io.distfs.shared.key.UserMapping;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * How to mount. Immutable.
 *
 * @param mountPoint absolute path of an existing folder
 * @param source what the table of mounts shows as the device
 * @param options what libfuse and the kernel are told, as after {@code -o}
 * @param threads how many requests are worked on at once, 1..{@link #THREADS_MAX}
 * @param attributeTimeout how long the kernel may answer from cached attributes
 * @param entryTimeout how long the kernel may answer from cached names
 * @param directIo whether every file is opened past the kernel's page cache
 * @param unshared whether no other mount uses these files
 * @param nodes which directory is the root of the mount
 * @param mapping which users the callers act as
 * @param syncLimit how long sync(2) and umount(2) are held without progress
 */
public record FuseSettings(
    String mountPoint,
    String source,
    List<String> options,
    int threads,
    Duration attributeTimeout,
    Duration entryTimeout,
    boolean directIo,
    boolean unshared,
    NodeIds nodes,
    UserMapping mapping,
    Duration syncLimit) {
  /** The type of the filesystem is {@code fuse.} and this. */
  public static final String SUBTYPE = "distfs";

  /** Greatest number of worker threads. */
  public static final int THREADS_MAX = 256;

  /** Words of mount(2) that libfuse and its tools do not know. */
  private static final Set<String> UNKNOWN_TO_LIBFUSE = Set.of("strictatime", "nodiratime");

  public FuseSettings {
    // The kernel would judge callers who act as another user by their own IDs.
    boolean isOneUser = mapping instanceof UserMapping.User;
    options =
        options.stream()
            .filter(option -> !(isOneUser && option.equals("default_permissions")))
            .toList();
    if (threads < 1 || threads > THREADS_MAX) {
      throw new IllegalArgumentException("threads out of range 1.." + THREADS_MAX + ": " + threads);
    }
  }

  /** Without a mapping, and with the default deadline. */
  public FuseSettings(
      String mountPoint,
      String source,
      List<String> options,
      int threads,
      Duration attributeTimeout,
      Duration entryTimeout,
      boolean directIo,
      boolean unshared,
      NodeIds nodes) {
    this(
        mountPoint,
        source,
        options,
        threads,
        attributeTimeout,
        entryTimeout,
        directIo,
        unshared,
        nodes,
        UserMapping.none(),
        ClientSettings.OPERATION_DEADLINE_DEFAULT);
  }

  /** The options as libfuse and fusermount may be given them. */
  public List<String> optionsForLibfuse() {
    return options.stream().filter(option -> !UNKNOWN_TO_LIBFUSE.contains(option)).toList();
  }
}
