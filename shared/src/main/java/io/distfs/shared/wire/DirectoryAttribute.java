package io.distfs.shared.wire;

import io.distfs.shared.Supported;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The read-only, unlisted attribute by which a mount shows a directory's settings to any user. Its
 * value is UTF-8 text with one line for each key: the key, the value and, unless that is the
 * default, the path of the directory that sets it, separated by tabs. The keys of soft limits,
 * storage classes and backups appear only if they are set. Stateless.
 */
public final class DirectoryAttribute {
  /** Without the namespace, as Java names user attributes. */
  public static final String SHORT_NAME = "distfs.directory";

  /** The attribute's name. */
  public static final ByteString NAME = ByteString.of("user." + SHORT_NAME);

  /** The keys of the usage below the directory; present once it is counted. */
  public static final String BYTES = "bytes";

  /** See {@link #BYTES}. */
  public static final String FILES = "files";

  private DirectoryAttribute() {}

  /**
   * One line.
   *
   * @param from null for a default
   */
  @Supported
  public record Line(String key, String value, @Nullable String from) {}

  /**
   * Queries the settings of a directory.
   *
   * @param leader throws refusals
   */
  public static List<Line> describe(InodeId directory, Function<Query, Answer> leader) {
    EffectiveSettings settings =
        ((Answer.Settings) leader.apply(new Query.GetSettings(directory))).settings();
    List<Line> lines = new ArrayList<>();
    for (Setting setting : Setting.values()) {
      EffectiveSettings.Value found = settings.values().get(setting);
      if (found == null && (setting.isSoft() || setting.isOfStorage() || setting.isOfBackups())) {
        continue;
      }
      lines.add(
          new Line(
              setting.key(),
              SettingText.format(setting, settings.get(setting)),
              found == null ? null : origin(found.from(), leader)));
    }
    return lines;
  }

  /** As {@link #describe}, followed by the usage. */
  public static List<Line> describeWithUsage(InodeId directory, Function<Query, Answer> leader) {
    List<Line> lines = describe(directory, leader);
    if (leader.apply(new Query.GetUsage(directory)) instanceof Answer.Usage usage
        && usage.inodesToCount() == 0) {
      for (Quota own : usage.quotas()) {
        lines.add(new Line(BYTES, Long.toString(own.bytes()), null));
        lines.add(new Line(FILES, Long.toString(own.files()), null));
      }
    }
    return lines;
  }

  /** The path of a directory from the filesystem's root, as one line of text. */
  public static String path(InodeId directory, Function<Query, Answer> leader) {
    ByteString path = ((Answer.Bytes) leader.apply(new Query.GetPath(directory))).bytes();
    return FileName.printable(path.toByteArray());
  }

  /** The attribute's value. */
  public static ByteString encode(List<Line> lines) {
    StringBuilder text = new StringBuilder();
    for (Line line : lines) {
      text.append(line.key).append('\t').append(line.value);
      text.append(line.from == null ? "" : "\t" + line.from).append('\n');
    }
    return ByteString.of(text.toString());
  }

  /** Reverses {@link #encode}. */
  public static List<Line> decode(ByteBuffer value) {
    return StandardCharsets.UTF_8
        .decode(value)
        .toString()
        .lines()
        .map(line -> line.split("\t", 3))
        .filter(fields -> fields.length > 1)
        .map(fields -> new Line(fields[0], fields[1], fields.length > 2 ? fields[2] : null))
        .toList();
  }

  private static String origin(InodeId directory, Function<Query, Answer> leader) {
    return directory.equals(EffectiveSettings.ABOVE_TREE) ? "(above /)" : path(directory, leader);
  }
}
