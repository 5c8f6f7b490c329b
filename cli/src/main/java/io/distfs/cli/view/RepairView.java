package io.distfs.cli.view;

import io.distfs.shared.message.RepairStatus;
import java.util.ArrayList;
import java.util.List;

/** How far lacking copies are made anew, as the operator sees it. Immutable. */
record RepairView(RepairStatus status) {
  /** One line. */
  String text() {
    if (status.isWhole()) {
      return "every block has its copies";
    }
    List<String> parts = new ArrayList<>();
    parts.add(Units.bytes(status.bytesToCopy()) + " to copy" + pace());
    if (status.withOneCopy() > 0) {
      parts.add(blocks(status.withOneCopy()) + " one copy");
    }
    if (status.withFewerCopies() > 0) {
      parts.add(blocks(status.withFewerCopies()) + " fewer copies than wanted");
    }
    return String.join("; ", parts);
  }

  private String pace() {
    long speed = status.bytesPerSecond();
    if (speed == 0) {
      return ", waiting for a server to take them";
    }
    return " at "
        + Units.bytes(speed)
        + "/s, about "
        + Units.duration(status.bytesToCopy() / speed);
  }

  private static String blocks(long count) {
    return count == 1 ? "1 block has" : Units.count(count) + " blocks have";
  }
}
