package io.distfs.csi.controller;

import io.distfs.csi.rpc.Calls;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingText;
import io.grpc.Status;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checked parameters of a StorageClass. Immutable. */
record VolumeParameters(int mode, int uid, int gid, Map<Setting, Long> settings) {
  /** The sidecars add keys with this prefix. */
  static final String RESERVED = "csi.storage.k8s.io/";

  private static final List<Setting> SETTINGS =
      List.of(
          Setting.QUOTA_FILES,
          Setting.COMPRESSION,
          Setting.DEDUP,
          Setting.CLASS,
          Setting.PACK,
          Setting.CLASS_AFTER);
  private static final List<String> KEYS =
      Stream.concat(Stream.of("mode", "uid", "gid"), SETTINGS.stream().map(Setting::key)).toList();
  private static final long ID_MAX = 0xffff_fffeL;

  /** INVALID_ARGUMENT or EINVAL. */
  static VolumeParameters parse(Map<String, String> given) {
    for (String key : given.keySet()) {
      if (!KEYS.contains(key) && !key.startsWith(RESERVED)) {
        throw Calls.error(
            Status.INVALID_ARGUMENT,
            "unknown parameter '%s'; the parameters are %s",
            key,
            String.join(", ", KEYS));
      }
    }
    Map<Setting, Long> settings = new EnumMap<>(Setting.class);
    for (Setting setting : SETTINGS) {
      String text = given.get(setting.key());
      if (text != null) {
        settings.put(setting, SettingText.parse(setting, text));
      }
    }
    settings.values().removeIf(value -> value == Setting.INHERIT);
    String mode = given.getOrDefault("mode", "0777").strip();
    if (!mode.matches("0?[0-7]{3,4}")) {
      throw Calls.error(
          Status.INVALID_ARGUMENT,
          "invalid value '%s' for mode; use an octal number such as 0770",
          mode);
    }
    return new VolumeParameters(
        Integer.parseInt(mode, 8),
        id(given, "uid"),
        id(given, "gid"),
        Collections.unmodifiableMap(settings));
  }

  private static int id(Map<String, String> given, String key) {
    String text = given.getOrDefault(key, "0").strip();
    if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > ID_MAX) {
      throw Calls.error(
          Status.INVALID_ARGUMENT,
          "invalid value '%s' for %s; use a number up to %d",
          text,
          key,
          ID_MAX);
    }
    return Integer.parseUnsignedInt(text);
  }

  /** Equal for equal parameters, in later versions too: it is stored with the volume. */
  String text() {
    return "mode=%04o uid=%s gid=%s"
            .formatted(mode, Integer.toUnsignedString(uid), Integer.toUnsignedString(gid))
        + settings.entrySet().stream()
            .map(
                entry ->
                    " "
                        + entry.getKey().key()
                        + "="
                        + SettingText.format(entry.getKey(), entry.getValue()))
            .sorted()
            .collect(Collectors.joining());
  }
}
