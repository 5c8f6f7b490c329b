package io.distfs.rules.query;

import io.distfs.rules.row.GraceRow;
import io.distfs.rules.row.HeldCharge;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.UsageAmount;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the quotas that apply to an inode, without a walk to the root for every command. Only a
 * cache: the results are a function of the state, if it hears of each directory that moves and each
 * change of settings. Not thread-safe.
 */
public final class QuotaIndex {
  private static final int ENTRIES_MAX = 65_536;

  private final Map<SettingsOwner, Map<Setting, Long>> settings = new HashMap<>();

  /** For a directory, the nearest one at or above it that has a quota. */
  private final Map<InodeId, Optional<InodeId>> nearest = new HashMap<>();

  public void clear() {
    settings.clear();
    nearest.clear();
  }

  public void directoryMoved() {
    nearest.clear();
  }

  /** For a change of limits this is not enough: {@link #clear}. */
  public void settingsChanged(SettingsOwner owner) {
    settings.remove(owner);
  }

  /** A directory is removed. It was empty, so no other entry depends on it. */
  public void forget(InodeId directory) {
    settings.remove(SettingsOwner.of(directory));
    nearest.remove(directory);
  }

  public boolean isLimited(MetaReader reader, SettingsOwner owner) {
    return Quota.isSetBy(settings(reader, owner));
  }

  public boolean hasSoftLimit(MetaReader reader, SettingsOwner owner) {
    Map<Setting, Long> limits = settings(reader, owner);
    return limits.containsKey(Setting.QUOTA_SOFT) || limits.containsKey(Setting.QUOTA_FILES_SOFT);
  }

  public QuotaStatus status(MetaReader reader, SettingsOwner owner) {
    Map<Setting, Long> limits = settings(reader, owner);
    GraceRow since = hasSoftLimit(reader, owner) ? GraceRow.read(reader, owner) : GraceRow.NONE;
    long grace = limits.getOrDefault(Setting.QUOTA_GRACE, QuotaStatus.GRACE_SECONDS_DEFAULT);
    UsageAmount open = HeldCharge.total(reader, HeldCharge.OPEN_TOTAL_TAG, owner);
    return new QuotaStatus(
        quota(reader, owner),
        soft(limits.getOrDefault(Setting.QUOTA_SOFT, Setting.OFF), since.bytesSince(), grace),
        soft(limits.getOrDefault(Setting.QUOTA_FILES_SOFT, Setting.OFF), since.filesSince(), grace),
        new QuotaStatus.Removed(open.bytes(), open.files()),
        ByteString.EMPTY);
  }

  private static QuotaStatus.Soft soft(long limit, long sinceSeconds, long graceSeconds) {
    return new QuotaStatus.Soft(limit, sinceSeconds == 0 ? 0 : sinceSeconds + graceSeconds);
  }

  /** With what is open and has no name. */
  Quota quota(MetaReader reader, SettingsOwner owner) {
    return quota(reader, owner, HeldCharge.total(reader, HeldCharge.TOTAL_TAG, owner));
  }

  Quota quota(MetaReader reader, SettingsOwner owner, UsageAmount held) {
    Map<Setting, Long> limits = settings(reader, owner);
    UsageAmount used = UsageRow.read(reader, owner).total().plus(held);
    return new Quota(
        owner,
        used.bytes(),
        used.files(),
        limits.getOrDefault(Setting.QUOTA, Setting.OFF),
        limits.getOrDefault(Setting.QUOTA_FILES, Setting.OFF));
  }

  /** What the owner itself sets. The map is shared. */
  public Map<Setting, Long> settings(MetaReader reader, SettingsOwner owner) {
    if (settings.size() >= ENTRIES_MAX) {
      settings.clear();
    }
    return settings.computeIfAbsent(owner, new StoredSettings(reader)::own);
  }

  /** The directories with a quota at or above this one, innermost first. */
  public List<SettingsOwner> covering(Records records, @Nullable InodeId directory) {
    List<SettingsOwner> owners = new ArrayList<>();
    for (InodeId at = nearest(records, directory);
        at != null;
        at = nearest(records, UsageRow.parent(records.ancestor(at)))) {
      owners.add(SettingsOwner.of(at));
    }
    return owners;
  }

  private @Nullable InodeId nearest(Records records, @Nullable InodeId directory) {
    List<InodeId> way = new ArrayList<>();
    InodeId at = directory;
    while (at != null && !isLimited(records.reader(), SettingsOwner.of(at))) {
      Optional<InodeId> known = nearest.get(at);
      if (known == null && way.size() < ENTRIES_MAX) {
        way.add(at);
      }
      at = known != null ? known.orElse(null) : UsageRow.parent(records.ancestor(at));
    }
    if (nearest.size() + way.size() > ENTRIES_MAX) {
      nearest.clear();
    }
    // The whole way, since the removal of a tree asks for each parent after its child.
    Optional<InodeId> found = Optional.ofNullable(at);
    way.forEach(passed -> nearest.put(passed, found));
    return at;
  }
}
