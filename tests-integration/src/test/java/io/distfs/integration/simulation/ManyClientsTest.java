package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.call.RpcServerCalls;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.rules.row.Records;
import io.distfs.server.Polling;
import io.distfs.server.assembly.ServerParts;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What sessions cost the leader: when idle, beside removals, under overload and in a failover. */
@InSimulatedTime
class ManyClientsTest {
  @TempDir private Path directory;

  /** Three servers and their clients, with counts since the last {@link #reset}. */
  private final class Fleet {
    final Cluster cluster;
    final List<CrowdMember> members = new ArrayList<>();
    final List<MessageKind> requests = new ArrayList<>();
    final List<Mutation> commands = new ArrayList<>();
    final Map<CrowdMember, Integer> renewals = new HashMap<>();

    Fleet(SimulatedNetwork network, int size, CrowdMember.Type type) {
      cluster =
          new Cluster(
              network.simulator,
              // Write-behind needs 64 MiB of free space for each mount.
              Scenario.parse("session_seconds 20\ncapacity_mib 32768"),
              directory,
              new Coverage(false),
              () -> ServerParts.USUAL);
      cluster.startServers();
      cluster.witness.onCommand(command -> commands.add(command.mutation()));
      for (int number = 0; number < size; number++) {
        CrowdMember member = new CrowdMember(cluster, number, type);
        member.host.observers.add(
            (kind, isResponse) -> {
              if (!isResponse) {
                requests.add(kind);
              } else if (kind == MessageKind.LEASED_KEEP_ALIVE) {
                renewals.merge(member, 1, Integer::sum);
              }
            });
        members.add(member);
      }
      pass(6);
      reset();
    }

    void reset() {
      requests.clear();
      commands.clear();
      renewals.clear();
    }

    SimulatedServer leader() {
      return Objects.requireNonNull(cluster.leader());
    }

    boolean exists(InodeId inode) {
      return new Records(cluster.witness.rows()).inode(inode) != null;
    }

    void awaitFreed(InodeId inode) {
      Polling.until(Duration.ofSeconds(15), () -> !exists(inode));
    }
  }

  private static void pass(int seconds) {
    Cluster.sleep(Duration.ofSeconds(seconds));
  }

  @Test
  void slowLeaderGetsNoMoreRequestsAndAllRecover(SimulatedNetwork network) {
    Fleet fleet = new Fleet(network, 200, CrowdMember.Type.MOUNT);
    pass(10);
    int usualPerMinute = 6 * fleet.requests.size();
    fleet.reset();

    fleet.leader().host.requestNanos = 15_000_000; // 67 requests a second, of 240
    CompletableFuture<Void> caller =
        Cluster.inThread(
            Scheduler.current(),
            "caller",
            () -> {
              pass(10);
              InodeId _ = fleet.members.getFirst().create(InodeId.ROOT, "under overload");
            });
    pass(60);
    assertThat(fleet.requests.size()).isLessThanOrEqualTo(usualPerMinute);
    assertThat(caller).isDone();

    fleet.leader().host.requestNanos = 0;
    pass(5);
    fleet.reset();
    pass(5);
    assertThat(Set.copyOf(fleet.requests))
        .isSubsetOf(MessageKind.LEASED_KEEP_ALIVE, MessageKind.AWAIT_RECALL);
    assertThat(fleet.renewals.values()).hasSize(200).allMatch(count -> count >= 4);
    assertThat(fleet.members).noneMatch(member -> member.wasStale || member.hasLostSession);
  }

  @Test
  void slowLeaderGetsFewerBatchesOfChanges(SimulatedNetwork network) {
    Fleet fleet = new Fleet(network, 1, CrowdMember.Type.MOUNT);
    CrowdMember mount = fleet.members.getFirst();
    InodeId file = mount.create(InodeId.ROOT, "file");
    fleet.leader().host.requestNanos = 250_000_000;
    fleet.reset();

    mount.run(
        vfs -> {
          for (int mode = 1; mode <= 12; mode++) {
            var _ = vfs.setAttributes(file, AttributeChange.ofMode(mode), Credentials.ROOT);
            Cluster.sleep(Duration.ofMillis(110)); // a pause that would send it to an idle leader
          }
          vfs.syncAll();
        });

    assertThat(fleet.commands).filteredOn(Mutation.Together.class::isInstance).hasSizeBetween(1, 6);
  }

  /** Unlike in fleet-bench, the clients do not compete for processors: only the leader is busy. */
  @Test
  void simultaneousBuildsCostEachClientTheSame(SimulatedNetwork network) {
    Fleet fleet = new Fleet(network, 100, CrowdMember.Type.MOUNT);
    double few = commandsPerBuild(fleet, 10);
    double many = commandsPerBuild(fleet, 100);
    assertThat(many).isLessThan(1.5 * few);
  }

  private static double commandsPerBuild(Fleet fleet, int clients) {
    List<Runnable> builds = new ArrayList<>();
    for (CrowdMember member : fleet.members.subList(0, clients)) {
      FileName name = FileName.of(member.host.name + " of " + clients);
      InodeId home =
          fleet
              .members
              .getFirst()
              .call(
                  vfs ->
                      vfs.makeNode(
                          InodeId.ROOT, name, SimulatedKernel.DIRECTORY, 0, Credentials.ROOT))
              .inode();
      builds.add(() -> member.run(vfs -> build(vfs, home)));
    }
    pass(5);
    fleet.reset();
    fleet.leader().host.requestNanos = 6_000_000;
    builds.stream()
        .map(build -> Cluster.inThread(Scheduler.current(), "build", build))
        .toList()
        .forEach(CompletableFuture::join);
    return (double) fleet.commands.size() / clients;
  }

  private static void build(Vfs vfs, InodeId home) {
    InodeId directory =
        vfs.makeNode(home, FileName.of("build"), SimulatedKernel.DIRECTORY, 0, Credentials.ROOT)
            .inode();
    for (int unit = 0; unit < 30; unit++) {
      FileName name = FileName.of(unit + ".s");
      Vfs.OpenFile file =
          vfs.create(
              directory, name, SimulatedKernel.FILE, SimulatedKernel.READ_WRITE, Credentials.ROOT);
      int _ = vfs.write(file, 0, ByteBuffer.allocate(100));
      vfs.flush(file);
      vfs.release(file);
      Cluster.sleep(Duration.ofMillis(50));
      vfs.unlink(directory, name, Credentials.ROOT);
    }
    vfs.syncAll();
  }

  @Test
  void probesWithoutALeaderAreBoundedForAllClientsTogether(SimulatedNetwork network) {
    Fleet fleet = new Fleet(network, 60, CrowdMember.Type.MOUNT);
    SimulatedServer leader = fleet.leader();
    SimulatedServer other =
        fleet.cluster.servers.stream()
            .filter(server -> !server.equals(leader))
            .findFirst()
            .orElseThrow();
    leader.kill();
    other.kill();
    pass(5);
    int perServerAndSecond = Collections.frequency(fleet.requests, MessageKind.CLUSTER) / 3 / 5;
    assertThat(perServerAndSecond).isLessThan(400);

    other.start();
    fleet.reset();
    pass(10);
    assertThat(fleet.renewals).hasSize(60);
    assertThat(fleet.commands).noneMatch(Mutation.ReportHeld.class::isInstance);
  }

  @ParameterizedTest
  @EnumSource(names = {"MOUNT", "WITHOUT_LEASES"})
  void removalCostsIdleClientsNoCommand(CrowdMember.Type type, SimulatedNetwork network) {
    Fleet fleet = new Fleet(network, 10, type);
    CrowdMember remover = fleet.members.getFirst();
    InodeId held = remover.create(InodeId.ROOT, "held");
    fleet.members.forEach(member -> member.open(held));
    remover.unlink(InodeId.ROOT, "held");
    pass(6);
    InodeId file = remover.create(InodeId.ROOT, "file");
    fleet.reset();

    remover.unlink(InodeId.ROOT, "file");
    fleet.awaitFreed(file);

    assertThat(fleet.commands).filteredOn(Mutation.ReportHeld.class::isInstance).hasSize(1);
    assertThat(fleet.exists(held)).isTrue();
  }

  @Test
  void unnamedFileThatWasNeverReportedIsFreed(SimulatedNetwork network) {
    Fleet fleet = new Fleet(network, 1, CrowdMember.Type.MOUNT);
    InodeId inode =
        fleet
            .members
            .getFirst()
            .call(
                vfs -> {
                  Vfs.OpenFile file =
                      vfs.createUnnamed(
                          InodeId.ROOT,
                          SimulatedKernel.FILE,
                          SimulatedKernel.READ_WRITE,
                          Credentials.ROOT);
                  vfs.release(file);
                  return file.inode();
                });
    fleet.awaitFreed(inode);
  }

  @Test
  void clientReportsAfterItWasStale(SimulatedNetwork network) {
    Fleet fleet = new Fleet(network, 2, CrowdMember.Type.MOUNT);
    CrowdMember remover = fleet.members.getFirst();
    InodeId file = remover.create(InodeId.ROOT, "file");
    remover.unlink(InodeId.ROOT, "file");
    fleet.awaitFreed(file);
    fleet.members.getLast().process.pause();
    pass(25);
    fleet.reset();

    fleet.members.getLast().process.resume();
    pass(5);

    assertThat(fleet.commands).filteredOn(Mutation.ReportHeld.class::isInstance).hasSize(1);
  }

  /** Its successor may have opened the file. */
  @Test
  void quiescedDaemonPassesNoOrphan(SimulatedNetwork network) {
    Fleet fleet = new Fleet(network, 1, CrowdMember.Type.MOUNT);
    var calls =
        new RpcServerCalls(
            new SimulatedRpc(fleet.cluster.network, new Host("daemon"), Identity.client()));
    var settings =
        new MetadataClient.Settings(fleet.cluster.addresses(), Duration.ofSeconds(30), "daemon");
    var owner =
        new MetadataClient.Owner() {
          @Override
          public void sessionLost(MetaSession session) {
            throw new AssertionError("session " + session.id() + " is lost");
          }

          @Override
          public boolean holds(InodeId inode) {
            return false;
          }
        };
    try (var daemon = new MetadataClient(calls, ClientClock.system(), settings, owner)) {
      daemon.connect();
      pass(5);
      assertThat(daemon.transfer().freeze()).isTrue();
      InodeId file = fleet.members.getFirst().create(InodeId.ROOT, "file");
      fleet.members.getFirst().unlink(InodeId.ROOT, "file");
      pass(10);
      assertThat(fleet.exists(file)).isTrue();

      daemon.transfer().thaw();
      fleet.awaitFreed(file);
    }
  }
}
