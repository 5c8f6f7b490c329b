package io.distfs.client.machine;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.setting.SettingsOwner;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/** Names of users and groups, by getent(1), so that directory services count too. Stateless. */
public final class AccountNames {
  /** One more is -1, which chown(2) takes for "unchanged". */
  private static final long ID_MAX = 0xFFFF_FFFEL;

  private static final int ID_FIELD = 2;

  private AccountNames() {}

  /** The user or group with this name or number. EINVAL if there is none. */
  public static SettingsOwner parse(SettingsOwner.Kind kind, String text) throws IOException {
    if (text.matches("[0-9]{1,10}") && Long.parseLong(text) <= ID_MAX) {
      return new SettingsOwner(kind, Long.parseLong(text));
    }
    // getent would read these as numbers, modulo 2^32.
    List<String> fields = text.matches("\\s*[-+]?[0-9]*") ? List.of() : lookUp(kind, text);
    if (fields.size() <= ID_FIELD) {
      throw new FsException(
          Errno.EINVAL,
          "no %s '%s' on this machine; give a name or a numeric ID"
              .formatted(kind.name().toLowerCase(Locale.ROOT), text));
    }
    return new SettingsOwner(kind, Long.parseLong(fields.get(ID_FIELD)));
  }

  /** The name of a user or group, or its number if it has none here. */
  public static String name(SettingsOwner account) throws IOException {
    String number = Long.toString(account.id());
    List<String> fields = lookUp(account.kind(), number);
    return fields.size() <= ID_FIELD ? number : fields.getFirst();
  }

  private static List<String> lookUp(SettingsOwner.Kind kind, String key) throws IOException {
    String database = kind == SettingsOwner.Kind.USER ? "passwd" : "group";
    Process getent =
        new ProcessBuilder("getent", database, "--", key)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (InputStream out = getent.getInputStream()) {
      return List.of(new String(out.readAllBytes(), StandardCharsets.UTF_8).split(":", -1));
    }
  }
}
