package io.distfs.shared.inspect;

import java.time.Duration;
import java.util.List;

/** The calls that ended on one mount during an interval, busiest rows first. Immutable. */
public record LoadSample(List<Row> operations, List<Row> processes, List<Row> files) {
  public static final Duration INTERVAL_MAX = Duration.ofMinutes(1);

  public LoadSample {
    operations = List.copyOf(operations);
    processes = List.copyOf(processes);
    files = List.copyOf(files);
  }

  /**
   * The totals of one operation, process or file.
   *
   * @param id the pid or inode number; 0 for operations, and for all that did not fit the table
   * @param name of the operation or the command
   * @param nanos the calls' summed duration
   */
  public record Row(long id, String name, Traffic traffic, long nanos) {
    public Row plus(Row more) {
      return new Row(id, name, traffic.plus(more.traffic), nanos + more.nanos);
    }
  }
}
