package io.distfs.shared.mount;

import io.distfs.shared.libc.Accounts;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The mounts that a process sees, from proc_pid_mountinfo(5). Immutable. */
public final class MountTable {
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /** It ends the optional fields. No other field contains a space. */
  private static final String SEPARATOR = " - ";

  private static final String OWNER = "user_id=";

  private final List<Mounted> mounts;

  private MountTable(List<Mounted> mounts) {
    this.mounts = List.copyOf(mounts);
  }

  /**
   * One line of the table. Its texts have a character for each byte; see {@link #decoded}.
   *
   * @param device {@code major:minor}
   * @param root the directory of the filesystem that is at the mount point
   * @param options first {@code ro} or {@code rw}, then those of the mount and of its filesystem
   */
  public record Mounted(
      int id,
      int parentId,
      String device,
      String root,
      String point,
      String type,
      String source,
      List<String> options) {
    /** Whether it is of DistFS. */
    public boolean isOurs() {
      return type.equals("fuse.distfs") || type.equals("fuseblk.distfs");
    }

    /** The user who made a FUSE mount; root for other mounts. */
    public int owner() {
      return options.stream()
          .filter(option -> option.startsWith(OWNER))
          .mapToInt(option -> Integer.parseUnsignedInt(option.substring(OWNER.length())))
          .findFirst()
          .orElse(Accounts.ROOT);
    }
  }

  /** The table of this process. Read without touching any mount: a dead one would fail or hang. */
  public static MountTable read() throws IOException {
    return parse(ProcessFiles.SELF.mountInfo());
  }

  /** The table in these lines, which have a character for each byte. */
  public static MountTable parse(List<String> lines) {
    return new MountTable(lines.stream().map(MountTable::parseLine).toList());
  }

  /** {@code ID PARENT DEVICE ROOT POINT OPTIONS [OPTIONAL...] - TYPE SOURCE OPTIONS} */
  private static Mounted parseLine(String line) {
    String[] halves = line.split(SEPARATOR, 2);
    String[] mount = halves[0].split(" ", -1);
    String[] filesystem = halves[1].split(" ", 3);
    List<String> options = new ArrayList<>(List.of((mount[5] + "," + filesystem[2]).split(",")));
    String access = options.contains("ro") ? "ro" : "rw"; // either of the two may forbid writes
    options.removeAll(List.of("ro", "rw"));
    options.addFirst(access);
    return new Mounted(
        Integer.parseInt(mount[0]),
        Integer.parseInt(mount[1]),
        mount[2],
        unescaped(mount[3]),
        unescaped(mount[4]),
        filesystem[0],
        unescaped(filesystem[1]),
        List.copyOf(options));
  }

  /** The device mounted last on a path: another number means another mount. */
  public static Optional<String> deviceOn(Path point) throws IOException {
    return read().on(point).map(Mounted::device);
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

  /** The mount with the longest mount point above an absolute, normalized path. */
  Optional<Mounted> holding(Path path) {
    return Stream.iterate(path, Objects::nonNull, Path::getParent)
        .flatMap(point -> on(point).stream())
        .findFirst();
  }

  /** A text of {@link Mounted}, as Java reads paths. */
  public static String decoded(String bytes) {
    return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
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
