package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaReader;
import io.distfs.server.metadata.AppliedCommands;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A replica that applies each entry as it is committed: the truth that the checks compare with. */
final class Witness {
  private final Simulator simulator;
  private final SimulatedProcess process;
  private final SimulatedStore store =
      new SimulatedStore(new SimulatedStore.Disk(), new HashMap<>());
  private final MetadataState state;
  private final Coverage coverage;
  private final Map<SessionId, String> clients = new HashMap<>();
  private Consumer<String> onExpiry = _ -> {};
  private final List<Consumer<Result>> onResult = new ArrayList<>();
  private final List<Consumer<Command>> onCommand = new ArrayList<>();

  Witness(Simulator simulator, ClusterMap born, int level, Coverage coverage) {
    this.simulator = simulator;
    this.coverage = coverage;
    this.process = new SimulatedProcess(simulator, "witness", Duration.ZERO);
    this.state = MetadataState.open(store, born, level);
    state.onApplied(
        (commands, outcomes) ->
            IntStream.range(0, commands.size())
                .forEach(i -> applied(commands.get(i), outcomes.get(i))));
  }

  /** Tells the commands of each entry, with their outcomes, when its rows can be read. */
  void onEntry(AppliedCommands listener) {
    state.onApplied(listener);
  }

  void apply(long index, ByteBuffer entry) {
    simulator.within(
        process,
        () -> {
          try {
            Object _ = state.apply(index, entry);
          } catch (RuntimeException e) {
            simulator.fail(
                new Violation(Invariant.ERRORS, "entry " + index + " cannot be applied", e));
          }
        });
  }

  private void applied(Command logged, Outcome outcome) {
    RunLog.note(() -> "commit " + logged + ": " + outcome.errno());
    Command command =
        logged.mutation() instanceof Mutation.OpenBoundSession bound
            ? Command.system(bound.open())
            : logged;
    if (outcome.errno() != Errno.OK
        && !(command.mutation() instanceof Mutation.NotYet
            || command.mutation() instanceof Mutation.NoRoom)) {
      return;
    }
    coverage.add(logged.mutation());
    onResult.forEach(listener -> listener.accept(outcome.result()));
    onCommand.forEach(listener -> listener.accept(command));
    if (command.mutation() instanceof Mutation.OpenSession open
        && outcome.result() instanceof Result.SessionOpened opened) {
      clients.put(
          opened.session(), new String(open.client().toByteArray(), StandardCharsets.UTF_8));
    } else if (command.mutation() instanceof Mutation.ExpireSession(SessionId expired, _)) {
      onExpiry.accept(clientOf(expired));
    }
  }

  /** Tells the name of each client whose session the servers end. */
  void onExpiry(Consumer<String> listener) {
    onExpiry = listener;
  }

  /** Tells the result of each command that succeeds. */
  void onResult(Consumer<Result> listener) {
    onResult.add(listener);
  }

  /** Tells each command that succeeds. */
  void onCommand(Consumer<Command> listener) {
    onCommand.add(listener);
  }

  /** The name of the client that has opened a session. */
  String clientOf(SessionId session) {
    return clients.getOrDefault(session, "");
  }

  MetaReader rows() {
    return store.frozen();
  }

  StateFacts facts() {
    return new StateFacts(rows());
  }
}
