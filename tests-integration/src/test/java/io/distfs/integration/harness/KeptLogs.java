package io.distfs.integration.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Copies the logs of a failed test's servers and mounts before its directory is deleted. The
 * failure then names the copies, the machine's load and the latest elections. JUnit finds it as a
 * service. Thread-safe.
 */
public final class KeptLogs
    implements TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {
  private static final Pattern ELECTION = Pattern.compile("leading in term|no longer leading");
  private static final int ELECTIONS_MAX = 6;

  /** Those of finished tests are gone with their directories. */
  private static final Set<Path> LOGS = new ConcurrentSkipListSet<>();

  /** Not a failure: the only way to add text to one. scripts/reports.bash prints it. */
  private static final class Evidence extends Exception {
    private static final long serialVersionUID = 1;

    Evidence(String text) {
      super(text, null, false, false);
    }
  }

  /** Keeps this file if a test fails while it exists. */
  public static void watch(Path log) {
    LOGS.add(log.toAbsolutePath());
  }

  @Override
  public void handleTestExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw withLogs(test, failure);
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw withLogs(test, failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw withLogs(test, failure);
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw withLogs(test, failure);
  }

  @Override
  public void handleAfterAllMethodExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw withLogs(test, failure);
  }

  /** Keeps the logs for a failure that no handler sees, such as that of another extension. */
  public static Throwable withLogs(ExtensionContext test, Throwable failure) {
    LOGS.removeIf(log -> !Files.exists(log));
    if (!LOGS.isEmpty() && !(failure instanceof TestAbortedException)) {
      try {
        failure.addSuppressed(new Evidence(keep(test.getRequiredTestClass().getSimpleName())));
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
    return failure;
  }

  private static String keep(String testClass) throws IOException {
    Path all = Files.createDirectories(Checkout.file("target/failed-tests"));
    Path kept = Files.createTempDirectory(all, testClass + "-");
    String load = Files.readString(Path.of("/proc/loadavg")).strip();
    StringBuilder text = new StringBuilder("logs: %s; load: %s".formatted(kept, load));
    for (Path log : LOGS) {
      Path copy = kept.resolve(withoutTemporaryPrefix(log).replace('/', '-'));
      Files.copy(log, copy, StandardCopyOption.REPLACE_EXISTING);
      latestElections(copy)
          .forEach(line -> text.append("%n%s: %s".formatted(copy.getFileName(), line)));
    }
    return text.toString();
  }

  private static String withoutTemporaryPrefix(Path log) {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    return (log.startsWith(temporary) ? temporary : log.getRoot()).relativize(log).toString();
  }

  private static List<String> latestElections(Path log) throws IOException {
    try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
      List<String> found = lines.filter(ELECTION.asPredicate()).toList();
      return found.subList(Math.max(0, found.size() - ELECTIONS_MAX), found.size());
    }
  }
}
