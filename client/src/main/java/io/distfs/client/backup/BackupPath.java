package io.distfs.client.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A path within a backup, as a user has typed it. Immutable. */
public record BackupPath(String text) {
  /** The whole backup. */
  public static final BackupPath ROOT = new BackupPath("");

  private static final Pattern ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");

  /** EINVAL for a path with "..", which a symlink could make mean anything. */
  public BackupPath {
    if (List.of(text.split("/", -1)).contains("..")) {
      throw new FsException(
          Errno.EINVAL,
          "a path in a backup cannot contain '..'; give it from the backup's directory");
    }
  }

  boolean isRoot() {
    return names(UTF_8.encode(text)).isEmpty();
  }

  /**
   * What it may mean, the most literal first: a path from the backup's directory, or one from the
   * filesystem's root. In both, bytes may be escaped as listings show them.
   */
  List<List<FileName>> readings(Head head) {
    List<FileName> directory = names(head.directory().asBuffer());
    String bytes = StandardCharsets.ISO_8859_1.decode(UTF_8.encode(text)).toString();
    String unescaped =
        ESCAPE
            .matcher(bytes)
            .replaceAll(
                escape ->
                    Matcher.quoteReplacement(
                        Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
    List<List<FileName>> all = new ArrayList<>();
    for (String each : List.of(bytes, unescaped)) {
      List<FileName> names = names(StandardCharsets.ISO_8859_1.encode(each));
      all.add(names);
      if (text.startsWith("/") && Collections.indexOfSubList(names, directory) == 0) {
        all.add(names.subList(directory.size(), names.size()));
      }
    }
    return all;
  }

  private static List<FileName> names(ByteBuffer path) {
    return Stream.of(StandardCharsets.ISO_8859_1.decode(path).toString().split("/", -1))
        .map(name -> name.getBytes(StandardCharsets.ISO_8859_1))
        .filter(name -> name.length > 0 && !FileName.isDots(name))
        .map(FileName::of)
        .toList();
  }
}
