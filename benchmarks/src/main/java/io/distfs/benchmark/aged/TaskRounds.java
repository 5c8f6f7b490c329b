package io.distfs.benchmark.aged;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * The first round of each task, told from its rows read: a round begins in a second in which the
 * task reads more than polling does, and ends with a pause. Confined to one thread.
 */
public final class TaskRounds {
  private static final int POLLED_ROWS_MAX = 500;
  private static final int PAUSE_SECONDS = 4;

  /** All tasks count as done after a pause of this length. */
  private static final int QUIET_SECONDS = 20;

  private final Map<String, Reads> tasks = new TreeMap<>();
  private int seconds;
  private int lastBusySecond;

  private final class Reads {
    long rows;
    long firstRoundRows;
    int firstRoundEnd;
    int lastBusy;

    void sample(long total) {
      if (total - rows > POLLED_ROWS_MAX) {
        lastBusySecond = seconds;
        lastBusy = seconds;
        if (firstRoundEnd == 0 || isInFirstRound()) {
          firstRoundRows = total;
          firstRoundEnd = seconds;
        }
      }
      rows = total;
    }

    boolean isInFirstRound() {
      return firstRoundEnd > 0 && seconds - firstRoundEnd <= PAUSE_SECONDS;
    }

    String describe() {
      if (firstRoundEnd == 0) {
        return "";
      }
      return (isInFirstRound()
              ? ""
              : "; %,d until it first paused, after %d s".formatted(firstRoundRows, firstRoundEnd))
          + (seconds - lastBusy <= PAUSE_SECONDS ? "; still reading" : "");
    }
  }

  private TaskRounds() {}

  /**
   * Waits until all tasks pause, and returns a line for each task that has read.
   *
   * @param before rows read that do not count
   */
  public static String watch(AgedServer server, Map<String, Long> before, int secondsMax)
      throws InterruptedException {
    TaskRounds rounds = new TaskRounds();
    while (rounds.seconds < Math.min(secondsMax, rounds.lastBusySecond + QUIET_SECONDS)) {
      Thread.sleep(Duration.ofSeconds(1));
      rounds.seconds++;
      server
          .rowsRead()
          .forEach((task, rows) -> rounds.sample(task, rows - before.getOrDefault(task, 0L)));
    }
    return rounds.describe();
  }

  private void sample(String task, long rows) {
    if (rows > 0) {
      tasks.computeIfAbsent(task, _ -> new Reads()).sample(rows);
    }
  }

  private String describe() {
    StringBuilder text = new StringBuilder("rows read in " + seconds + " s");
    tasks.forEach(
        (task, reads) ->
            text.append("%n  %-18s %,13d%s".formatted(task, reads.rows, reads.describe())));
    return text.toString();
  }
}
