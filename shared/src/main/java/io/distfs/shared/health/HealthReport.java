package io.distfs.shared.health;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Findings, the most severe first. Immutable. */
public record HealthReport(List<HealthCheck> checks) {
  public HealthReport {
    checks =
        checks.stream().sorted(Comparator.comparing(HealthCheck::severity).reversed()).toList();
  }

  /** The highest severity. */
  public Severity status() {
    return checks.isEmpty() ? Severity.OK : checks.getFirst().severity();
  }

  /** Whether there is a finding of that code. */
  public boolean has(HealthCode code) {
    return checks.stream().anyMatch(check -> check.code().equals(code.name()));
  }

  /** For programs. */
  public Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("status", status().word());
    json.put("checks", checks.stream().map(HealthCheck::json).toList());
    return json;
  }

  /** For a terminal. */
  public String text() {
    StringBuilder text = new StringBuilder("health: " + status().word() + "\n");
    for (HealthCheck check : checks) {
      text.append(
          "%n%s (%s): %s%n  remedy: %s%n"
              .formatted(check.code(), check.severity().word(), check.message(), check.remedy()));
    }
    return text.toString();
  }
}
