package io.distfs.cli.view;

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
        line -> table.row(line.key(), line.value(), Objects.toString(line.from(), "default")));
    return table.render();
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
