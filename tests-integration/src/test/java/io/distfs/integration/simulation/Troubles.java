package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Scenario.Knob;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.HealthCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The faults so far, and which errors they excuse. */
final class Troubles {
  /** A call may wait this long for what a fault has left behind: a session, and then a retry. */
  private static final long AFTERMATH_NANOS = Duration.ofSeconds(35).toNanos();

  private static final int SMALL_CAPACITY_MIB = 1024;

  private final Simulator simulator;
  private final Scenario scenario;
  private final List<Trouble> all = new ArrayList<>();

  /** One fault. */
  final class Trouble implements AutoCloseable {
    private final Action action;
    private final Host host;
    private long endedNanos = Long.MAX_VALUE;

    private Trouble(Action action, Host host) {
      this.action = action;
      this.host = host;
    }

    private boolean takesAServerAway() {
      return action.kind != Action.Kind.MOUNT_FAULT && action != Action.CHANGE_LEADER;
    }

    @Override
    public void close() {
      endedNanos = simulator.now();
      RunLog.note(() -> "FAULT ENDS: " + action + " " + host);
    }
  }

  Troubles(Simulator simulator, Scenario scenario) {
    this.simulator = simulator;
    this.scenario = scenario;
  }

  Trouble begin(Action action, Host host) {
    RunLog.note(() -> "FAULT: " + action + " " + host);
    Trouble trouble = new Trouble(action, host);
    all.add(trouble);
    return trouble;
  }

  private List<Trouble> since(long nanos) {
    return all.stream().filter(trouble -> trouble.endedNanos >= nanos - AFTERMATH_NANOS).toList();
  }

  @Nullable Host lastStruckServer() {
    return all.reversed().stream()
        .filter(trouble -> trouble.action.kind != Action.Kind.MOUNT_FAULT)
        .map(trouble -> trouble.host)
        .findFirst()
        .orElse(null);
  }

  boolean areAbsent() {
    return all.isEmpty();
  }

  boolean hasOccurred(Action action) {
    return all.stream().anyMatch(trouble -> trouble.action == action);
  }

  /** One fault of another machine is survived without an error, if it leaves a majority. */
  private boolean mayCutOff(Host client, long sinceNanos) {
    List<Trouble> recent = since(sinceNanos);
    return recent.stream().filter(Trouble::takesAServerAway).count() > 1
        || recent.stream()
            .anyMatch(
                trouble ->
                    trouble.host.equals(client)
                        || trouble.action == Action.BLACKOUT
                        || trouble.action == Action.MUTE_SERVER
                        || trouble.action == Action.SLOW_LEADER
                        || (trouble.takesAServerAway()
                            && (scenario.get(Knob.REPLICAS) < 3 || mayLackAShard())));
  }

  /** A code may survive one failure only, and damage may go unnoticed. */
  private boolean mayLackAShard() {
    return scenario.changesClasses()
        && all.stream().filter(Trouble::takesAServerAway).count() > 1
        && all.stream().anyMatch(trouble -> trouble.action.kind == Action.Kind.DISK_FAULT);
  }

  boolean mayLackSpace() {
    return scenario.get(Knob.CAPACITY_MIB) < SMALL_CAPACITY_MIB
        || hasOccurred(Action.FILL_DISK)
        || hasOccurred(Action.BREAK_DISK);
  }

  /** Whether a finding may outlast the faults: it takes an administrator, or hours, to end it. */
  boolean explains(HealthCode code) {
    return switch (code) {
      case DISK_ERRORS ->
          all.stream().anyMatch(trouble -> trouble.action.kind == Action.Kind.DISK_FAULT);
      case SPACE_LOW, SPACE_FULL, TRASH_PURGED_EARLY, CLASS_STALLED -> mayLackSpace();
      case QUOTA_NEAR_LIMIT -> scenario.has(Knob.QUOTA_KIB);
      case UPGRADE_PENDING -> scenario.get(Knob.LEVEL) != Knob.LEVEL.plainest();
      default -> false;
    };
  }

  boolean mayLoseSession(Host client) {
    return mayCutOff(client, simulator.now());
  }

  /** Fails unless a fault explains the error of a call that began then. */
  void requireCause(
      FsException error, Host client, long begunNanos, boolean hasLostSession, Object call) {
    boolean isExcused =
        switch (error.errno()) {
          // The waits for several unresponsive mounts and leaders add up.
          case ETIMEDOUT -> mayCutOff(client, begunNanos) || since(begunNanos).size() > 1;
          case EHOSTDOWN -> mayCutOff(client, begunNanos);
          case EIO -> mayCutOff(client, begunNanos) || hasLostSession;
          case ESTALE -> hasLostSession;
          case ENOSPC -> mayLackSpace();
          case EDQUOT -> scenario.has(Knob.QUOTA_KIB);
          default -> false;
        };
    if (!isExcused) {
      throw new Violation(
          Invariant.ERRORS,
          "no fault explains %s of '%s' on %s".formatted(error.errno(), call, client),
          error);
    }
  }
}
