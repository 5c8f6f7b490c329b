package io.distfs.cli.view;

import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Quotas with their usage.
 *
 * @param names the path or account name of each, in order
 */
public record QuotaView(Map<Quota, String> names) {
  /** {@code distfs quota list}. */
  public String table() {
    if (names.isEmpty()) {
      return "No quotas are set.\n";
    }
    TextTable table = new TextTable("KIND", "NAME", "SIZE", "LIMIT", "FILES", "LIMIT");
    names.forEach(
        (quota, name) ->
            table.row(
                kind(quota),
                name,
                Units.bytes(quota.bytes()),
                quota.bytesLimit() == Setting.OFF ? "-" : Units.bytes(quota.bytesLimit()),
                Units.count(quota.files()),
                quota.filesLimit() == Setting.OFF ? "-" : Units.count(quota.filesLimit())));
    return table.render();
  }

  /** With {@code --json}. */
  public Map<String, Object> json() {
    return Map.of("quotas", names.keySet().stream().map(this::json).toList());
  }

  private Map<String, @Nullable Object> json(Quota quota) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("kind", kind(quota));
    json.put("name", names.get(quota));
    json.put("bytes", quota.bytes());
    json.put("files", quota.files());
    json.put("bytesLimit", quota.bytesLimit() == Setting.OFF ? null : quota.bytesLimit());
    json.put("filesLimit", quota.filesLimit() == Setting.OFF ? null : quota.filesLimit());
    return json;
  }

  private static String kind(Quota quota) {
    return quota.owner().kind().name().toLowerCase(Locale.ROOT);
  }
}
