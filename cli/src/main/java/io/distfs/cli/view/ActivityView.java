package io.distfs.cli.view;

import io.distfs.shared.maintenance.Activity;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Background work with its time to go. Stateless. */
public final class ActivityView {
  private ActivityView() {}

  /** One line of progress; figures that are unknown are left out. */
  public static String line(String detail, long bytesLeft, long secondsLeft) {
    return detail
        + (bytesLeft > 0 ? ", " + Units.bytes(bytesLeft) + " to go" : "")
        + (secondsLeft >= 0 ? ", about " + Units.duration(secondsLeft) : "");
  }

  static String text(Activity activity) {
    return line(activity.detail(), activity.bytesLeft(), activity.secondsLeft());
  }

  static Map<String, @Nullable Object> json(Activity activity) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("name", activity.name());
    json.put("detail", activity.detail());
    json.put("bytesLeft", activity.bytesLeft());
    json.put("secondsLeft", activity.secondsLeft() < 0 ? null : activity.secondsLeft());
    return json;
  }
}
