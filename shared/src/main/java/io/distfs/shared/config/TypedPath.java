package io.distfs.shared.config;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.input.TypedText;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads paths as people type them where no shell does: {@code ~/x} and {@code $HOME/x} are below
 * the home of whoever runs the program. Stateless.
 */
public final class TypedPath {
  private static final Pattern HOME = Pattern.compile("(~|\\$HOME|\\$\\{HOME})(/.*)?");
  private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+|\\{.*)");

  /** Of lists, URLs and Windows: as names of files they would be made in the current folder. */
  private static final Pattern NOT_MEANT = Pattern.compile(".*[,;]|\\w+://.*|[A-Za-z]:[/\\\\].*");

  private TypedPath() {}

  /**
   * A path out of the command line, of which a shell has read all but what stands after "=".
   *
   * @throws FsException EINVAL if there is no home, or it is no path
   */
  public static Path ofArgument(String text) {
    Matcher home = HOME.matcher(text);
    try {
      return Path.of(home.matches() ? home() + (home.group(2) == null ? "" : home.group(2)) : text);
    } catch (InvalidPathException e) {
      throw new FsException(Errno.EINVAL, "not a path: '" + text + "'", e);
    }
  }

  /**
   * A path out of a configuration, or null if it is none.
   *
   * @throws FsException EINVAL with the reason where one would guess
   */
  static @Nullable Path ofValue(String text) {
    if (text.isEmpty()
        || text.indexOf('\0') >= 0
        || TypedText.isHalfQuoted(text)
        || NOT_MEANT.matcher(text).matches()) {
      return null;
    }
    boolean isHome = HOME.matcher(text).matches();
    if (!isHome && (VARIABLE.matcher(text).find() || text.startsWith("~"))) {
      throw new FsException(
          Errno.EINVAL, "have '" + text + "', want a path with no more than ~ or $HOME in front");
    }
    return ofArgument(text);
  }

  private static String home() {
    String named = System.getenv("HOME");
    String home = named == null || named.isEmpty() ? System.getProperty("user.home") : named;
    if (!home.startsWith("/") || !Files.isDirectory(Path.of(home))) {
      throw new FsException(Errno.EINVAL, "this user has no home directory, want an absolute path");
    }
    return home;
  }
}
