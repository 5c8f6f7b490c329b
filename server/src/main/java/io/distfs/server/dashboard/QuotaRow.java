package io.distfs.server.dashboard;

import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A quota on the page; {@code path} is null unless it is a directory's. */
record QuotaRow(Quota quota, @Nullable String path) {

  /** The used fraction of the tighter limit. */
  static double fullness(Quota quota) {
    return Math.max(
        fraction(quota.bytes(), quota.bytesLimit()), fraction(quota.files(), quota.filesLimit()));
  }

  private static double fraction(long used, long limit) {
    return limit == Setting.OFF ? 0 : (double) used / limit;
  }

  Map<String, Object> json() {
    String number = quota.owner().kind().name().toLowerCase(Locale.ROOT) + " " + quota.owner().id();
    return Map.of(
        "owner",
        path != null ? path : number,
        "fullness",
        fullness(quota),
        "bytes",
        quota.bytes(),
        "bytesLimit",
        quota.bytesLimit(),
        "files",
        quota.files(),
        "filesLimit",
        quota.filesLimit());
  }
}
