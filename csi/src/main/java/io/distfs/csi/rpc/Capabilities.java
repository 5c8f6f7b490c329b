package io.distfs.csi.rpc;

import io.distfs.csi.proto.VolumeCapability;
import io.distfs.csi.proto.VolumeCapability.AccessMode.Mode;
import io.distfs.shared.mount.MountTable;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Which ways to use a volume the driver supports. Stateless. */
public final class Capabilities {
  /** The flags that a bind mount can have by itself, with their bits in mount_setattr(2). */
  private static final Map<String, Long> ATTRIBUTES =
      Map.of("rw", 0L, "ro", 1L, "nosuid", 2L, "nodev", 4L, "noexec", 8L);

  /** The node's mount decides these, but classes often name them. */
  private static final Set<String> ATIME_FLAGS =
      Set.of(
          "atime",
          "noatime",
          "diratime",
          "nodiratime",
          "relatime",
          "norelatime",
          "strictatime",
          "nostrictatime",
          "lazytime",
          "nolazytime");

  /** Kubelet passes only the first access mode of a volume. This says that a later one writes. */
  private static final String WRITABLE = IdentityService.DRIVER + "/writable";

  private Capabilities() {}

  /** INVALID_ARGUMENT unless there are some, and all are supported. */
  public static void require(List<VolumeCapability> capabilities) {
    requireAny(capabilities);
    objection(capabilities)
        .ifPresent(
            cause -> {
              throw Calls.error(Status.INVALID_ARGUMENT, "%s", cause);
            });
  }

  /** INVALID_ARGUMENT if there are none. */
  public static void requireAny(List<VolumeCapability> capabilities) {
    if (capabilities.isEmpty()) {
      throw Calls.error(Status.INVALID_ARGUMENT, "volume_capabilities is required");
    }
  }

  /** Why one of them is not supported. */
  public static Optional<String> objection(List<VolumeCapability> capabilities) {
    return capabilities.stream().flatMap(capability -> objection(capability).stream()).findFirst();
  }

  private static Optional<String> objection(VolumeCapability capability) {
    if (capability.hasBlock()) {
      return Optional.of("block access is not supported; use volumeMode: Filesystem");
    }
    Mode mode = capability.getAccessMode().getMode();
    if (!capability.hasMount() || mode == Mode.UNKNOWN || mode == Mode.UNRECOGNIZED) {
      return Optional.of("a volume capability needs the access type mount and an access mode");
    }
    String type = capability.getMount().getFsType();
    if (!Set.of("", "distfs", "fuse.distfs").contains(type)) {
      return Optional.of("fsType '%s' is not supported; leave it out".formatted(type));
    }
    // Only the key is shown: the specification allows secrets among the flags.
    return flags(capability)
        .filter(flag -> !ATTRIBUTES.containsKey(flag) && !ATIME_FLAGS.contains(flag))
        .findFirst()
        .map(
            flag ->
                "mount option '%s' is not supported; a volume takes ro, nosuid, nodev and noexec, and others belong to the node's mount"
                    .formatted(flag.split("=", 2)[0]));
  }

  /** What the nodes must know of a new volume's capabilities. */
  public static Map<String, String> context(List<VolumeCapability> capabilities) {
    boolean isMixed = capabilities.stream().map(Capabilities::onlyReads).distinct().count() > 1;
    return isMixed ? Map.of(WRITABLE, "true") : Map.of();
  }

  private static boolean onlyReads(VolumeCapability capability) {
    Mode mode = capability.getAccessMode().getMode();
    return mode == Mode.SINGLE_NODE_READER_ONLY || mode == Mode.MULTI_NODE_READER_ONLY;
  }

  /** The options for atime that are asked for, and that the mount does not show. */
  public static List<String> ignoredFlags(VolumeCapability capability, MountTable.Mounted mount) {
    return flags(capability)
        .filter(flag -> ATIME_FLAGS.contains(flag) && !mount.options().contains(flag))
        .toList();
  }

  /** The attributes of a bind mount for a supported capability. */
  public static long attributes(
      VolumeCapability capability, boolean readOnly, Map<String, String> context) {
    boolean onlyReads =
        readOnly || (onlyReads(capability) && !Boolean.parseBoolean(context.get(WRITABLE)));
    return attributes(Stream.concat(flags(capability), Stream.of(onlyReads ? "ro" : "rw")));
  }

  /** The attributes of an existing mount. */
  public static long attributes(MountTable.Mounted mount) {
    return attributes(mount.options().stream());
  }

  private static long attributes(Stream<String> flags) {
    return flags.distinct().mapToLong(flag -> ATTRIBUTES.getOrDefault(flag, 0L)).sum();
  }

  private static Stream<String> flags(VolumeCapability capability) {
    return capability.getMount().getMountFlagsList().stream()
        .flatMap(flags -> Stream.of(flags.split(",", -1)))
        .map(String::strip)
        .filter(flag -> !flag.isEmpty());
  }
}
