package io.distfs.shared.mount;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The mounts that this process sees, as {@code /proc/self/mounts} lists them. Immutable. */
public final class MountTable {
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");
  private static final Path TABLE = Path.of("/proc/self/mounts");
  private static final int FIELDS_MIN = 4;

  private static final Path DEVICES = Path.of("/proc/self/mountinfo");
  private static final int DEVICES_NUMBER = 2;
  private static final int DEVICES_POINT = 4;

  private final List<Mounted> mounts;

  private MountTable(List<Mounted> mounts) {
    this.mounts = List.copyOf(mounts);
  }

  /**
   * One line of the table.
   *
   * @param point its path, a character for each byte
   * @param options separated by commas
   */
  public record Mounted(String source, String point, String type, String options) {
    /** Whether it is of DistFS. */
    public boolean isOurs() {
      return MountTable.isOurs(type);
    }
  }

  static boolean isOurs(String type) {
    return type.equals("fuse.distfs") || type.equals("fuseblk.distfs");
  }

  /** The table now. Read without touching any mount: a dead one would fail or hang. */
  public static MountTable read() throws IOException {
    return parse(Files.readAllLines(TABLE, StandardCharsets.ISO_8859_1));
  }

  /** The table in these lines, proc(5); a character stands for each byte. */
  public static MountTable parse(List<String> lines) {
    List<Mounted> mounts = new ArrayList<>();
    for (String line : lines) {
      String[] fields = line.split(" ", -1);
      if (fields.length >= FIELDS_MIN) {
        mounts.add(new Mounted(unescaped(fields[0]), unescaped(fields[1]), fields[2], fields[3]));
      }
    }
    return new MountTable(mounts);
  }

  /**
   * The number of the device mounted last on a path, {@code major:minor}: another one means another
   * mount. Read without touching any.
   */
  public static Optional<String> deviceOn(Path point) throws IOException {
    return deviceOn(point, Files.readAllLines(DEVICES, StandardCharsets.ISO_8859_1));
  }

  /** As that, in lines of {@code /proc/self/mountinfo}, proc(5). */
  static Optional<String> deviceOn(Path point, List<String> lines) {
    String text = bytesOf(point);
    return lines.stream()
        .map(line -> line.split(" ", -1))
        .filter(fields -> fields.length > DEVICES_POINT)
        .filter(fields -> unescaped(fields[DEVICES_POINT]).equals(text))
        .map(fields -> fields[DEVICES_NUMBER])
        .reduce((first, last) -> last);
  }

  /** All of it, in the order of mounting. */
  public List<Mounted> all() {
    return mounts;
  }

  /** What is mounted on a path, the last mount if there are several. */
  public Optional<Mounted> on(Path point) {
    String text = bytesOf(point);
    return mounts.stream().filter(m -> m.point().equals(text)).reduce((first, last) -> last);
  }

  private static String bytesOf(Path point) {
    byte[] bytes = point.toString().getBytes(StandardCharsets.UTF_8);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /**
   * proc(5), fstab(5): space, tab, newline and backslash stand as {@code \ooo}. Any other backslash
   * is kept, since people write fstab by hand.
   */
  public static String unescaped(String field) {
    return ESCAPE
        .matcher(field)
        .replaceAll(
            code ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }
}
