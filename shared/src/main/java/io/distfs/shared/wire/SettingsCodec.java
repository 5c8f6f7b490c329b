package io.distfs.shared.wire;

import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.EnumMap;
import java.util.Map;

/** Bytes of the messages about settings. Stateless. */
final class SettingsCodec {
  private static final int SETTINGS_MAX = 64;
  private static final int VALUE_BYTES = 1 + Long.BYTES;

  private SettingsCodec() {}

  static void write(WireWriter writer, SettingsOwner owner) {
    writer.u8(owner.kind().tag());
    writer.u63("owner", owner.id());
  }

  static void write(WireWriter writer, Mutation.ChangeSettings change) {
    write(writer, change.owner());
    writer.count8("settings", change.values().size(), SETTINGS_MAX);
    change
        .values()
        .forEach(
            (setting, value) -> {
              writer.u8(setting.tag());
              writer.i64(value);
            });
  }

  static void write(WireWriter writer, EffectiveSettings settings) {
    writer.count8("settings", settings.values().size(), SETTINGS_MAX);
    settings
        .values()
        .forEach(
            (setting, value) -> {
              writer.u8(setting.tag());
              writer.i64(value.value());
              IdCodec.write(writer, value.from());
            });
  }

  static SettingsOwner readOwner(WireReader reader) {
    int tag = reader.u8();
    SettingsOwner.Kind kind = SettingsOwner.Kind.ofTag(tag);
    if (kind == null) {
      throw reader.unknown("owner of settings", tag);
    }
    return new SettingsOwner(kind, reader.u63("owner"));
  }

  static Mutation.ChangeSettings readChange(WireReader reader) {
    SettingsOwner owner = readOwner(reader);
    Map<Setting, Long> values = new EnumMap<>(Setting.class);
    for (int left = reader.count8("settings", SETTINGS_MAX, VALUE_BYTES); left > 0; left--) {
      int tag = reader.u8();
      Setting setting = Setting.ofTag(tag);
      if (setting == null) {
        throw reader.unknown("setting", tag);
      }
      values.put(setting, reader.i64());
    }
    return new Mutation.ChangeSettings(owner, values);
  }

  /** Skips keys and values of later versions, so that this client can still write there. */
  static EffectiveSettings readEffective(WireReader reader) {
    Map<Setting, EffectiveSettings.Value> values = new EnumMap<>(Setting.class);
    for (int left = reader.count8("settings", SETTINGS_MAX, VALUE_BYTES); left > 0; left--) {
      Setting setting = Setting.ofTag(reader.u8());
      var value = new EffectiveSettings.Value(reader.i64(), IdCodec.readInode(reader));
      if (setting != null && setting.accepts(value.value())) {
        values.put(setting, value);
      }
    }
    return new EffectiveSettings(values);
  }
}
