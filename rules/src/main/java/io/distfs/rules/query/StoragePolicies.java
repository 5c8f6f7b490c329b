package io.distfs.rules.query;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.StorageTable;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.TrashState;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the {@link StoragePolicy} of files in one view of the state. Not thread-safe. */
public final class StoragePolicies {
  private static final int DIRECTORIES_MAX = 16_384;

  private final Records records;
  private final long selected;
  private final long trash;
  private final Map<Long, StoragePolicy> directories = new HashMap<>();

  /** With the directory for {@link StoragePolicy#isSelected}. */
  public StoragePolicies(MetaReader reader, InodeId selected) {
    this.records = new Records(new SnapshotReader(reader));
    this.selected = selected.value();
    TrashState state = TrashState.read(reader);
    this.trash = state == null ? 0 : state.root();
  }

  /**
   * Whether any directory has a setting about cold data, or any block is moved. Reads all settings.
   */
  public static boolean exist(MetaReader reader) {
    Set<Setting> used = EnumSet.noneOf(Setting.class);
    new StoredSettings(reader)
        .forEach(
            (_, values) ->
                values.forEach(
                    (setting, value) -> {
                      if (value != Setting.OFF) {
                        used.add(setting);
                      }
                    }));
    return used.contains(Setting.PACK)
        || used.contains(Setting.CLASS)
        || new StorageTable(reader).hasMovedBlocks();
  }

  /** That of a file, live or in a snapshot. */
  public StoragePolicy of(InodeId file) {
    Inode inode = records.inode(file);
    return inode == null ? StoragePolicy.NONE : of(inode);
  }

  /**
   * A file in a snapshot has today's settings of the nearest of its directories that still exists.
   */
  public StoragePolicy of(Inode file) {
    if (!SnapshotIds.isVirtual(file.id)) {
      return ofDirectory(file.parent);
    }
    for (Inode at = parentOf(file); at != null; at = parentOf(at)) {
      Inode live = records.inode(SnapshotIds.live(at.id));
      if (live != null && live.nlink > 0 && !ofDirectory(live.id.value()).isInTrash()) {
        return ofDirectory(live.id.value());
      }
    }
    return StoragePolicy.NONE;
  }

  private @Nullable Inode parentOf(Inode inode) {
    return inode.parent == inode.id.value() ? null : records.inode(new InodeId(inode.parent));
  }

  /** That of the files in a live directory. */
  public StoragePolicy ofDirectory(long directory) {
    StoragePolicy policy = directories.get(directory);
    if (policy != null) {
      return policy;
    }
    List<InodeId> path = new ArrayList<>();
    Inode at = records.inode(new InodeId(directory));
    while (at != null) {
      path.add(at.id);
      policy = directories.get(at.parent);
      at = policy == null ? parentOf(at) : null;
    }
    policy = policy == null ? StoragePolicy.NONE : policy;
    StoredSettings settings = new StoredSettings(records.reader());
    for (InodeId id : path.reversed()) {
      policy =
          policy.below(
              settings.own(SettingsOwner.of(id)), id.value() == trash, id.value() == selected);
      if (directories.size() == DIRECTORIES_MAX) {
        directories.clear();
      }
      directories.put(id.value(), policy);
    }
    return policy;
  }
}
