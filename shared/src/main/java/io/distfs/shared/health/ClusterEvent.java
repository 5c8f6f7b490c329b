package io.distfs.shared.health;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened to a cluster. Immutable.
 *
 * @param millis Unix time by the clock of the server that noticed it
 * @param kind the word of a {@link Kind}, or of one that a later version adds
 * @param subject the term of an election; for a condition, its health code and what it applies to
 * @param server the ID of the server concerned, or 0
 * @param host that server's host name, or empty
 */
public record ClusterEvent(
    long millis,
    String kind,
    String subject,
    int server,
    String host,
    Severity severity,
    String message) {
  /** The history keeps so many. */
  public static final int EVENTS_MAX = 500;

  private static final int SUBJECT_CHARACTERS_MAX = 120;
  private static final int MESSAGE_CHARACTERS_MAX = 400;

  /** What this version records. */
  public enum Kind {
    ELECTED,
    LEADERLESS,
    JOINED,
    REMOVED,
    DOWN,
    UP,
    OUT,
    IN,
    RAISED,
    CLEARED;

    /** As it is stored and shown. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Shortens the texts, which bounds the history's size. */
  public ClusterEvent {
    subject = subjectOf(subject);
    host = ServerNames.printable(host);
    message =
        ServerNames.printable(
            message.substring(0, Math.min(message.length(), MESSAGE_CHARACTERS_MAX)));
  }

  /** A subject as an event keeps it: a long one ends in its hash, so that it stays distinct. */
  public static String subjectOf(String text) {
    return ServerNames.printable(
        text.length() <= SUBJECT_CHARACTERS_MAX
            ? text
            : text.substring(0, SUBJECT_CHARACTERS_MAX - Integer.SIZE / 4)
                + HexFormat.of().toHexDigits(text.hashCode()));
  }

  /** Whether it is of one of these kinds. */
  public boolean is(Kind... kinds) {
    return Stream.of(kinds).map(Kind::word).anyMatch(kind::equals);
  }

  /** The health code that it raised or cleared, or null. */
  public @Nullable String code() {
    return is(Kind.RAISED, Kind.CLEARED, Kind.DOWN, Kind.UP) ? subject.split(" ", 2)[0] : null;
  }

  /** A row of {@code distfs events --json}. */
  public Map<String, @Nullable Object> json() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("seconds", TimeUnit.MILLISECONDS.toSeconds(millis));
    json.put("kind", kind);
    json.put("severity", severity.word());
    json.put("code", code());
    json.put("server", server == 0 ? null : server);
    json.put("host", host.isEmpty() ? null : host);
    json.put("message", message);
    return json;
  }
}
