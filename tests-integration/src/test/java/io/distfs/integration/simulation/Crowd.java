package io.distfs.integration.simulation;

import io.distfs.client.vfs.Vfs;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Records;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Plays the steps of {@link CrowdMaker}. A removed file must stay while it is open, and go
 * afterwards.
 */
final class Crowd {
  static final int MEMBERS_MAX = 24;

  /** For how long the slowest leader is busy with one request of each member. */
  private static final long ROUND_NANOS_MAX = 4_000_000_000L;

  private final Cluster cluster;
  private final InodeId directory;
  private final List<CrowdMember> members = new ArrayList<>();
  private final List<InodeId> files = new ArrayList<>();
  private int lastFile;
  private boolean isPaused;

  private Crowd(Cluster cluster, SimulatedKernel setUp, int size) {
    this.cluster = cluster;
    directory =
        setUp
            .vfs
            .makeNode(
                InodeId.ROOT, FileName.of("crowd"), SimulatedKernel.DIRECTORY, 0, Credentials.ROOT)
            .inode();
    for (int number = 0; number < size; number++) {
      CrowdMember.Type type =
          switch (number % 6) {
            case 4 -> CrowdMember.Type.OLD_MOUNT;
            case 5 -> CrowdMember.Type.WITHOUT_LEASES;
            default -> CrowdMember.Type.MOUNT;
          };
      members.add(new CrowdMember(cluster, number, type));
    }
  }

  /**
   * Connects as many clients as the steps name. The result completes when those are played and
   * checked.
   */
  static CompletableFuture<Void> start(Cluster cluster, Workload workload, SimulatedKernel setUp) {
    List<Step> steps =
        cluster.scenario.steps().stream()
            .filter(step -> step.action().kind == Action.Kind.CROWD)
            .toList();
    if (steps.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Crowd crowd =
        new Crowd(
            cluster,
            setUp,
            1 + steps.stream().mapToInt(step -> step.actor() % MEMBERS_MAX).max().orElseThrow());
    return Cluster.inThread(Scheduler.current(), "crowd", () -> crowd.play(steps, workload));
  }

  private void play(List<Step> steps, Workload workload) {
    List<CompletableFuture<Void>> running = new ArrayList<>();
    for (Step step : steps) {
      workload.awaitTime(step);
      running.add(Cluster.inThread(Scheduler.current(), "crowd", () -> run(step)));
    }
    running.forEach(CompletableFuture::join);
    for (InodeId file : files) {
      Cluster.awaitTrue(() -> !isOrphan(file), "the collection of closed inode " + file);
    }
    for (CrowdMember member : members) {
      member.run(Vfs::close);
      member.process.kill();
    }
    cluster.network.closeAbandoned();
  }

  private @Nullable Inode row(InodeId file) {
    return new Records(cluster.witness.rows()).inode(file);
  }

  private boolean isOrphan(InodeId file) {
    Inode row = row(file);
    return row != null && row.nlink == 0;
  }

  private void run(Step step) {
    switch (step.action()) {
      case HOLD_REMOVED -> holdRemoved(step);
      case PAUSE_CROWD -> pause(step);
      case SLOW_LEADER -> slowLeader(step);
      default -> throw new IllegalArgumentException(step.toString());
    }
    cluster.coverage.add(step.action());
  }

  private void holdRemoved(Step step) {
    CrowdMember holder = members.get(step.actor() % MEMBERS_MAX);
    CrowdMember remover = members.get(step.random().nextInt(members.size()));
    String name = "f" + ++lastFile;
    attempt(
        remover,
        step,
        () -> {
          InodeId inode = remover.create(directory, name);
          files.add(inode);
          attempt(
              holder,
              step,
              () -> {
                Vfs.OpenFile file = holder.open(inode);
                attempt(remover, step, () -> remover.unlink(directory, name));
                hold(holder, inode, step);
                holder.run(vfs -> vfs.release(file));
              });
        });
  }

  private void hold(CrowdMember holder, InodeId inode, Step step) {
    if (step.detail() % 4 == 0) { // its keep-alives overtake its report
      try (var _ = cluster.troubles.begin(Action.LATE_MESSAGES, holder.host)) {
        Faults.delayMessages(holder.host, Delay.inMount(Delay.OF_COMMANDS), step);
      }
    } else {
      Faults.last(step);
    }
    // Nothing waits for the report of a stale session, but it keeps what it has reported.
    boolean isExcused =
        holder.hasLostSession || (holder.wasStale && !holder.reported.contains(inode));
    if (row(inode) == null && !isExcused) {
      throw new Violation(
          Violation.Invariant.DURABILITY,
          "inode " + inode + " is freed while it is open on " + holder.host);
    }
  }

  private void attempt(CrowdMember member, Step step, Runnable calls) {
    long begun = cluster.simulator.now();
    try {
      calls.run();
    } catch (FsException e) {
      cluster.troubles.requireCause(e, member.host, begun, member.hasLostSession, step);
    }
  }

  private void pause(Step step) {
    if (isPaused) {
      return;
    }
    isPaused = true;
    RandomGenerator random = step.random();
    List<CrowdMember> paused = members.stream().filter(_ -> random.nextBoolean()).toList();
    List<Troubles.Trouble> troubles =
        paused.stream()
            .map(member -> cluster.troubles.begin(Action.PAUSE_MOUNT, member.host))
            .toList();
    paused.forEach(member -> member.process.pause());
    Faults.last(step);
    paused.forEach(member -> member.process.resume());
    troubles.forEach(Troubles.Trouble::close);
    isPaused = false;
  }

  private void slowLeader(Step step) {
    Host leader = Cluster.await(cluster::leader, "a leader").host;
    try (var _ = cluster.troubles.begin(Action.SLOW_LEADER, leader)) {
      leader.requestNanos = (ROUND_NANOS_MAX >> step.detail() % 4) / members.size();
      Faults.last(step);
      leader.requestNanos = 0;
    }
  }
}
