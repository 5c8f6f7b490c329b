package io.distfs.server.disk;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The text of the systemd drop-in that gives the service its disks. Stateless. */
final class DropIn {
  private DropIn() {}

  /**
   * The drop-in; "-" lets the service start while a path is missing.
   *
   * @param disks the service starts after the mount of any directory in their paths, because {@code
   *     local-fs.target} does not wait for {@code nofail}. Units that do not exist are ignored
   * @param writable what the service may write to
   */
  static String text(List<Path> disks, List<Path> writable) {
    return "# Written by 'distfs-server init' and 'join' from 'disks' in server.yaml.\n[Unit]\n"
        + disks.stream()
            .flatMap(disk -> withAncestors(disk).stream())
            .distinct()
            .map(point -> "After=" + mountUnit(point) + "\n")
            .collect(Collectors.joining())
        + "[Service]\n"
        + writable.stream()
            .distinct()
            .map(path -> "ReadWritePaths=\"-" + quoted(path) + "\"\n")
            .collect(Collectors.joining());
  }

  private static List<Path> withAncestors(Path path) {
    List<Path> all = new ArrayList<>();
    for (Path at = path; at != null && at.getNameCount() > 0; at = at.getParent()) {
      all.addFirst(at);
    }
    return all;
  }

  private static String quoted(Path path) {
    return path.toString().replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%");
  }

  /** As {@code systemd-escape --path --suffix=mount}; see systemd.unit(5). */
  static String mountUnit(Path point) {
    StringBuilder name = new StringBuilder();
    for (byte each : point.toString().substring(1).getBytes(StandardCharsets.UTF_8)) {
      String character = String.valueOf((char) (each & 0xFF));
      if (each == '/') {
        name.append('-');
      } else if (character.matches(name.isEmpty() ? "[\\w:]" : "[\\w:.]")) {
        name.append(character);
      } else {
        name.append("\\x%02x".formatted(each));
      }
    }
    return name + ".mount";
  }
}
