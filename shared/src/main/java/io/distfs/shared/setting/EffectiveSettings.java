package io.distfs.shared.setting;

import io.distfs.shared.id.InodeId;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/** The settings of an inode: its own, and those that it inherits. Defaults are absent. */
public record EffectiveSettings(Map<Setting, Value> values) {
  /** In place of a directory above the tree of a scoped key. */
  public static final InodeId ABOVE_TREE = new InodeId(0);

  /** Everything is off. */
  public static final EffectiveSettings DEFAULTS = new EffectiveSettings(Map.of());

  public EffectiveSettings {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }

  /** A value, and the directory that sets it. */
  public record Value(long value, InodeId from) {}

  /** The value, or {@link Setting#OFF}. */
  public long get(Setting setting) {
    Value found = values.get(setting);
    return found == null ? Setting.OFF : found.value();
  }

  /** The values that this directory sets itself. The map is the caller's. */
  public Map<Setting, Long> setBy(InodeId directory) {
    Map<Setting, Long> own = new EnumMap<>(Setting.class);
    values.forEach(
        (setting, value) -> {
          if (value.from().equals(directory)) {
            own.put(setting, value.value());
          }
        });
    return own;
  }
}
