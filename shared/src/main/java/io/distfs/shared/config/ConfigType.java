package io.distfs.shared.config;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.input.TypedText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the values of a key look like: text to value, and in words what is wanted. Immutable.
 *
 * @param want completes "want …" in an error message
 * @param parser gives null for a text that is no such value
 */
public record ConfigType<T>(String want, Function<String, @Nullable T> parser) {

  private static final Set<String> NO_FILES =
      Set.of(
          "-",
          "auto",
          "console",
          "false",
          "journal",
          "journald",
          "no",
          "none",
          "off",
          "stderr",
          "stdout",
          "syslog");

  /** Any text but an empty one. */
  public static final ConfigType<String> TEXT =
      new ConfigType<>(
          "a text", text -> text.isEmpty() || TypedText.isHalfQuoted(text) ? null : text);

  /** {@code true} or {@code false}, and what people write for them. */
  public static final ConfigType<Boolean> FLAG =
      new ConfigType<>("true or false", ConfigType::flag);

  /** A file or folder; relative ones as the process sees them. */
  public static final ConfigType<Path> PATH = new ConfigType<>("a path", TypedPath::ofValue);

  /** Host and port. */
  public static final ConfigType<HostPort> ADDRESS = new ConfigType<>("host:port", HostPort::parse);

  /** Hosts and ports, at least one; see {@link HostPort#parseAll}, or a YAML list. */
  public static final ConfigType<List<HostPort>> ADDRESSES =
      new ConfigType<>("host:port,host:port,…", HostPort::parseAll);

  /** Distinct absolute paths, none inside another: separated by commas, or a YAML list. */
  public static ConfigType<List<Path>> directories(int countMax) {
    return new ConfigType<>(
        "up to "
            + countMax
            + " absolute paths with commas between them, none repeated or inside another",
        text -> {
          List<Path> paths = new ArrayList<>();
          for (String word : text.isBlank() ? new String[0] : text.split(",", -1)) {
            Path typed =
                word.strip().matches("(?s).*(\\p{Cntrl}|[ ;:]/).*")
                    ? null
                    : PATH.parse(word.strip());
            Path path = typed == null ? Path.of("") : typed.normalize();
            if (!path.isAbsolute()
                || paths.stream()
                    .anyMatch(other -> other.startsWith(path) || path.startsWith(other))) {
              return null;
            }
            paths.add(path);
          }
          return paths.size() > countMax ? null : List.copyOf(paths);
        });
  }

  /** A whole number within bounds, both included. */
  public static ConfigType<Integer> integer(int min, int max) {
    return new ConfigType<>(
        "a whole number " + min + ".." + max,
        text -> {
          Long value = number(text);
          return value == null || value < min || value > max ? null : (Integer) value.intValue();
        });
  }

  /** A size in bytes within bounds, both included: {@code 64KiB}, {@code 10GiB}. */
  public static ConfigType<Long> bytes(long min, long max) {
    return new ConfigType<>(
        "a size such as 64KiB or 10GiB, " + ByteSize.text(min) + ".." + ByteSize.text(max),
        text -> within(ByteSize.parse(text), min, max));
  }

  /** A time span within bounds, both included: {@code 500ms}, {@code 30s}. */
  public static ConfigType<Duration> duration(Duration min, Duration max) {
    return new ConfigType<>(
        "a time such as 500ms, 30s or 5m, " + TimeSpan.text(min) + ".." + TimeSpan.text(max),
        text -> within(TimeSpan.parse(text), min, max));
  }

  /** One of these words, written as {@code lower-case-with-dashes}. */
  public static <E extends Enum<E>> ConfigType<E> choice(Class<E> words) {
    List<E> all = List.of(words.getEnumConstants());
    String want = String.join(", ", all.stream().map(ConfigType::word).toList());
    return new ConfigType<>(
        "one of " + want,
        text -> all.stream().filter(e -> isWord(word(e), text)).findFirst().orElse(null));
  }

  /** A type with one word more, which stands for a value of its own. */
  public static <T> ConfigType<T> orWord(String word, T meaning, ConfigType<T> type) {
    return new ConfigType<>(
        word + ", or " + type.want(), text -> isWord(word, text) ? meaning : type.parse(text));
  }

  /** A type with one word more, which stands for nothing said. */
  public static <T> ConfigType<Optional<T>> orNone(String word, ConfigType<T> type) {
    return new ConfigType<>(
        word + ", or " + type.want(),
        text -> {
          if (isWord(word, text)) {
            return Optional.empty();
          }
          T value = type.parse(text);
          return value == null ? null : Optional.of(value);
        });
  }

  /** A path or a word, which stands for none; but no other word for where a log may go. */
  public static ConfigType<Optional<Path>> pathOr(String word) {
    return new ConfigType<>(
        word + ", or a path",
        text -> {
          if (isWord(word, text)) {
            return Optional.empty();
          }
          Path path = NO_FILES.contains(text.toLowerCase(Locale.ROOT)) ? null : PATH.parse(text);
          return path == null ? null : Optional.of(path);
        });
  }

  /**
   * The value of a text, or null if it is none.
   *
   * @throws FsException EINVAL with a reason that says more than {@link #want}
   */
  @Nullable T parse(String text) {
    return parser.apply(text);
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static boolean isWord(String word, String text) {
    return word.equals(text.toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  private static <C extends Comparable<C>> @Nullable C within(@Nullable C value, C min, C max) {
    return value == null || value.compareTo(min) < 0 || value.compareTo(max) > 0 ? null : value;
  }

  private static @Nullable Long number(String text) {
    try {
      return Long.valueOf(text);
    } catch (NumberFormatException _) {
      return null; // the caller names the text and what it wants
    }
  }

  private static @Nullable Boolean flag(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on", "y", "t", "1" -> Boolean.TRUE;
      case "false", "no", "off", "n", "f", "0" -> Boolean.FALSE;
      default -> null;
    };
  }
}
