package io.distfs.integration.simulation;

import io.distfs.integration.history.Call;
import io.distfs.integration.history.History;
import io.distfs.integration.history.Operation;
import io.distfs.integration.simulation.Violation.Invariant;
import java.util.ArrayList;
import java.util.List;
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

    private Stream<Call> calls() {
      List<String> certain = doubts.covers(begunNanos, endedNanos) ? null : answers;
      return IntStream.range(0, operations.size())
          .filter(i -> certain != null || mayChange(i))
          .mapToObj(
              i ->
                  new Call(
                      client,
                      operations.get(i),
                      certain == null ? null : certain.get(i),
                      begunNanos,
                      certain == null ? begunNanos : endedNanos));
    }

    private boolean mayChange(int index) {
      return !(operations.get(index) instanceof Operation.Read)
          && (answers == null || answers.get(index).equals(Operation.DONE));
    }
  }

  CallHistory(Simulator simulator) {
    this.simulator = simulator;
  }

  Entry begin(Doubts doubts, int client, List<Operation> operations) {
    Entry entry = new Entry(doubts, client, operations);
    entries.add(entry);
    return entry;
  }

  void check() {
    List<String> violations =
        new History(AppendOrder.resolve(entries.stream().flatMap(Entry::calls).toList()))
            .violations();
    if (!violations.isEmpty()) {
      throw new Violation(Invariant.COHERENCE, violations.getFirst());
    }
  }
}
