package io.distfs.shared.key;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.input.TextFile;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a token from a file or a terminal, never from an argument or a variable, which other users
 * can read. Stateless.
 */
public final class TokenInput {
  /** The error for a token on the command line. */
  public static final String NOT_AN_ARGUMENT =
      "a token is not accepted on the command line, where other users can read it: paste it at the"
          + " prompt, or save it and give the file's name to --token-file (- for standard input)";

  /** Enough for a mail with its headers. */
  private static final int BYTES_MAX = 64 << 10;

  /** The version and the high byte of the number encode as "AQ", or "Ag" with a scope. */
  private static final Pattern TOKEN = Pattern.compile("(?i:distfs-(mount|server)-)A[Qg][\\w-]{8}");

  private TokenInput() {}

  /** Whether an argument has a token. To be asked before parsing, whose errors quote arguments. */
  public static boolean isAmong(String... arguments) {
    return Stream.of(arguments).anyMatch(TOKEN.asPredicate());
  }

  /**
   * The token in a {@link TextFile}.
   *
   * @throws FsException EINVAL with the file's name and the cause
   */
  public static Token read(Path file) {
    if (!Files.exists(file)) {
      throw new FsException(Errno.EINVAL, "the token file " + file + " is missing");
    }
    try (InputStream in = Files.newInputStream(file)) {
      return Token.parse(TextFile.decode(in.readNBytes(BYTES_MAX)).text());
    } catch (IOException | FsException e) {
      throw new FsException(
          Errno.EINVAL, "cannot read a token from " + file + ": " + Reasons.of(e), e);
    }
  }

  /**
   * Prompts for a token without echo; null if there is no terminal.
   *
   * @throws FsException EINVAL if the input ends without a valid token
   */
  @SuppressWarnings("SystemConsoleNull") // it is null again since JDK 25
  public static @Nullable Token ask() {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      return null;
    }
    Token token = ask(prompt -> nextLine(console, prompt));
    while (isPasting()) { // the shell would run the rest of the paste
      char[] _ = console.readPassword();
    }
    return token;
  }

  /** Collects lines until they hold a token, since a pasted one may be wrapped. Null ends them. */
  static Token ask(Function<String, @Nullable String> prompter) {
    StringBuilder text = new StringBuilder();
    String line = prompter.apply("Token: ");
    while (line != null && text.length() < BYTES_MAX) {
      text.append(line).append('\n');
      try {
        return Token.parse(text.toString());
      } catch (FsException _) { // reported below, unless a further line completes it
        line = prompter.apply("Rest of the token, then Enter: ");
      }
    }
    return Token.parse(text.toString());
  }

  /** An empty line ends the input, unless it is inside a paste. */
  private static @Nullable String nextLine(Console console, String prompt) {
    char[] line = console.readPassword("%s", prompt);
    return line == null || (line.length == 0 && !isPasting()) ? null : new String(line);
  }

  private static boolean isPasting() {
    try {
      return System.in.available() > 0;
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot read the terminal: " + Reasons.of(e), e);
    }
  }
}
