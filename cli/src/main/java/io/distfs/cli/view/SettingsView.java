package io.distfs.cli.view;

import io.distfs.shared.config.ByteSize;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.wire.DirectoryAttribute;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The settings of a directory. Immutable. */
public record SettingsView(List<DirectoryAttribute.Line> lines) {
  /** {@code distfs get DIR}. */
  public String table() {
    TextTable table = new TextTable("KEY", "VALUE", "FROM");
    lines.forEach(
        line -> table.row(line.key(), readable(line), Objects.toString(line.from(), "default")));
    return table.render();
  }

  private static String readable(DirectoryAttribute.Line line) {
    boolean isSize =
        line.key().equals(Setting.QUOTA.key()) || line.key().equals(Setting.QUOTA_SOFT.key());
    Long bytes = isSize ? ByteSize.parse(line.value()) : null;
    return bytes == null ? line.value() : ByteSize.text(bytes);
  }

  /** {@code distfs get DIR KEY}. */
  public String values() {
    return lines.stream().map(line -> line.value() + "\n").collect(Collectors.joining());
  }

  /** With {@code --json}. */
  public Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    for (DirectoryAttribute.Line line : lines) {
      Map<String, @Nullable Object> setting = new LinkedHashMap<>();
      setting.put("value", line.value());
      setting.put("from", line.from());
      json.put(line.key(), setting);
    }
    return json;
  }
}
