package io.distfs.shared.setting;

import io.distfs.shared.id.InodeId;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What has settings: a directory or, for quotas, a user or a group.
 *
 * @param id the inode number, or the unsigned user or group ID
 */
public record SettingsOwner(Kind kind, long id) {
  /** What the ID stands for. */
  public enum Kind {
    DIRECTORY(1),
    USER(2),
    GROUP(3);

    private final int tag;

    Kind(int tag) {
      this.tag = tag;
    }

    /** The number in keys and messages. */
    public int tag() {
      return tag;
    }

    /** The kind with this tag, or null. */
    public static @Nullable Kind ofTag(int tag) {
      return Stream.of(values()).filter(kind -> kind.tag == tag).findAny().orElse(null);
    }
  }

  /** A directory. */
  public static SettingsOwner of(InodeId directory) {
    return new SettingsOwner(Kind.DIRECTORY, directory.value());
  }

  /** A user. */
  public static SettingsOwner user(int uid) {
    return new SettingsOwner(Kind.USER, Integer.toUnsignedLong(uid));
  }

  /** A group. */
  public static SettingsOwner group(int gid) {
    return new SettingsOwner(Kind.GROUP, Integer.toUnsignedLong(gid));
  }

  /** Whether it can have this setting. */
  public boolean supports(Setting setting) {
    return kind == Kind.DIRECTORY || setting.isOfQuota();
  }
}
