package io.distfs.integration.simulation;

import static io.distfs.shared.fs.Credentials.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.vfs.Vfs;
import io.distfs.rules.query.QuotaIndex;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.transport.Identity;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mount writes behind on credit near a quota, and still does not exceed it. */
@InSimulatedTime
class NearQuotaTest {
  private static final int MEBIBYTE = 1 << 20;

  @TempDir private Path directory;

  /** A mount, and a directory with a quota. */
  private final class Rig {
    final List<Mutation> commits = new ArrayList<>();
    private final Cluster cluster;
    final CrowdMember mount;
    final InodeId home;
    long acknowledgedBytes;

    Rig(SimulatedNetwork network, long quotaBytes) {
      cluster = Cluster.started(network, directory, "replicas 1");
      mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
      home =
          mount
              .call(
                  vfs ->
                      vfs.makeNode(
                          InodeId.ROOT, FileName.of("home"), SimulatedKernel.DIRECTORY, 0, ROOT))
              .inode();
      mount.run(Vfs::syncAll);
      var rpc = new SimulatedRpc(cluster.network, new Host("admin"), Identity.client());
      try (var admin =
          new AdminSession(rpc, cluster.addresses(), "command", UnaryOperator.identity())) {
        var _ = admin.metadata().mutate(new Mutation.CountUsage());
        var _ =
            admin
                .metadata()
                .mutate(
                    new Mutation.ChangeSettings(
                        SettingsOwner.of(home), Map.of(Setting.QUOTA, quotaBytes)));
      }
      Cluster.sleep(Duration.ofSeconds(5));
      cluster.witness.onCommand(command -> commits.add(command.mutation()));
    }

    Vfs.OpenFile create(Vfs vfs, InodeId parent, String name) {
      return vfs.create(
          parent, FileName.of(name), SimulatedKernel.FILE, SimulatedKernel.READ_WRITE, ROOT);
    }

    void untar(Vfs vfs, InodeId parent, int files, int bytes) {
      for (int i = 0; i < files; i++) {
        Vfs.OpenFile file = create(vfs, parent, "f" + i);
        try {
          acknowledgedBytes += vfs.write(file, 0, ByteBuffer.allocate(bytes));
          var _ = vfs.setAttributes(file.inode(), AttributeChange.ofMode(0600), ROOT);
          vfs.flush(file);
        } finally {
          vfs.release(file);
        }
      }
    }

    long usedBytes() {
      return new QuotaIndex()
          .status(cluster.witness.rows(), SettingsOwner.of(home))
          .quota()
          .bytes();
    }

    void assertStopsAtQuota(long quotaBytes, int stepBytes, Runnable fill) {
      assertThat(catchThrowableOfType(FsException.class, fill::run).errno())
          .isEqualTo(Errno.EDQUOT);
      mount.run(Vfs::syncAll);
      assertThat(commits).contains(new Mutation.SetSessionMode(SessionMode.ON_CREDIT));
      assertThat(usedBytes()).isBetween(quotaBytes - stepBytes, quotaBytes);
      assertThat(mount.call(Vfs::unsavedFiles)).isEmpty();
    }
  }

  @Test
  void tinyFilesShareTheirCommits(SimulatedNetwork network) {
    Rig rig = new Rig(network, 200L * MEBIBYTE);

    rig.mount.run(vfs -> rig.untar(vfs, rig.home, 61, 100));
    rig.mount.run(Vfs::syncAll);

    assertThat(rig.usedBytes()).isEqualTo(rig.acknowledgedBytes);
    assertThat(rig.commits).hasSizeLessThan(15);
  }

  @ParameterizedTest
  @ValueSource(ints = {300_000, MEBIBYTE})
  void filesStopAtTheLimit(int bytes, SimulatedNetwork network) {
    long quotaBytes = 22L * MEBIBYTE;
    Rig rig = new Rig(network, quotaBytes);

    rig.assertStopsAtQuota(
        quotaBytes, bytes, () -> rig.mount.run(vfs -> rig.untar(vfs, rig.home, 100, bytes)));

    assertThat(rig.usedBytes()).isEqualTo(rig.acknowledgedBytes);
  }

  @Test
  void streamStopsAtTheLimit(SimulatedNetwork network) {
    long quotaBytes = 22L * MEBIBYTE;
    Rig rig = new Rig(network, quotaBytes);
    rig.mount.run(vfs -> rig.untar(vfs, rig.home, 3, 100));
    Vfs.OpenFile file = rig.mount.call(vfs -> rig.create(vfs, rig.home, "stream"));

    rig.assertStopsAtQuota(
        quotaBytes,
        MEBIBYTE,
        () ->
            rig.mount.run(
                vfs -> {
                  for (long at = 0; at < 2 * quotaBytes; at += MEBIBYTE) {
                    rig.acknowledgedBytes += vfs.write(file, at, ByteBuffer.allocate(MEBIBYTE));
                    vfs.flush(file); // a whole block would not fit into a simulated block file
                  }
                }));

    assertThat(rig.usedBytes()).isEqualTo(rig.acknowledgedBytes);
  }

  @Test
  void fileBeyondTheCreditIsNotMovedInBehindTheQuota(SimulatedNetwork network) {
    Rig rig = new Rig(network, 17L * MEBIBYTE);
    Vfs.OpenFile large = rig.mount.call(vfs -> rig.create(vfs, InodeId.ROOT, "f0"));
    rig.mount.run(vfs -> vfs.allocate(large, 0, 0, 18 * MEBIBYTE));
    rig.mount.run(Vfs::syncAll);
    rig.mount.run(vfs -> rig.untar(vfs, rig.home, 5, 100));
    FileName name = FileName.of("f0");

    FsException refusal =
        catchThrowableOfType(
            FsException.class,
            () ->
                rig.mount.run(
                    vfs ->
                        vfs.rename(InodeId.ROOT, name, rig.home, FileName.of("large"), 0, ROOT)));

    assertThat(refusal.errno()).isEqualTo(Errno.EDQUOT);
  }
}
