package io.distfs.integration.fuzz;

import io.distfs.integration.syscall.LinuxError;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** How often each operation gave each result. Not thread-safe. */
final class Counts {
  /**
   * How often each operation has to succeed, and to fail with each of its errors.
   *
   * @param isOfCrowds whether that includes the operations of a {@link Crowd}, whose results depend
   *     on the order of its processes
   */
  record Minimum(int successes, int errors, boolean isOfCrowds) {
    static final Minimum SHORT_RUN = new Minimum(1, 0, false);
    static final Minimum LONG_RUN = new Minimum(50, 5, true);
  }

  private static final String SUCCESS = "ok";

  private final Map<Operation, Map<String, Integer>> counts = new EnumMap<>(Operation.class);

  /** Counts an answer, which begins with "ok" or the name of an error. */
  void add(Operation operation, String answer) {
    String result = answer.split("[ ;]", 2)[0];
    counts.computeIfAbsent(operation, each -> new TreeMap<>()).merge(result, 1, Integer::sum);
  }

  /** A row for each operation, a column for each result. */
  String table() {
    Set<String> results = new TreeSet<>();
    counts.values().forEach(each -> results.addAll(each.keySet()));
    results.remove(SUCCESS);
    List<String> columns = new ArrayList<>(List.of(SUCCESS));
    columns.addAll(results);
    StringBuilder table = new StringBuilder("%-19s".formatted("operation"));
    columns.forEach(column -> table.append(" %8s".formatted(shortened(column))));
    counts.forEach(
        (operation, row) -> {
          table.append("%n%-19s".formatted(operation));
          columns.forEach(
              column ->
                  table.append(" %8s".formatted(row.containsKey(column) ? row.get(column) : "")));
        });
    return table.toString();
  }

  private static String shortened(String column) {
    return column.length() <= 8 ? column : column.substring(0, 8);
  }

  /** What a run of these operations should have seen more often, a line each. */
  List<String> tooSeldom(Set<Operation> operations, Minimum minimum) {
    List<String> missing = new ArrayList<>();
    for (Operation operation : operations) {
      if (operation.weight() == 0 && !minimum.isOfCrowds) {
        continue;
      }
      check(missing, operation, SUCCESS, minimum.successes);
      for (LinuxError error : operation.errors()) {
        check(missing, operation, error.name(), minimum.errors);
      }
    }
    return missing;
  }

  private void check(List<String> missing, Operation operation, String result, int min) {
    int count = counts.getOrDefault(operation, Map.of()).getOrDefault(result, 0);
    if (count < min) {
      missing.add("%s %s: %d times, at least %d wanted".formatted(operation, result, count, min));
    }
  }
}
