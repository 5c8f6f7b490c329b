package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * Reads {@link Table#SETTINGS}. Thread-safe if its reader is.
 *
 * <pre>
 *  key:   kind u8 | id i64
 *  value: version u8 = 1 | for each setting, by ascending tag: tag u8, value i64
 * </pre>
 */
public final class StoredSettings {
  private static final int VERSION = 1;

  private final MetaReader reader;

  /** Over a view of the state. */
  public StoredSettings(MetaReader reader) {
    this.reader = reader;
  }

  /** What the owner itself sets. The map is the caller's. */
  public Map<Setting, Long> own(SettingsOwner owner) {
    byte[] value = reader.get(Table.SETTINGS, key(owner));
    return value == null ? new EnumMap<>(Setting.class) : decode(value);
  }

  /** Whether anything is set anywhere. */
  public boolean hasAny() {
    try (MetaReader.Cursor cursor = reader.scan(Table.SETTINGS, Keys.FIRST, Keys.END)) {
      return cursor.next();
    }
  }

  /** Visits every owner that has settings, in key order. */
  public void forEach(BiConsumer<SettingsOwner, Map<Setting, Long>> visitor) {
    try (MetaReader.Cursor cursor = reader.scan(Table.SETTINGS, Keys.FIRST, Keys.END)) {
      while (cursor.next()) {
        visitor.accept(owner(cursor.key()), decode(cursor.value()));
      }
    }
  }

  /** Walks up the primary entries. An inode without one inherits from its last directory. */
  public EffectiveSettings effective(InodeId id) {
    return effective(id, UnaryOperator.identity());
  }

  /**
   * The same.
   *
   * @param skip maps a directory to itself, or to an ancestor below which none sets anything
   */
  public EffectiveSettings effective(InodeId id, UnaryOperator<InodeId> skip) {
    Records records = new Records(reader);
    Map<Setting, EffectiveSettings.Value> values = new EnumMap<>(Setting.class);
    Inode at = records.inode(id);
    while (at != null) {
      InodeId from = at.id;
      own(SettingsOwner.of(from))
          .forEach(
              (setting, value) -> {
                if (setting.isInherited() || from.equals(id)) {
                  values.putIfAbsent(setting, new EffectiveSettings.Value(value, from));
                }
              });
      // The root, and that of a temporary snapshot, is its own parent.
      at = at.parent == from.value() ? null : records.inode(skip.apply(new InodeId(at.parent)));
    }
    return new EffectiveSettings(values);
  }

  public static byte[] key(SettingsOwner owner) {
    return Keys.tagged(owner.kind().tag(), owner.id());
  }

  public static SettingsOwner owner(byte[] key) {
    Keys.checkLength(key, 1 + Long.BYTES);
    SettingsOwner.Kind kind = SettingsOwner.Kind.ofTag(key[0]);
    if (kind == null) {
      throw new CorruptStateException("settings of unknown kind " + key[0]);
    }
    return new SettingsOwner(kind, Keys.numberAt(key, 1));
  }

  public static byte[] encode(Map<Setting, Long> values) {
    ValueWriter out = new ValueWriter(VERSION, values.size() * (1 + Long.BYTES));
    new TreeMap<>(values).forEach((setting, value) -> out.u8(setting.tag()).i64(value));
    return out.toBytes();
  }

  public static Map<Setting, Long> decode(byte[] row) {
    ValueReader in = new ValueReader("settings", VERSION, row);
    Map<Setting, Long> values = new EnumMap<>(Setting.class);
    while (in.hasMore()) {
      int tag = in.u8();
      long value = in.i64();
      Setting setting = Setting.ofTag(tag);
      if (setting == null || !setting.accepts(value)) {
        throw new CorruptStateException("setting " + tag + " with value " + value);
      }
      values.put(setting, value);
    }
    return values;
  }
}
