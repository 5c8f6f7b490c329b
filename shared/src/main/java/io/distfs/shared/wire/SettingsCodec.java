package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.byTag;
import static io.distfs.shared.wire.Codecs.map8;

import io.distfs.shared.message.Mutation.ChangeSettings;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.EnumMap;
import java.util.Map;

/** Bytes of the messages about settings. Stateless. */
final class SettingsCodec {
  static final Codec<SettingsOwner> OWNER = SettingsCodec::owner;
  static final Codec<EffectiveSettings> EFFECTIVE =
      Codec.of(SettingsCodec::writeEffective, SettingsCodec::readEffective);

  private static final int SETTINGS_MAX = 64;
  private static final Codec<SettingsOwner.Kind> OWNER_KIND =
      byTag("owner of settings", SettingsOwner.Kind::tag, SettingsOwner.Kind::ofTag);
  private static final Codec<Map<Setting, Long>> VALUES =
      map8("settings", SETTINGS_MAX, byTag("setting", Setting::tag, Setting::ofTag), Codecs.I64);

  private SettingsCodec() {}

  private static SettingsOwner owner(FieldIo<SettingsOwner> io) {
    return new SettingsOwner(
        io.field(OWNER_KIND, SettingsOwner::kind), io.u63("owner", SettingsOwner::id));
  }

  static ChangeSettings change(FieldIo<ChangeSettings> io) {
    return new ChangeSettings(
        io.field(OWNER, ChangeSettings::owner), io.field(VALUES, ChangeSettings::values));
  }

  private static void writeEffective(WireWriter writer, EffectiveSettings settings) {
    writer.count8("settings", settings.values().size(), SETTINGS_MAX);
    for (var entry : settings.values().entrySet()) {
      writer.u8(entry.getKey().tag());
      writer.i64(entry.getValue().value());
      IdCodec.write(writer, entry.getValue().from());
    }
  }

  /** Skips keys and values of later versions, so that this client can still write there. */
  private static EffectiveSettings readEffective(WireReader reader) {
    Map<Setting, EffectiveSettings.Value> values = new EnumMap<>(Setting.class);
    for (int left = reader.count8("settings", SETTINGS_MAX, 1); left > 0; left--) {
      Setting setting = Setting.ofTag(reader.u8());
      var value = new EffectiveSettings.Value(reader.i64(), IdCodec.readInode(reader));
      if (setting != null && setting.accepts(value.value())) {
        values.put(setting, value);
      }
    }
    return new EffectiveSettings(values);
  }
}
