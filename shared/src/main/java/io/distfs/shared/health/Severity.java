package io.distfs.shared.health;

import java.util.Locale;

/** How urgent a finding is, in rising order. */
public enum Severity {
  OK,
  WARNING,
  CRITICAL;

  /** As in JSON and metrics. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
