package io.distfs.mount.option;

import io.distfs.mount.adapter.SecurityLabels;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The options of a mount. Immutable.
 *
 * <p>Times of access are the mount's own doing, as the kernel keeps none for FUSE: their words
 * become the key {@link #ACCESS_TIME_KEY}, and are told to the kernel for its table of mounts only.
 *
 * @param forFuse what libfuse and the kernel are told, without source and type
 * @param settings configuration keys given as {@code key=value}
 * @param directIo whether every file is opened past the page cache
 * @param nonEmpty whether the mount may hide what is in its folder
 * @param soft whether changes that were sent time out too
 * @param avoidsBlockDevice whether root mounts as fuse even where fuseblk is possible
 */
public record MountOptions(
    List<String> forFuse,
    Map<String, String> settings,
    boolean directIo,
    boolean nonEmpty,
    boolean soft,
    boolean avoidsBlockDevice) {
  /** The key of mount.yaml that says when reading moves a time of access. */
  public static final String ACCESS_TIME_KEY = "access-time";

  /** Listings move no time of access. */
  public static final String NO_DIRECTORY_ATIME = "nodiratime";

  /** Words of mount(8) that are also keys of mount.yaml, and are off by default. */
  public static final List<String> PRIVILEGES = List.of("suid", "dev");

  private static final String RELATIME = "relatime";
  private static final String STRICTATIME = "strictatime";
  private static final Set<String> ACCESS_TIME_WORDS =
      Set.of(RELATIME, "noatime", STRICTATIME, "atime");

  /** Takes that one word back, and nothing else: what is left is the default, which is relatime. */
  private static final String NO_STRICTATIME = "no" + STRICTATIME;

  private static final Set<String> FOR_THE_KERNEL =
      Set.of(
          "rw",
          "ro",
          "suid",
          "nosuid",
          "dev",
          "nodev",
          "exec",
          "noexec",
          "sync",
          "async",
          "dirsync",
          "nosymfollow",
          NO_DIRECTORY_ATIME);

  /** A comma with an even number of quotation marks behind it: none within a quoted value. */
  private static final Pattern OPTION_END = Pattern.compile(",(?=(?:[^\"]*\"[^\"]*\")*[^\"]*$)");

  private static final Set<String> FOR_FUSE =
      Set.of("allow_other", "allow_root", "default_permissions", "auto_unmount", "blkdev");

  /** For mount(8), fstab and systemd, or what is so anyway or makes no difference here. */
  private static final Set<String> FOR_OTHERS =
      Set.of(
          "defaults",
          "auto",
          "noauto",
          "user",
          "nouser",
          "users",
          "nousers",
          "owner",
          "noowner",
          "group",
          "nogroup",
          "nofail",
          "_netdev",
          "diratime",
          "norelatime", // for the kernel too: whoever says no more gets relatime
          "symfollow",
          "acl",
          "user_xattr",
          "lazytime",
          "nolazytime",
          "iversion",
          "noiversion",
          "mand",
          "nomand",
          "silent",
          "loud");

  /**
   * As those, with a value. Where an ordinary user mounts, mount(8) says who: {@code user=NAME},
   * for umount(8) to know.
   */
  private static final Set<String> FOR_OTHERS_WITH_VALUE =
      Set.of("user", "uhelper", "helper", "comment");

  private static final String ALLOW_OTHER = "allow_other";
  private static final String ALLOW_ROOT = "allow_root";
  private static final String DEFAULT_PERMISSIONS = "default_permissions";

  public MountOptions {
    forFuse = List.copyOf(forFuse);
    settings = Map.copyOf(settings);
  }

  /**
   * Reads options.
   *
   * @param texts each as after one {@code -o}: options with commas between them
   * @param keys configuration keys that may be given as options
   * @param root whether the superuser mounts, whose mounts are for everybody unless told otherwise
   * @throws FsException EINVAL naming an unknown option
   */
  public static MountOptions parse(List<String> texts, Set<String> keys, boolean root) {
    Reader reader = new Reader(keys);
    for (String text : texts) {
      for (String option : OPTION_END.split(text, -1)) {
        reader.take(option.strip());
      }
    }
    return reader.options(root);
  }

  /** The same with {@code ro}, also in place of the {@code rw} that mount(8) always passes. */
  public MountOptions readOnly() {
    List<String> options = new ArrayList<>(forFuse);
    options.removeAll(List.of("rw", "ro"));
    options.add("ro");
    return new MountOptions(options, settings, directIo, nonEmpty, soft, avoidsBlockDevice);
  }

  /** Whether the options ask for every change of a name to be committed before it returns. */
  public boolean isSynchronous() {
    return forFuse.contains("sync") || forFuse.contains("dirsync");
  }

  /** {@link #forFuse} with the configured values of {@link #PRIVILEGES}. */
  public List<String> forFuseWith(boolean suid, boolean dev) {
    List<String> options = new ArrayList<>(forFuse);
    options.removeAll(List.of("suid", "nosuid", "dev", "nodev"));
    options.add(suid ? "suid" : "nosuid");
    options.add(dev ? "dev" : "nodev");
    return options;
  }

  /** Collects options one by one. Confined to one thread. */
  private static final class Reader {
    private final Set<String> keys;
    private final Set<String> forFuse = new LinkedHashSet<>();
    private final Set<String> switches = new LinkedHashSet<>();
    private final Map<String, String> settings = new LinkedHashMap<>();

    Reader(Set<String> keys) {
      this.keys = keys;
    }

    void take(String option) {
      String name = option.split("=", 2)[0];
      if (takeAccessTime(option)) {
        return;
      }
      if (FOR_THE_KERNEL.contains(option)
          || FOR_FUSE.contains(option)
          || SecurityLabels.areSetBy(option)) {
        forFuse.add(option);
        PRIVILEGES.stream()
            .filter(key -> option.equals(key) || option.equals("no" + key))
            .forEach(key -> settings.put(key, Boolean.toString(option.equals(key))));
      } else if (option.equals("direct_io")
          || option.equals("nonempty")
          || option.equals("no_blkdev")
          || option.equals("no_" + ALLOW_OTHER)
          || option.equals("no_" + DEFAULT_PERMISSIONS)) {
        switches.add(option);
      } else if (option.equals("soft")) {
        switches.add(option);
        settings.put("hard", "false");
      } else if (keys.contains(name) && option.contains("=")) {
        settings.put(name, option.substring(name.length() + 1));
      } else if (keys.contains(option)) {
        settings.put(option, "true"); // as mount(8) has its switches
      } else if (!isForOthers(option, name)) {
        throw new FsException(
            Errno.EINVAL,
            "unknown mount option '"
                + option
                + "'; known are those of mount(8), allow_other, no_allow_other, allow_root,"
                + " default_permissions, no_default_permissions, auto_unmount, direct_io, nonempty,"
                + " blkdev, no_blkdev, hard, soft, and the keys of mount.yaml as key=value");
      }
    }

    /** The last word counts; "atime" is the default's, which is relatime. */
    private boolean takeAccessTime(String option) {
      if (option.equals(NO_STRICTATIME)) {
        return forFuse.contains("noatime") || takeAccessTime(RELATIME);
      }
      if (!ACCESS_TIME_WORDS.contains(option)) {
        return false;
      }
      forFuse.removeAll(ACCESS_TIME_WORDS);
      boolean isDefault = option.equals(RELATIME) || option.equals("atime");
      settings.put(ACCESS_TIME_KEY, isDefault ? RELATIME : option);
      if (!isDefault) {
        forFuse.add(option);
      }
      return true;
    }

    MountOptions options(boolean root) {
      if (!root && forFuse.contains("blkdev")) {
        throw new FsException(Errno.EINVAL, "-o blkdev needs root; mount as root, or leave it out");
      }
      List<String> fuse = new ArrayList<>(forFuse);
      if (!forFuse.contains(DEFAULT_PERMISSIONS)
          && !switches.contains("no_" + DEFAULT_PERMISSIONS)) {
        fuse.add(DEFAULT_PERMISSIONS);
      }
      if (root
          && !forFuse.contains(ALLOW_OTHER)
          && !forFuse.contains(ALLOW_ROOT)
          && !switches.contains("no_" + ALLOW_OTHER)) {
        fuse.add(ALLOW_OTHER);
      }
      boolean nonEmpty = switches.contains("nonempty");
      if (nonEmpty) {
        fuse.add("nonempty");
      }
      return new MountOptions(
          fuse,
          settings,
          switches.contains("direct_io"),
          nonEmpty,
          switches.contains("soft"),
          switches.contains("no_blkdev"));
    }

    private static boolean isForOthers(String option, String name) {
      return option.isEmpty()
          || FOR_OTHERS.contains(option)
          || option.startsWith("x-")
          || option.startsWith("X-")
          || (FOR_OTHERS_WITH_VALUE.contains(name) && option.contains("="));
    }
  }
}
