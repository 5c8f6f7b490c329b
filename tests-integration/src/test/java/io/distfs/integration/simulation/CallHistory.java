package io.distfs.integration.simulation;

import io.distfs.integration.history.Call;
import io.distfs.integration.history.History;
import io.distfs.integration.history.Operation;
import io.distfs.integration.simulation.SimulatedMount.Daemon;
import io.distfs.integration.simulation.Violation.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls on shared files, which must be linearizable. */
final class CallHistory {
  private final Simulator simulator;
  private final List<Entry> entries = new ArrayList<>();

  /** A call, as one operation or several at once. */
  final class Entry {
    private final Doubts doubts;
    private final int client;
    private final List<Operation> operations;
    private final long begunNanos = simulator.read();
    private long endedNanos = Long.MAX_VALUE;
    private long returnedNanos = Long.MAX_VALUE;
    private @Nullable List<String> answers;

    private Entry(Doubts doubts, int client, List<Operation> operations) {
      this.doubts = doubts;
      this.client = client;
      this.operations = operations;
    }

    /** Without this, nobody knows whether it was carried out. */
    void end(List<String> told) {
      endedNanos = simulator.read();
      answers = told;
      simulator.record("answer", told.hashCode());
      RunLog.note(() -> "caller " + client + " " + operations + ": " + told);
    }

    /** With or without an answer. */
    void returned() {
      returnedNanos = simulator.read();
    }

    private Stream<Call> calls() {
      List<String> certain = doubts.covers(begunNanos, endedNanos) ? null : answers;
      return IntStream.range(0, operations.size())
          .filter(i -> certain != null || mayChange(i))
          .mapToObj(
              i ->
                  certain == null
                      ? new Call(client, operations.get(i), null, begunNanos, begunNanos)
                      : answered(operations.get(i), certain.get(i)));
    }

    /**
     * Until a change returns, its own mount may show the old value or the new one, whichever other
     * mounts see. So a read there counts as lasting as long as that change.
     */
    private Call answered(Operation operation, String answer) {
      long from =
          answer.equals(Operation.DONE) ? begunNanos : doubts.oldestVisible(begunNanos, endedNanos);
      long to = endedNanos;
      for (Entry other : entries) {
        if (operation instanceof Operation.Read(String name)
            && other.doubts.equals(doubts)
            && other.begunNanos < endedNanos
            && begunNanos < other.returnedNanos
            && other.changes(name)) {
          from = Math.min(from, other.begunNanos);
          to = Math.max(to, other.returnedNanos);
        }
      }
      return new Call(client, operation, answer, from, to);
    }

    private boolean changes(String name) {
      return operations.stream()
          .anyMatch(one -> !(one instanceof Operation.Read) && one.names().contains(name));
    }

    private boolean mayChange(int index) {
      return !(operations.get(index) instanceof Operation.Read)
          && (answers == null || answers.get(index).equals(Operation.DONE));
    }
  }

  CallHistory(Simulator simulator) {
    this.simulator = simulator;
  }

  /** Makes a call, which returns an answer for each operation. */
  void record(Doubts doubts, int client, List<Operation> operations, Supplier<List<String>> call) {
    Entry entry = begin(doubts, client, operations);
    try {
      entry.end(call.get());
    } finally {
      entry.returned();
    }
  }

  /** As {@link #record} for a change that leaves no file open. */
  void recordChange(Daemon daemon, int client, Operation operation, Supplier<String> call) {
    Entry entry = begin(daemon.doubts, client, List.of(operation));
    try {
      String answer = call.get();
      entry.end(List.of(answer));
      if (answer.equals(Operation.DONE)) {
        daemon.changed(entry.begunNanos, entry.endedNanos);
      }
    } finally {
      entry.returned();
    }
  }

  Entry begin(Doubts doubts, int client, List<Operation> operations) {
    Entry entry = new Entry(doubts, client, operations);
    entries.add(entry);
    return entry;
  }

  /**
   * Each call without an answer doubles the orders to try, unless a read shows its value: then it
   * has happened. If none does, and its name is only ever put and read, it may as well not have.
   */
  private static List<Call> settle(List<Call> calls) {
    Map<List<String>, Long> seenNanos = new HashMap<>();
    Set<String> coupled = new HashSet<>();
    for (Call call : calls) {
      if (call.operation() instanceof Operation.Read(String name)) {
        seenNanos.merge(
            List.of(name, Objects.requireNonNull(call.answer())), call.endedNanos(), Math::min);
      } else if (!(call.operation() instanceof Operation.Put)) {
        coupled.addAll(call.operation().names());
      }
    }
    List<Call> settled = new ArrayList<>();
    for (Call call : calls) {
      if (call.answer() == null
          && call.operation() instanceof Operation.Put(String name, String value)) {
        Long seen = seenNanos.get(List.of(name, value));
        if (seen != null) {
          settled.add(
              new Call(
                  call.client(),
                  call.operation(),
                  Operation.DONE,
                  call.begunNanos(),
                  Math.max(seen, call.begunNanos())));
        } else if (coupled.contains(name)) {
          settled.add(call);
        }
      } else {
        settled.add(call);
      }
    }
    return settled;
  }

  void check() {
    List<String> violations =
        new History(settle(AppendOrder.resolve(entries.stream().flatMap(Entry::calls).toList())))
            .violations();
    if (!violations.isEmpty()) {
      throw new Violation(Invariant.COHERENCE, violations.getFirst());
    }
  }
}
