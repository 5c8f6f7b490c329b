package io.distfs.rules.query;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.LinkIndex;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.UsageAmount;
import io.distfs.rules.row.UsageCount;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads usage and quotas from one view of the state. Not thread-safe. */
public final class StoredUsage {
  private final MetaReader reader;
  private final Records records;
  private final QuotaIndex index = new QuotaIndex();

  /** Over a view of the state. */
  public StoredUsage(MetaReader reader) {
    this.reader = reader;
    this.records = new Records(reader);
  }

  /** The command that the leader is to propose next, or null. */
  public @Nullable Mutation upkeep() {
    UsageCount count = UsageCount.read(reader);
    return count != null && (!count.isDone() || hasBacklog()) ? new Mutation.CountUsage() : null;
  }

  /** About how many inodes are missing from the totals; 0 if they are exact, or not kept. */
  public long inodesToCount() {
    UsageCount count = UsageCount.read(reader);
    if (count == null) {
      return 0;
    }
    if (count.isDone()) {
      return hasBacklog() || !LinkIndex.isComplete(reader) ? 1 : 0;
    }
    return Math.max(1, records.counters().inodes - count.visited());
  }

  /** Whether any directory, user or group has a limit. */
  public boolean hasQuotas() {
    return UsageCount.read(reader) != null && !quotasFrom(Keys.FIRST, 1).isEmpty();
  }

  /** Whether any directory, user or group has a limit of files. Reads all settings. */
  public boolean hasFileLimits() {
    Set<Setting> keys = EnumSet.noneOf(Setting.class);
    new StoredSettings(reader).forEach((_, values) -> keys.addAll(values.keySet()));
    return keys.contains(Setting.QUOTA_FILES) || keys.contains(Setting.QUOTA_FILES_SOFT);
  }

  private boolean hasBacklog() {
    try (MetaReader.Cursor cursor = UsageRow.backlog(reader)) {
      return cursor.next();
    }
  }

  Answer.Usage get(InodeId id, FilesystemStatistics whole) {
    Inode inode =
        SnapshotIds.isVirtual(id) || UsageCount.read(reader) == null ? null : records.inode(id);
    if (inode == null) {
      return answer(whole, List.of());
    }
    List<Quota> above =
        index.covering(records, inode.isDirectory() ? id : UsageRow.parent(inode)).stream()
            .map(owner -> index.quota(reader, owner))
            .toList();
    return answer(
        limited(whole, above),
        List.of(index.quota(reader, SettingsOwner.of(id), UsageAmount.ZERO)));
  }

  /**
   * The tightest limits stand for the filesystem's size, but never promise more than it has free.
   */
  private static FilesystemStatistics limited(FilesystemStatistics whole, List<Quota> quotas) {
    Quota bytes =
        quotas.stream()
            .filter(quota -> quota.bytesLimit() != Setting.OFF)
            .min(Comparator.comparingLong(Quota::bytesLeft))
            .orElse(null);
    Quota files =
        quotas.stream()
            .filter(quota -> quota.filesLimit() != Setting.OFF)
            .min(Comparator.comparingLong(Quota::filesLeft))
            .orElse(null);
    long freeBytes =
        bytes == null ? whole.freeBytes() : Math.clamp(bytes.bytesLeft(), 0, whole.freeBytes());
    return new FilesystemStatistics(
        bytes == null
            ? whole.totalBytes()
            : Math.min(bytes.bytesLimit(), bytes.bytes() + freeBytes),
        freeBytes,
        files == null ? whole.inodesUsed() : files.files(),
        files == null ? whole.inodesFree() : Math.clamp(files.filesLeft(), 0, whole.inodesFree()));
  }

  Answer.Usage list(SettingsOwner after, FilesystemStatistics whole) {
    return answer(
        whole, quotasFrom(Keys.afterPrefix(StoredSettings.key(after)), Answer.Usage.QUOTAS_MAX));
  }

  List<Quota> quotasFrom(byte[] key, int countMax) {
    List<Quota> quotas = new ArrayList<>();
    try (MetaReader.Cursor cursor = reader.scan(Table.SETTINGS, key, Keys.END)) {
      while (quotas.size() < countMax && cursor.next()) {
        if (Quota.isSetBy(StoredSettings.decode(cursor.value()))) {
          quotas.add(index.quota(reader, StoredSettings.owner(cursor.key())));
        }
      }
    }
    return quotas;
  }

  private Answer.Usage answer(FilesystemStatistics statistics, List<Quota> quotas) {
    return new Answer.Usage(statistics, UsageCount.read(reader) != null, inodesToCount(), quotas);
  }
}
