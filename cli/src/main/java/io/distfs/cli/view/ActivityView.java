package io.distfs.cli.view;

import io.distfs.shared.maintenance.Activity;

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
}
