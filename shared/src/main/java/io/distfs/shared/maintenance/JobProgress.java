package io.distfs.shared.maintenance;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * How far a maintenance job is. Immutable.
 *
 * @param detail one line: what it is doing, what it achieved, or why it cannot finish
 * @param bytesLeft work to go; 0 if unknown
 * @param counts fields of the command's JSON output, in order
 * @param lostFiles paths of files with data that cannot be restored
 */
public record JobProgress(
    State state, String detail, long bytesLeft, Map<String, Long> counts, List<String> lostFiles) {
  /** Most paths in one response. */
  public static final int FILES_MAX = 400;

  /** The name is what goes over the wire. */
  public enum State {
    RUNNING,
    DONE,
    FAILED
  }

  public JobProgress {
    counts = Collections.unmodifiableMap(new LinkedHashMap<>(counts));
    lostFiles = List.copyOf(lostFiles);
  }

  /** The job goes on. */
  public static JobProgress running(String detail, long bytesLeft) {
    return new JobProgress(State.RUNNING, detail, bytesLeft, Map.of(), List.of());
  }

  /** The job has reached its goal. */
  public static JobProgress done(String detail) {
    return new JobProgress(State.DONE, detail, 0, Map.of(), List.of());
  }

  /** The job cannot reach its goal. */
  public static JobProgress failed(String reason) {
    return new JobProgress(State.FAILED, reason, 0, Map.of(), List.of());
  }

  /** With one more JSON field. */
  public JobProgress with(String field, long count) {
    Map<String, Long> more = new LinkedHashMap<>(counts);
    more.put(field, count);
    return new JobProgress(state, detail, bytesLeft, more, lostFiles);
  }

  /** With these lost files. */
  public JobProgress withLostFiles(List<String> paths) {
    return new JobProgress(state, detail, bytesLeft, counts, paths);
  }

  /** With another state and detail, and the same figures. */
  public JobProgress as(State next, String why) {
    return new JobProgress(next, why, bytesLeft, counts, lostFiles);
  }
}
