package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Scenario.Knob;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Table;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.ServerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Carries out the faults of a scenario. Each blocks its caller until it is over. */
final class Faults {
  private static final long DELAY_NANOS_MAX = 400_000_000;

  /** With fewer, a removal needs the administrator to accept a pair. */
  private static final int SERVERS_MIN = 3;

  private final Cluster cluster;
  private final Commands commands;

  Faults(Cluster cluster, Commands commands) {
    this.cluster = cluster;
    this.commands = commands;
  }

  void run(Step step) {
    if (step.action().kind == Action.Kind.MOVE_FAULT) {
      new MoveFaults(cluster, commands).run(step, this::run);
      return;
    }
    if (step.action().kind == Action.Kind.MOUNT_FAULT) {
      SimulatedMount mount = cluster.mounts.get(step.actor() % cluster.mounts.size());
      if (step.action() == Action.LATE_MESSAGES) {
        during(
            step, mount.host, () -> delayMessages(mount.host, Delay.inMount(step.detail()), step));
      } else if (!mount.isStruck) {
        mount.isStruck = true;
        during(step, mount.host, () -> strike(mount, step));
        mount.isStruck = mount.isAbandoned;
      }
      return;
    }
    SimulatedServer server = target(step);
    if (server != null
        && !server.isStruck
        && !server.isGone
        && (step.action().kind != Action.Kind.DISK_FAULT || leavesAReplica())) {
      server.isStruck = true;
      during(step, server.host, () -> strike(server, step));
      server.isStruck = false;
    }
  }

  private void during(Step step, Host host, Runnable fault) {
    try (var _ = cluster.troubles.begin(step.action(), host)) {
      cluster.coverage.add(step.action());
      fault.run();
    }
  }

  private @Nullable SimulatedServer target(Step step) {
    if (step.action().kind == Action.Kind.DISK_FAULT) {
      return cluster.servers.get(cluster.scenario.get(Knob.VICTIM));
    }
    return step.actor() == 0
            || step.action() == Action.CHANGE_LEADER
            || step.action() == Action.LATE_COPIES
        ? cluster.leader()
        : cluster.servers.get(step.actor() % cluster.servers.size());
  }

  /** With three replicas every block is on two servers at least, unless one of them is lost too. */
  private boolean leavesAReplica() {
    return cluster.scenario.get(Knob.REPLICAS) == 3
        && cluster.scenario.steps().stream().noneMatch(step -> step.action() == Action.LOSE_SERVER);
  }

  static void last(Step step) {
    Cluster.sleep(Duration.ofMillis(step.target()));
  }

  private void strike(SimulatedServer server, Step step) {
    List<Host> others = cluster.servers.stream().map(other -> other.host).toList();
    switch (step.action()) {
      case KILL_SERVER -> restart(server, step, server::kill);
      case CUT_POWER -> restart(server, step, server::cutPower);
      case STOP_SERVER -> restart(server, step, server::stop);
      case PAUSE_SERVER -> pause(server.process(), step);
      case ISOLATE_SERVER ->
          partition(step, server.host, step.detail() % 2 == 0 ? others : everybody(), true);
      case MUTE_SERVER ->
          partition(step, server.host, step.detail() % 2 == 0 ? others : everybody(), false);
      case DELAY_SERVER -> delay(server.host, step);
      case LATE_COPIES -> delayMessages(server.host, Delay.inLeader(), step);
      case RESET_SERVER -> resetConnections(server.host, step);
      case CHANGE_LEADER ->
          cluster.log.transfer(Objects.requireNonNull(cluster.log.leader()), null);
      case BLACKOUT -> blackOut(server, step);
      case FILL_DISK -> {
        server.disks.fill(true, step.detail() % 2 == 0);
        last(step);
        server.disks.fill(false, false);
      }
      case LOSE_SERVER -> lose(server, step);
      case ROT_BLOCKS -> server.disks.rot(1 + step.detail() % 8);
      case BREAK_DISK -> {
        server.disks.setBroken(true);
        last(step);
        server.cutPower();
        server.disks.setBroken(false);
        server.start();
      }
      case DAMAGE_METADATA -> damageMetadata(server, step);
      case LOSE_SYSTEM_DISK -> replace(server, step);
      default -> throw new IllegalArgumentException(step.toString());
    }
  }

  private void strike(SimulatedMount mount, Step step) {
    List<Host> servers = cluster.servers.stream().map(server -> server.host).toList();
    switch (step.action()) {
      case KILL_MOUNT, UNMOUNT -> {
        if (step.action() == Action.UNMOUNT) {
          mount.unmount(Duration.ofMillis(step.detail() % 4 == 3 ? 300 : 30_000));
        } else {
          mount.host.isOffline = step.detail() % 2 == 0;
          mount.kill();
        }
        last(step);
        mount.host.isOffline = false;
        mount.mount();
      }
      case PAUSE_MOUNT -> pause(mount.process(), step);
      case SUSPEND_MOUNT, ABANDON_MOUNT -> {
        mount.host.isOffline = true;
        mount.process().suspend();
        mount.isAbandoned =
            step.action() == Action.ABANDON_MOUNT
                && cluster.mounts.stream().noneMatch(other -> other.isAbandoned);
        last(step);
        if (!mount.isAbandoned) {
          mount.wake();
        }
      }
      case ISOLATE_MOUNT ->
          partition(
              step,
              mount.host,
              step.detail() % 3 > 0 ? servers : servers.subList(step.detail() % 2, 2),
              true);
      case DEAFEN_MOUNT -> {
        servers.forEach(server -> server.cutFrom.add(mount.host));
        last(step);
        servers.forEach(server -> server.cutFrom.remove(mount.host));
      }
      case DELAY_MOUNT -> delay(mount.host, step);
      case RESET_MOUNT -> resetConnections(mount.host, step);
      default -> throw new IllegalArgumentException(step.toString());
    }
  }

  private List<Host> everybody() {
    return Stream.concat(
            cluster.servers.stream().map(server -> server.host),
            cluster.mounts.stream().map(mount -> mount.host))
        .toList();
  }

  private static void restart(SimulatedServer server, Step step, Runnable end) {
    end.run();
    last(step);
    server.start();
  }

  private static void pause(SimulatedProcess process, Step step) {
    process.pause();
    last(step);
    process.resume();
  }

  private static void partition(Step step, Host host, List<Host> others, boolean isMutual) {
    host.cutFrom.addAll(others);
    others.stream().filter(_ -> isMutual).forEach(other -> other.cutFrom.add(host));
    last(step);
    others.forEach(host.cutFrom::remove);
    others.stream().filter(_ -> isMutual).forEach(other -> other.cutFrom.remove(host));
  }

  static void delayMessages(Host host, Delay delay, Step step) {
    RunLog.note(() -> "late are " + delay);
    host.delays.add(delay);
    last(step);
    host.delays.remove(delay);
    delay.release();
  }

  private static void delay(Host host, Step step) {
    host.delayNanos = DELAY_NANOS_MAX >> step.detail() % 6;
    last(step);
    host.delayNanos = 0;
  }

  /** Messages in flight are lost, several times within a moment. */
  private void resetConnections(Host host, Step step) {
    RandomGenerator random = step.random();
    for (int i = 0; i < 5; i++) {
      cluster.network.connections().stream()
          .filter(connection -> connection.touches(host) && random.nextBoolean())
          .forEach(Connection::reset);
      Cluster.sleep(Duration.ofMillis(1L << random.nextInt(7)));
    }
  }

  private void blackOut(SimulatedServer first, Step step) {
    List<SimulatedServer> others =
        cluster.members().stream().filter(server -> !server.isStruck).toList();
    others.forEach(
        server -> {
          server.isStruck = true;
          server.cutPower();
        });
    restart(first, step, first::cutPower);
    others.forEach(
        server -> {
          server.start();
          server.isStruck = false;
        });
  }

  /** A read finds it, or else the next start or scrub. */
  private void damageMetadata(SimulatedServer server, Step step) {
    SimulatedPlatform platform = server.platform();
    Table[] tables = Table.values();
    platform.metadata.damaged =
        step.detail() % 3 == 0 ? Table.INODE : tables[step.detail() % tables.length];
    if (step.detail() % 4 == 0) {
      server.kill();
      platform.logFiles.isDamaged = true;
      server.start();
    }
    last(step);
    if (platform.metadata.damaged != null) {
      JobProgress _ = commands.complete(Operation.SCRUB, 0);
    }
    Cluster.awaitTrue(
        () -> platform.metadata.damaged == null && server.running() != null,
        "the rebuild of " + server);
  }

  /** Its successor adopts the blocks on its other disks. */
  private void replace(SimulatedServer server, Step step) {
    if (cluster.changeOfMembers.tryAcquire()) {
      server.loseSystemDisk();
      last(step);
      ServerId lost = server.id;
      commands.join(server, lost);
      Cluster.awaitTrue(
          () -> cluster.witness.facts().clusterMap().server(lost) == null,
          "the replacement of " + server);
      cluster.changeOfMembers.release();
    }
  }

  /**
   * For good, but only one whose blocks all have another replica; it is removed once they are
   * healed, or as lost where healing would begin late.
   */
  private void lose(SimulatedServer server, Step step) {
    cluster.changeOfMembers.acquireUninterruptibly();
    StateFacts facts = cluster.witness.facts();
    boolean isSpare =
        facts.clusterMap().servers().size() > SERVERS_MIN
            && cluster.log.groupAt(cluster.log.end()).voters().size() > 2
            && cluster.servers.stream()
                .allMatch(other -> other.equals(server) || other.isGone || !other.isStruck)
            && facts.rowsAfter(new BlockId(0), Integer.MAX_VALUE).stream()
                .allMatch(
                    row ->
                        row.survivesOn(
                            id -> !id.equals(server.id) && facts.clusterMap().server(id) != null));
    if (isSpare) {
      server.isGone = true;
      server.cutPower();
      last(step);

      Cluster.awaitNone(
          () -> {
            if (cluster.witness.facts().clusterMap().server(server.id) == null) {
              return null;
            }
            commands.change(new ServerRequest.Remove(server.id, !cluster.scenario.healsSoon()));
            return "the removal of " + server;
          });
    }
    cluster.changeOfMembers.release();
  }
}
