package io.distfs.server.command;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.Token;
import io.distfs.shared.key.TokenInput;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The token that somebody gives to {@code join}. Read once: standard input has it once only. */
final class GivenToken {
  private static final Path STANDARD_INPUT = Path.of("/dev/stdin");
  private static final long PAUSE_MILLIS = 500;

  private final @Nullable Path file;
  private @Nullable Token token;

  /**
   * @param file - for standard input; null to ask at the terminal
   */
  GivenToken(@Nullable String file) {
    this.file = file == null ? null : file.equals("-") ? STANDARD_INPUT : Path.of(file);
  }

  /** What is in the file, if there is one; nobody is asked. */
  @Nullable Token atHand() {
    return file != null && isWritten(file) ? get() : null;
  }

  /**
   * Waits for the file, or asks.
   *
   * @param untilNanos by {@link System#nanoTime}
   */
  Token await(long untilNanos) throws InterruptedException {
    while (file != null && !isWritten(file) && System.nanoTime() - untilNanos < 0) {
      Thread.sleep(PAUSE_MILLIS);
    }
    return get();
  }

  /** A shell makes the file before the command that fills it has begun. A pipe has no length. */
  private static boolean isWritten(Path file) {
    return Files.isRegularFile(file) ? file.toFile().length() > 0 : Files.exists(file);
  }

  private Token get() {
    Token known = token;
    if (known == null) {
      known = file == null ? typed() : TokenInput.read(file);
      token = known;
    }
    return known;
  }

  private static Token typed() {
    Token typed = TokenInput.ask();
    if (typed == null) {
      throw new FsException(
          Errno.EINVAL,
          "a token is needed: run 'distfs token server' on a server of the cluster, and"
              + " pass it with --token-file FILE");
    }
    return typed;
  }
}
