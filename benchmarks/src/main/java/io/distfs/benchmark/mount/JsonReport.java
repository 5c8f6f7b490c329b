package io.distfs.benchmark.mount;

import io.distfs.shared.workload.Report;
import java.io.PrintStream;
import java.util.Locale;

/** Prints one JSON line per figure. Confined to one thread. */
public final class JsonReport implements Report {

  private final String label;
  private final PrintStream out;

  /** Figures under this label, to this stream. */
  public JsonReport(String label, PrintStream out) {
    this.label = label;
    this.out = out;
  }

  /** A workload that did not finish. */
  public void failed(String workload, Exception why) {
    out.println(
        "{\"workload\":\""
            + workload
            + "\",\"label\":\""
            + label
            + "\",\"value\":null,\"error\":\""
            + String.valueOf(why).replace('\\', '/').replace('"', '\'').replace('\n', ' ')
            + "\"}");
    out.flush();
  }

  @Override
  public void figure(String workload, double value, String unit) {
    out.println(
        String.format(
            Locale.ROOT,
            "{\"workload\":\"%s\",\"label\":\"%s\",\"value\":%.4g,\"unit\":\"%s\"}",
            workload,
            label,
            value,
            unit));
    out.flush();
  }
}
