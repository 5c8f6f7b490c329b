package io.distfs.rules.audit;

import io.distfs.rules.row.AuditRow;
import io.distfs.rules.row.AuditSubject;
import io.distfs.rules.row.ScopeField;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingText;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.BackupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Words the rows of the audit log. A refused command may hold any numbers, and none of them may
 * make the log unreadable. Stateless.
 */
final class AuditText {
  /** A thousand years. */
  private static final long SPAN_SECONDS_MAX = 1000L * 365 * 86_400;

  /** No valid name is longer. Escaped, it still fits the text field of a message. */
  private static final int NAME_BYTES_MAX = 255;

  private AuditText() {}

  /** The field {@code action} of {@code distfs audit}; programs rely on these words. */
  static String action(AuditSubject.Kind kind) {
    return switch (kind) {
      case SNAPSHOT_CREATE -> "snapshot-create";
      case SNAPSHOT_DELETE -> "snapshot-delete";
      case SETTINGS -> "settings";
      case TRASH_EMPTY -> "trash-empty";
      case TOKEN_CREATE -> "token-create";
      case TOKEN_REVOKE -> "token-revoke";
      case MOUNT_KEY_ADD, SERVER_KEY_ADD -> "key-add";
      case KEY_REMOVE -> "key-remove";
      case SERVER_JOIN,
          SERVER_REPLACE,
          SERVER_PAIR,
          SERVER_COPIES,
          SERVER_CANCEL_JOIN,
          SERVER_DRAIN,
          SERVER_QUIET,
          SERVER_REMOVE ->
          "server";
      case STORE_ADD, STORE_UPDATE, STORE_REMOVE, STORE_ADOPT, STORE_KEY_SHOW -> "store";
      case BACKUP_DELETE -> "backup-delete";
      case UPGRADE -> "upgrade";
    };
  }

  static String detail(AuditRow row) {
    long directory = row.subject().directory();
    boolean lacksPath = directory != 0 && row.path().length() == 0;
    return what(row.subject(), row.granted()) + (lacksPath ? ", in inode " + directory : "");
  }

  private static String what(AuditSubject subject, long granted) {
    String name = name(subject);
    List<Long> numbers = subject.numbers();
    long first = numbers.isEmpty() ? 0 : numbers.getFirst();
    long second = numbers.size() < 2 ? 0 : numbers.get(1);
    return switch (subject.kind()) {
      case SNAPSHOT_CREATE, SNAPSHOT_DELETE -> name;
      case SETTINGS -> settings(numbers);
      case TRASH_EMPTY ->
          (numbers.size() < 2 ? "all files" : "files of user " + second)
              + (first == 0 ? "" : " older than " + span(first));
      case TOKEN_CREATE ->
          "%s for a %s, valid for %s"
                  .formatted(numbered("token", granted), role(first), span(second))
              + (numbers.get(2) == IssuedToken.ANY_NUMBER ? "" : ", uses: " + numbers.get(2))
              + scope(subject.name());
      case TOKEN_REVOKE -> "token " + first;
      case MOUNT_KEY_ADD -> numbered("key", granted) + " for a mount on " + name + byToken(first);
      case SERVER_KEY_ADD -> numbered("key", granted) + " for server " + first + " on " + name;
      case KEY_REMOVE -> first == 0 ? "an unknown key" : "key " + first + " of " + name;
      case SERVER_JOIN ->
          "join %s on %s".formatted(numbered("server", granted), name)
              + (second == 0 ? "" : " in place of server " + second)
              + byToken(first);
      case SERVER_REPLACE ->
          "admit %s in place of the one at %s port %s"
              .formatted(numbered("server", granted), name, first);
      case SERVER_PAIR -> "form a two-server cluster";
      case SERVER_COPIES -> "set copies to " + (first == 0 ? "auto" : String.valueOf(first));
      case SERVER_CANCEL_JOIN -> "cancel the join of server " + first;
      case SERVER_DRAIN -> (second == 0 ? "cancel the drain of server " : "drain server ") + first;
      case SERVER_QUIET ->
          second == 0
              ? "end the quiet time of server " + first
              : "quiet server " + first + " for " + span(second);
      case SERVER_REMOVE -> "remove server " + first;
      case STORE_ADD -> "add " + name;
      case STORE_UPDATE -> "update " + name;
      case STORE_REMOVE -> "remove " + name;
      case STORE_ADOPT -> "adopt " + name;
      case STORE_KEY_SHOW -> "show the cluster key";
      case BACKUP_DELETE -> backup(first, second) + " in " + name;
      case UPGRADE -> "feature level " + first;
    };
  }

  private static String name(AuditSubject subject) {
    ByteString name = subject.name();
    return name.length() <= NAME_BYTES_MAX
        ? Printable.of(name)
        : Printable.of(ByteString.wrap(Arrays.copyOf(name.toByteArray(), NAME_BYTES_MAX))) + "...";
  }

  private static String settings(List<Long> numbers) {
    List<String> words = new ArrayList<>();
    if (numbers.getFirst() == SettingsOwner.Kind.USER.tag()) {
      words.add("user " + numbers.get(1) + ":");
    } else if (numbers.getFirst() == SettingsOwner.Kind.GROUP.tag()) {
      words.add("group " + numbers.get(1) + ":");
    }
    for (int i = 2; i + 1 < numbers.size(); i += 2) {
      words.add(assignment(numbers.get(i).intValue(), numbers.get(i + 1)));
    }
    return String.join(" ", words);
  }

  private static String assignment(int tag, long value) {
    Setting setting = Setting.ofTag(tag);
    if (setting == null) {
      return "setting-" + tag + "=" + value;
    }
    if (value == Setting.INHERIT) {
      return setting.key() + "=inherit";
    }
    return setting.key()
        + "="
        + (setting.accepts(value) ? SettingText.format(setting, value) : String.valueOf(value));
  }

  /** A refused command has no number. */
  private static String numbered(String noun, long granted) {
    return granted == 0 ? "a " + noun : noun + " " + granted;
  }

  private static String scope(ByteString stored) {
    if (stored.length() == 0) {
      return "";
    }
    List<String> words = ScopeField.decode(stored).words();
    return words.isEmpty() ? ", scoped" : ", scoped: " + String.join(", ", words);
  }

  private static String byToken(long token) {
    return token == 0 ? "" : ", by token " + token;
  }

  private static String role(long number) {
    return Stream.of(Token.Role.values())
        .filter(role -> role.number() == number)
        .map(Token.Role::word)
        .findAny()
        .orElse("role " + number);
  }

  private static String span(long seconds) {
    return seconds < 0 || seconds > SPAN_SECONDS_MAX
        ? seconds + "s"
        : TimeSpan.text(Duration.ofSeconds(seconds));
  }

  private static String backup(long seconds, long salt) {
    return seconds < 0 || seconds > SPAN_SECONDS_MAX
        ? "an invalid ID"
        : new BackupId(seconds, (int) salt).toString();
  }
}
