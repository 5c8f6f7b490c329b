package io.distfs.cli.view;

import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.Setting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Quotas with their usage.
 *
 * @param names the path or account name of each, in order
 * @param nowSeconds Unix time, for grace periods
 */
public record QuotaView(Map<QuotaStatus, String> names, long nowSeconds) {
  /** {@code distfs quota list}. */
  public String table() {
    if (names.isEmpty()) {
      return "No quotas are set.\n";
    }
    boolean hasSoft = names.keySet().stream().anyMatch(QuotaView::hasSoft);
    TextTable table =
        hasSoft
            ? new TextTable("KIND", "NAME", "SIZE", "LIMIT", "SOFT", "FILES", "LIMIT", "SOFT")
            : new TextTable("KIND", "NAME", "SIZE", "LIMIT", "FILES", "LIMIT");
    names.forEach(
        (status, name) -> {
          Quota quota = status.quota();
          List<String> cells = new ArrayList<>(List.of(kind(quota), name));
          cells.addAll(
              cells(
                  used(quota.bytes(), status.removed().bytes(), Units::bytes),
                  quota.bytesLimit(),
                  hasSoft ? status.bytes() : null,
                  Units::bytes));
          cells.addAll(
              cells(
                  used(quota.files(), status.removed().files(), Units::count),
                  quota.filesLimit(),
                  hasSoft ? status.files() : null,
                  Units::count));
          table.row(cells.toArray(String[]::new));
        });
    return table.render();
  }

  private static String used(long all, long removed, LongFunction<String> text) {
    return text.apply(all - removed)
        + (removed == 0 ? "" : " + " + text.apply(removed) + " removed");
  }

  private List<String> cells(
      String used, long hard, QuotaStatus.@Nullable Soft soft, LongFunction<String> text) {
    LongFunction<String> limit = value -> value == Setting.OFF ? "-" : text.apply(value);
    return soft == null
        ? List.of(used, limit.apply(hard))
        : List.of(used, limit.apply(hard), limit.apply(soft.limit()) + grace(soft));
  }

  private String grace(QuotaStatus.Soft soft) {
    long left = soft.graceEndSeconds() - nowSeconds;
    if (soft.graceEndSeconds() == 0) {
      return "";
    }
    return left > 0 ? " (" + Units.duration(left) + " left)" : " (enforced)";
  }

  private static boolean hasSoft(QuotaStatus status) {
    return status.bytes().limit() != Setting.OFF || status.files().limit() != Setting.OFF;
  }

  /** With {@code --json}. */
  public Map<String, Object> json() {
    return Map.of("quotas", names.keySet().stream().map(this::json).toList());
  }

  private Map<String, @Nullable Object> json(QuotaStatus status) {
    Quota quota = status.quota();
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("kind", kind(quota));
    json.put("name", names.get(status));
    json.put("bytes", quota.bytes() - status.removed().bytes());
    json.put("files", quota.files() - status.removed().files());
    json.put("bytesLimit", orNull(quota.bytesLimit()));
    json.put("filesLimit", orNull(quota.filesLimit()));
    if (status.removed().files() > 0) {
      json.put("removedBytes", status.removed().bytes());
      json.put("removedFiles", status.removed().files());
    }
    if (hasSoft(status)) {
      json.put("bytesSoftLimit", orNull(status.bytes().limit()));
      json.put("filesSoftLimit", orNull(status.files().limit()));
      json.put("bytesGraceEnd", orNull(status.bytes().graceEndSeconds()));
      json.put("filesGraceEnd", orNull(status.files().graceEndSeconds()));
    }
    return json;
  }

  private static @Nullable Long orNull(long value) {
    return value == 0 ? null : value;
  }

  private static String kind(Quota quota) {
    return quota.owner().kind().name().toLowerCase(Locale.ROOT);
  }
}
