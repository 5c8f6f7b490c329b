package io.distfs.integration.simulation;

import io.distfs.server.ServerAssembly;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.MutationKind;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which actions, commands and background tasks have occurred, in any number of runs. */
final class Coverage {
  private static final Pattern TASK_STEPS =
      Pattern.compile("(?m)^distfs_task_steps_total\\{task=\"([^\"]+)\"} (\\S+)");

  private final Map<String, Long> counts = new TreeMap<>();
  private final boolean countsTasks;

  /**
   * @param countsTasks whether to read the metrics of servers, which is slow
   */
  Coverage(boolean countsTasks) {
    this.countsTasks = countsTasks;
    Stream.of(Action.values()).forEach(action -> counts.put("action " + action, 0L));
    Stream.of(MutationKind.values()).forEach(kind -> counts.put("command " + kind, 0L));
  }

  void add(String event) {
    counts.merge(event, 1L, Long::sum);
  }

  void add(Action action) {
    counts.merge("action " + action, 1L, Long::sum);
  }

  void add(Mutation mutation) {
    counts.merge("command " + Footprint.of(mutation).kind(), 1L, Long::sum);
    if (mutation instanceof Mutation.LateDelivery late) {
      counts.merge("late delivery " + late.step(), 1L, Long::sum);
    }
    if (mutation instanceof Mutation.Together together) {
      together.parts().forEach(part -> add(part.mutation()));
    }
  }

  void addRot(long files, long lost) {
    counts.merge("files intact after rot everywhere", files - lost, Long::sum);
    counts.merge("files lost to rot everywhere", lost, Long::sum);
  }

  void addTasks(@Nullable ServerAssembly server) {
    if (server != null && countsTasks) {
      TASK_STEPS
          .matcher(server.metrics().scrape())
          .results()
          .forEach(
              task ->
                  counts.merge(
                      "task " + task.group(1),
                      (long) Double.parseDouble(task.group(2)),
                      Long::sum));
    }
  }

  Map<String, Long> counts() {
    return counts;
  }
}
