package io.distfs.shared.setting;

import io.distfs.shared.fs.StorageClass;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A key of {@code distfs set}. Every value is a number, and {@link #OFF} is every default. */
public enum Setting {
  /** The number of a codec: 1 zstd, 2 lz4. */
  COMPRESSION(1, "compression", true, 2),
  /** 1 for on. */
  DEDUP(2, "dedup", true, 1),
  /** A {@link SnapshotSchedule}. */
  SNAPSHOTS(3, "snapshots", false, SnapshotSchedule.PACKED_MAX),
  /** Bytes. */
  QUOTA(4, "quota", false, Long.MAX_VALUE),
  /** Inodes. */
  QUOTA_FILES(5, "quota-files", false, Long.MAX_VALUE),
  /** Days to keep. */
  TRASH(6, "trash", true, 36_500),
  /** Bytes that may be exceeded for the grace period. */
  QUOTA_SOFT(7, "quota-soft", false, Long.MAX_VALUE),
  /** Inodes that may be exceeded for the grace period. */
  QUOTA_FILES_SOFT(8, "quota-files-soft", false, Long.MAX_VALUE),
  /** Seconds; off stands for {@link QuotaStatus#GRACE_SECONDS_DEFAULT}. */
  QUOTA_GRACE(9, "quota-grace", false, Integer.MAX_VALUE),
  /** The number of a {@link StorageClass}. */
  CLASS(10, "class", true, Long.MAX_VALUE),
  /** Seconds; absent stands for {@link #CLASS_AFTER_SECONDS_DEFAULT}. */
  CLASS_AFTER(11, "class-after", true, 3650L * 24 * 3600),
  /** 1 for on. */
  PACK(12, "pack", true, 1),
  /** The number of the {@link StorageClass.InStore} that gets scheduled backups. */
  BACKUP(13, "backup", false, Long.MAX_VALUE),
  /** A {@link SnapshotSchedule}; off stands for {@link SnapshotSchedule#BACKUP_DEFAULT}. */
  BACKUP_KEEP(14, "backup-keep", false, SnapshotSchedule.PACKED_MAX),
  /** 1 to leave out what has the flag {@code nodump}. */
  BACKUP_EXCLUDE(15, "backup-exclude", false, 1);

  /** The age of a file's ctime at which it is packed and moved. */
  public static final long CLASS_AFTER_SECONDS_DEFAULT = 86_400;

  /** The feature is disabled. */
  public static final long OFF = 0;

  /** In a change only: removes the setting. */
  public static final long INHERIT = -1;

  /** How long a mount caches what depends on settings: how to store new data, and statfs. */
  public static final Duration CACHE_TIME = Duration.ofSeconds(1);

  private final int tag;
  private final String key;
  private final boolean inherited;
  private final long valueMax;

  Setting(int tag, String key, boolean inherited, long valueMax) {
    this.tag = tag;
    this.key = key;
    this.inherited = inherited;
    this.valueMax = valueMax;
  }

  /** The number in rows and messages. */
  public int tag() {
    return tag;
  }

  /** The name on the command line. */
  public String key() {
    return key;
  }

  /** Whether the nearest directory that sets it decides for those below. */
  public boolean isInherited() {
    return inherited;
  }

  /** Whether mounts may use its old value for {@link #CACHE_TIME} after a change. */
  public boolean isCachedByMounts() {
    return this == COMPRESSION || this == DEDUP || isLimit();
  }

  /** Whether it limits usage. */
  public boolean isLimit() {
    return switch (this) {
      case QUOTA, QUOTA_FILES, QUOTA_SOFT, QUOTA_FILES_SOFT -> true;
      case COMPRESSION,
          DEDUP,
          SNAPSHOTS,
          TRASH,
          QUOTA_GRACE,
          CLASS,
          CLASS_AFTER,
          PACK,
          BACKUP,
          BACKUP_KEEP,
          BACKUP_EXCLUDE ->
          false;
    };
  }

  /** Whether it is part of a quota. */
  public boolean isOfQuota() {
    return isLimit() || this == QUOTA_GRACE;
  }

  /** Whether it belongs to soft limits, which need feature level 15. */
  public boolean isSoft() {
    return this == QUOTA_SOFT || this == QUOTA_FILES_SOFT || this == QUOTA_GRACE;
  }

  /** Whether it says how cold data is stored, which needs feature level 15. */
  public boolean isOfStorage() {
    return this == CLASS || this == CLASS_AFTER || this == PACK;
  }

  /**
   * Whether it is part of a backup schedule, which only an administrator on a server changes, from
   * feature level 16.
   */
  public boolean isOfBackups() {
    return this == BACKUP || this == BACKUP_KEEP || this == BACKUP_EXCLUDE;
  }

  /** Whether the setting can have this value. */
  public boolean accepts(long value) {
    return value >= OFF
        && value <= valueMax
        && (this != CLASS || StorageClass.find(value) != null)
        && (this != BACKUP
            || value == OFF
            || StorageClass.find(value) instanceof StorageClass.InStore);
  }

  /** The setting with this tag, or null. */
  public static @Nullable Setting ofTag(int tag) {
    return Stream.of(values()).filter(setting -> setting.tag == tag).findAny().orElse(null);
  }
}
