package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.call.Cancellation;
import io.distfs.client.call.CompoundCall;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of names in a partition that outlasts their deadline. */
@InSimulatedTime
class TimedOutChangeTest {
  private static final Duration OUTAGE = Duration.ofMinutes(2);
  private static final Duration RECOVERY = Duration.ofSeconds(20);

  @TempDir private Path directory;

  private CrowdMember mount(SimulatedNetwork network) {
    Cluster cluster = Cluster.started(network, directory, "session_seconds 20");
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.WITHOUT_WRITE_BEHIND);
    Cluster.awaitTrue(() -> mount.call(Vfs::hasLeases), "leases");
    mount.run(vfs -> mkdir(vfs, "first"));
    return mount;
  }

  private static void mkdir(Vfs vfs, String name) {
    var _ = vfs.makeNode(InodeId.ROOT, FileName.of(name), SimulatedKernel.DIRECTORY, 0, ROOT);
  }

  private static CompletableFuture<Errno> start(CrowdMember mount, Consumer<Vfs> call) {
    CompletableFuture<Errno> errno = new CompletableFuture<>();
    var _ =
        Cluster.inThread(
            mount.process,
            "program",
            () -> {
              try {
                mount.run(call);
                errno.complete(Errno.OK);
              } catch (FsException e) {
                errno.complete(e.errno());
              }
            });
    Cluster.sleep(Duration.ofSeconds(1));
    return errno;
  }

  private static void reconnect(CrowdMember mount) {
    mount.host.isOffline = false;
    Cluster.sleep(RECOVERY);
  }

  @Test
  void aSentChangeWaitsAndAnUnsentOneTimesOutForGood(SimulatedNetwork network) {
    CrowdMember mount = mount(network);
    mount.host.isOffline = true;
    var sent = start(mount, vfs -> mkdir(vfs, "sent"));
    Cluster.sleep(RECOVERY);
    var unsent = start(mount, vfs -> mkdir(vfs, "unsent"));
    Cluster.sleep(OUTAGE);
    assertThat(sent).isNotDone();
    assertThat(unsent).isCompletedWithValue(Errno.ETIMEDOUT);

    reconnect(mount);

    assertThat(sent).isCompletedWithValue(Errno.OK);
    assertThatThrownBy(() -> mount.call(vfs -> vfs.lookup(InodeId.ROOT, FileName.of("unsent"))))
        .hasMessageContaining("ENOENT");
  }

  @Test
  void aChangeIsNotSentWhileNoLeaderIsKnown(SimulatedNetwork network) {
    CrowdMember mount = mount(network);
    mount.host.isOffline = true;
    Cluster.sleep(RECOVERY);
    var unsent = start(mount, vfs -> mkdir(vfs, "unsent"));
    Cluster.sleep(OUTAGE);

    assertThat(unsent).isCompletedWithValue(Errno.ETIMEDOUT);
  }

  @Test
  void aCallThatHasMadeAChangeWaitsForItsFurtherSteps(SimulatedNetwork network) {
    CrowdMember mount = mount(network);
    var call =
        start(
            mount,
            vfs ->
                CompoundCall.run(
                    () -> {
                      mkdir(vfs, "one");
                      mount.host.isOffline = true;
                      Cluster.sleep(RECOVERY);
                      var _ = vfs.getAttributes(InodeId.ROOT);
                    }));
    Cluster.sleep(OUTAGE);
    assertThat(call).isNotDone();

    reconnect(mount);

    assertThat(call).isCompletedWithValue(Errno.OK);
  }

  @Test
  void aKilledCallerAndTheCloseOfTheClientEndTheWaitWithEio(SimulatedNetwork network) {
    CrowdMember mount = mount(network);
    mount.host.isOffline = true;
    var waiting = start(mount, vfs -> mkdir(vfs, "waiting"));
    var killed =
        start(
            mount,
            vfs -> {
              Cancellation.when(() -> true);
              mkdir(vfs, "killed");
            });
    Cluster.sleep(OUTAGE);
    assertThat(killed).isCompletedWithValue(Errno.EIO);
    assertThat(waiting).isNotDone();

    mount.run(vfs -> vfs.close(Duration.ofSeconds(1)));

    Cluster.sleep(Duration.ofSeconds(1));
    assertThat(waiting).isCompletedWithValue(Errno.EIO);
  }
}
