package io.distfs.mount.monitor;

import io.distfs.client.trace.CallTrace;
import io.distfs.shared.inspect.Caller;
import io.distfs.shared.inspect.LoadSample;
import io.distfs.shared.inspect.Traffic;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sums calls by operation, process and file for one interval of {@code distfs top}. Thread-safe.
 */
final class LoadTables {
  /** Further threads and files share the row with ID 0. */
  static final int KEYS_MAX = 4096;

  private static final int ROWS_MAX = 20;

  private final Map<String, LoadSample.Row> operations = new ConcurrentHashMap<>();
  private final Map<Integer, LoadSample.Row> processes = new ConcurrentHashMap<>();
  private final Map<Long, LoadSample.Row> files = new ConcurrentHashMap<>();
  private final Map<Integer, Caller> callers = new ConcurrentHashMap<>();

  /** Looks a caller up while it waits for its response, and so still exists. */
  Caller identify(int thread) {
    return callers.size() < KEYS_MAX
        ? callers.computeIfAbsent(thread, Processes::of)
        : callers.getOrDefault(thread, Caller.UNKNOWN);
  }

  void add(CallTrace call, long nanos) {
    String op = OperationNames.of(call.operation());
    Caller caller = identify(call.thread());
    long inode = files.size() < KEYS_MAX || files.containsKey(call.inode()) ? call.inode() : 0;
    Traffic traffic = call.traffic();
    operations.merge(op, new LoadSample.Row(0, op, traffic, nanos), LoadSample.Row::plus);
    processes.merge(
        caller.pid(),
        new LoadSample.Row(caller.pid(), caller.command(), traffic, nanos),
        LoadSample.Row::plus);
    files.merge(inode, new LoadSample.Row(inode, "", traffic, nanos), LoadSample.Row::plus);
  }

  LoadSample sample() {
    return new LoadSample(busiest(operations), busiest(processes), busiest(files));
  }

  private static List<LoadSample.Row> busiest(Map<?, LoadSample.Row> table) {
    return table.values().stream()
        .sorted(Comparator.comparingLong(LoadSample.Row::nanos).reversed())
        .limit(ROWS_MAX)
        .toList();
  }
}
