package io.distfs.cli.doctor;

import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Severity;
import io.distfs.shared.inspect.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What passed, what could not be checked, and what is wrong. Confined to one thread. */
public final class Findings {

  /** The stable codes of {@code distfs doctor}. */
  enum Code {
    FUSE_UNAVAILABLE,
    FUSE_REQUEST_TIMEOUT,
    KERNEL_OLD,
    LIMIT_LOW,
    CONFIG_INVALID,
    KEY_UNUSABLE,
    DATA_DIRECTORY,
    DATA_PERMISSIONS,
    DATA_FILESYSTEM,
    MOUNT_DEAD,
    MOUNT_BLOCKED,
    SERVER_UNREACHABLE,
    VERSION_MISMATCH,
    CLOCK_SKEW
  }

  /** One group of checks. */
  @FunctionalInterface
  interface Check {
    void run() throws IOException;
  }

  private final List<String> passed = new ArrayList<>();
  private final List<String> skipped = new ArrayList<>();
  private final List<HealthCheck> problems = new ArrayList<>();

  /** Runs a check. It passes unless it reports a problem, and is skipped if it throws. */
  void check(String subject, Check check) {
    int before = problems.size();
    try {
      check.run();
      if (problems.size() == before) {
        passed.add(subject);
      }
    } catch (IOException | FsException e) {
      skip(subject, Reasons.of(e));
    }
  }

  /** A fact that is no problem. */
  void note(String fact) {
    passed.add(fact);
  }

  void skip(String subject, String reason) {
    skipped.add(subject + ": " + reason);
  }

  void warning(Code code, String message, String remedy) {
    problems.add(new HealthCheck(code.name(), Severity.WARNING, safe(message), safe(remedy)));
  }

  void critical(Code code, String message, String remedy) {
    problems.add(new HealthCheck(code.name(), Severity.CRITICAL, safe(message), safe(remedy)));
  }

  // Messages quote configuration files and mount points.
  private static String safe(String text) {
    return Printable.of(Bundle.withoutTokens(text));
  }

  /** What is wrong. */
  public List<HealthCheck> problems() {
    return List.copyOf(problems);
  }

  /** The fields of {@code distfs health}, and the lists {@code passed} and {@code skipped}. */
  public Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>(new HealthReport(problems).json());
    json.put("passed", passed);
    json.put("skipped", skipped);
    return json;
  }

  /** One line per check, with the problems last. */
  public String text() {
    StringBuilder text = new StringBuilder();
    passed.forEach(subject -> text.append("passed   ").append(Printable.of(subject)).append('\n'));
    skipped.forEach(subject -> text.append("skipped  ").append(Printable.of(subject)).append('\n'));
    return text
        + "\n"
        + (problems.isEmpty()
            ? "No problems found.\n"
            : "this machine's " + new HealthReport(problems).text());
  }
}
