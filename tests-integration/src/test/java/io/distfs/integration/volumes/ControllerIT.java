package io.distfs.integration.volumes;

import static io.distfs.integration.volumes.CsiClient.GIB;
import static io.distfs.integration.volumes.CsiClient.MIB;
import static io.distfs.integration.volumes.CsiClient.assertRefused;
import static io.distfs.integration.volumes.CsiClient.await;
import static io.distfs.integration.volumes.CsiClient.cloned;
import static io.distfs.integration.volumes.CsiClient.restored;
import static io.distfs.integration.volumes.CsiClient.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.csi.proto.GetCapacityRequest;
import io.distfs.csi.proto.GetPluginInfoRequest;
import io.distfs.csi.proto.ListSnapshotsRequest;
import io.distfs.csi.proto.ListSnapshotsResponse;
import io.distfs.csi.proto.ListVolumesRequest;
import io.distfs.csi.proto.Snapshot;
import io.distfs.csi.proto.ValidateVolumeCapabilitiesRequest;
import io.distfs.csi.proto.Volume;
import io.distfs.csi.proto.VolumeCapability;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each call of the Controller service, its repeat and its refusals, on a real cluster. */
final class ControllerIT {
  @TempDir private static Path shared;
  private static Driver driver;
  private static CsiClient csi;

  @BeforeAll
  static void start() throws IOException {
    driver = new Driver(shared);
    csi = driver.controller.client;
  }

  @AfterAll
  static void stop() {
    driver.close();
  }

  @Test
  void aVolumeIsCreatedOnceWithItsParameters() {
    var request =
        volume("plain", GIB)
            .putAllParameters(
                Map.of(
                    "mode",
                    "2770",
                    "uid",
                    " 1000\r\n",
                    "gid",
                    "4000000000",
                    "compression",
                    "LZ4",
                    "quota-files",
                    "99999",
                    "csi.storage.k8s.io/pvc/name",
                    "claim"));

    Volume created = csi.create(request);

    assertThat(created.getCapacityBytes()).isEqualTo(GIB);
    assertThat(csi.create(request)).isEqualTo(created);
    assertThat(driver.run("ls -A plain; stat -c '%a %u %g' plain/data; distfs get plain"))
        .startsWith("data\n2770 1000 4000000000")
        .containsPattern("compression +lz4")
        .containsPattern("quota-files +99,?999")
        .containsPattern("trash +off.*/kubernetes");
    assertRefused(Status.ALREADY_EXISTS, "mode=2770", () -> csi.create(volume("plain", GIB)));
    request.getCapacityRangeBuilder().setRequiredBytes(2 * GIB);
    assertRefused(Status.ALREADY_EXISTS, GIB + " bytes", () -> csi.create(request));
    assertThat(csi.expand("plain", 2 * GIB)).isEqualTo(2 * GIB);
    assertThat(csi.expand("plain", GIB)).isEqualTo(2 * GIB);
    assertThat(csi.create(request).getCapacityBytes()).isEqualTo(2 * GIB);
  }

  @ParameterizedTest
  @CsvSource({
    "colour,red",
    "mode,0999",
    "mode,rwx",
    "uid,-1",
    "gid,4294967295",
    "compression,gzip",
    "quota-files,0",
    "quota,1GiB",
    "class,ec:4+2",
    "class,s3:none"
  })
  void aBadParameterIsNamedAndChangesNothing(String key, String value) {
    assertRefused(
        Status.INVALID_ARGUMENT,
        key,
        () -> csi.create(volume("refused", GIB).putParameters(key, value)));
    assertThat(driver.run("ls -A")).doesNotContain("refused");
  }

  @Test
  void aBadRequestGetsItsCodeAndChangesNothing() {
    var block =
        CsiClient.SHARED.toBuilder().setBlock(VolumeCapability.BlockVolume.getDefaultInstance());
    assertRefused(Status.INVALID_ARGUMENT, "name", () -> csi.create(volume("", GIB)));
    assertRefused(Status.INVALID_ARGUMENT, "negative", () -> csi.create(volume("refused", -1)));
    assertRefused(
        Status.INVALID_ARGUMENT,
        "volume_capabilities",
        () -> csi.create(volume("refused", GIB).clearVolumeCapabilities()));
    assertRefused(
        Status.INVALID_ARGUMENT,
        "block",
        () -> csi.create(volume("refused", GIB).addVolumeCapabilities(block)));
    assertRefused(Status.NOT_FOUND, "none/s", () -> csi.create(restored("refused", GIB, "none/s")));
    assertRefused(Status.NOT_FOUND, "none", () -> csi.create(cloned("refused", GIB, "none")));
    assertRefused(Status.NOT_FOUND, "none", () -> csi.expand("none", GIB));
    assertRefused(Status.NOT_FOUND, "none", () -> csi.snapshot("none", "refused"));
    for (String id : List.of("", ".", "..", "../kubernetes", "/etc", ".snapshots", "a\0b")) {
      assertRefused(Status.INVALID_ARGUMENT, "volume_id", () -> csi.delete(id));
      assertRefused(
          Status.INVALID_ARGUMENT, "volume_id", () -> csi.create(cloned("refused", GIB, id)));
      assertRefused(Status.INVALID_ARGUMENT, "snapshot_id", () -> csi.deleteSnapshot(id + "/s"));
    }
    assertThat(driver.run("ls -A")).doesNotContain("refused");
  }

  @Test
  void theChartNamesTheImageOfThisVersion() {
    assertThat(Checkout.file("packaging/helm/distfs/Chart.yaml"))
        .content()
        .contains(
            "\nappVersion: "
                + csi.identity()
                    .getPluginInfo(GetPluginInfoRequest.getDefaultInstance())
                    .getVendorVersion()
                + "\n");
  }

  @Test
  void anyNameStaysInsideTheRoot() {
    String id = csi.create(volume("../ü $(x)", 0)).getVolumeId();

    assertThat(id).matches("[0-9a-f]{64}");
    assertThat(driver.mount.path(id + "/data")).isEmptyDirectory();
    assertThat(csi.snapshot(id, "auto-1").getSnapshotId()).hasSize(128);
    var validate =
        ValidateVolumeCapabilitiesRequest.newBuilder()
            .setVolumeId(id)
            .addVolumeCapabilities(CsiClient.SHARED);
    assertThat(csi.controller().validateVolumeCapabilities(validate.build()).hasConfirmed())
        .isTrue();
    validate.getVolumeCapabilitiesBuilder(0).getMountBuilder().setFsType("ext4");
    assertThat(csi.controller().validateVolumeCapabilities(validate.build()).getMessage())
        .contains("ext4");
    assertThat(
            csi.controller()
                .getCapacity(GetCapacityRequest.getDefaultInstance())
                .getAvailableCapacity())
        .isPositive();
  }

  @Test
  void aDirectoryThatTheDriverDidNotCreateIsLeftAlone() {
    driver.run("mkdir -p theirs/data theirs/.old-1; distfs snapshot create theirs s");

    csi.delete("theirs");
    csi.deleteSnapshot("theirs/s");

    assertRefused(
        Status.ALREADY_EXISTS,
        "not created by the driver",
        () -> csi.create(volume("theirs", GIB)));
    assertThat(csi.volumes()).doesNotContain("theirs");
    assertThat(csi.controller().listSnapshots(ListSnapshotsRequest.getDefaultInstance()).toString())
        .doesNotContain("theirs");
    assertThat(driver.run("ls -A theirs; ls theirs/.snapshots").lines())
        .containsExactlyInAnyOrder("data", ".old-1", "s");
  }

  @Test
  void aSnapshotIsRestoredAfterItsVolumeIsDeleted() {
    csi.create(volume("source", GIB));
    String tree =
        "cd %s/data; find . -printf '%%p %%m %%n %%l\\n' | sort; sha1sum d/f; lsattr -d . d d/f";
    driver.run(
        "cd source/data; mkdir d; head -c 3M /dev/urandom > d/f; ln d/f g; ln -s /etc l; chattr +i d/f d .");
    String before = driver.run(tree.formatted("source"));
    Snapshot snapshot = csi.snapshot("source", "monday");
    String id = snapshot.getSnapshotId();
    assertThat(csi.expand("source", 2 * GIB)).isGreaterThan(snapshot.getSizeBytes());

    csi.delete("source");
    csi.delete("source");

    await("the data to go").until(() -> driver.run("ls -A source").isEmpty());
    assertThat(csi.volumes()).doesNotContain("source");
    assertThat(csi.snapshot("source", "monday")).isEqualTo(snapshot);
    assertRefused(Status.OUT_OF_RANGE, "" + GIB, () -> csi.create(restored("back", MIB, id)));
    assertRefused(
        Status.OUT_OF_RANGE,
        "quota-files",
        () -> csi.create(restored("back", GIB, id).putParameters("quota-files", "2")));
    driver.awaitGone("back");
    Volume back = csi.create(restored("back", GIB, id));
    assertRefused(Status.ALREADY_EXISTS, "source", () -> csi.snapshot("back", "monday"));
    csi.deleteSnapshot(id);
    csi.deleteSnapshot(id);
    driver.awaitGone("source");
    assertThat(csi.create(restored("back", GIB, id))).isEqualTo(back);
    assertThat(driver.run(tree.formatted("back"))).isEqualTo(before);
  }

  @Test
  void aReusedNameStartsEmptyWithItsOwnSettings() {
    csi.create(volume("reused", GIB).putParameters("compression", "zstd"));
    driver.run("touch reused/data/f");
    var _ = csi.snapshot("reused", "kept");
    csi.delete("reused");

    assertThat(csi.create(volume("reused", 2 * GIB)).getCapacityBytes()).isEqualTo(2 * GIB);

    assertThat(driver.run("distfs get reused")).doesNotContain("zstd");
    assertThat(driver.mount.path("reused/data")).isEmptyDirectory();
    assertThat(driver.mount.path("reused/.snapshots/kept/data/f")).exists();
  }

  @Test
  void pagesGoOnBehindADeletedItem() {
    Stream.of("paged", "paged2").forEach(name -> csi.create(volume(name, GIB)));
    List<Snapshot> taken =
        Stream.of("p1", "p2", "p3").map(name -> csi.snapshot("paged", name)).toList();
    var snapshots = ListSnapshotsRequest.newBuilder().setSourceVolumeId("paged").setMaxEntries(2);
    snapshots.setStartingToken(csi.controller().listSnapshots(snapshots.build()).getNextToken());
    csi.deleteSnapshot("paged/p2");
    assertThat(csi.controller().listSnapshots(snapshots.build()).getEntriesList())
        .map(ListSnapshotsResponse.Entry::getSnapshot)
        .containsExactly(taken.getLast());

    List<String> paged = new ArrayList<>();
    var volumes = ListVolumesRequest.newBuilder().setMaxEntries(1);
    do {
      var page = csi.controller().listVolumes(volumes.build());
      paged.add(page.getEntries(0).getVolume().getVolumeId());
      volumes.setStartingToken(page.getNextToken());
    } while (!volumes.getStartingToken().isEmpty());
    assertThat(paged).isEqualTo(csi.volumes()).contains("paged", "paged2");
    assertRefused(
        Status.ABORTED,
        "starting_token",
        () -> csi.controller().listVolumes(volumes.setStartingToken("7").build()));
  }

  @Test
  void noSnapshotIsTakenBesideAPausedMount() {
    csi.create(volume("paused", GIB));
    driver.run("echo unsent > paused/data/f; kill -STOP " + driver.mount.pid());
    try {
      assertRefused(Status.UNAVAILABLE, "unresponsive", () -> csi.snapshot("paused", "whole"));
    } finally {
      Shell.bash("kill -CONT " + driver.mount.pid());
    }

    assertThat(driver.mount.path("paused/.snapshots")).doesNotExist();
    csi.eventually(() -> csi.snapshot("paused", "whole"));
    await("the snapshot")
        .untilAsserted(
            () ->
                assertThat(driver.mount.path("paused/.snapshots/whole/data/f"))
                    .hasContent("unsent"));
  }

  @Test
  void withoutServersItIsNotReadyAndNamesThem() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Plugin other =
            new Plugin(
                shared.resolve("alone"),
                "controller",
                "--servers",
                "127.0.0.1:" + silent.getLocalPort())) {
      assertThat(other.client.isReady()).isFalse();
      assertRefused(
          Status.UNAVAILABLE,
          ":" + silent.getLocalPort(),
          () -> other.client.create(volume("v", GIB)));
    }
  }

  @Test
  void aRootThatIsAFileIsReportedUntilItIsMended() throws IOException {
    driver.run("touch file");
    try (Plugin other =
        new Plugin(
            shared.resolve("other"),
            "controller",
            "--servers",
            driver.cluster.addresses(),
            "--root",
            "/kubernetes/file")) {
      await("the cause")
          .untilAsserted(
              () ->
                  assertRefused(
                      Status.FAILED_PRECONDITION, "not a directory", other.client::probe));
      assertRefused(
          Status.FAILED_PRECONDITION,
          "not a directory",
          () -> other.client.create(volume("v", GIB)));
      driver.run("rm file");
      other.client.eventually(other.client::probe);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--endpoint tcp://127.0.0.1:1,2,unix://PATH",
    "--endpoint unix://new --root /a/../b,2,--root",
    "--endpoint unix://new --key missing.p12,3,missing.p12",
    "--endpoint unix://controller,3,another process",
    "--endpoint unix://controller.log,3,not a socket"
  })
  void aBadCommandLineExitsWithTheCause(String options, int status, String cause) {
    assertThat(
            driver.run(
                "cd '%s'; distfs-csi controller --servers %s %s 2>&1 || echo $?"
                    .formatted(shared, driver.cluster.addresses(), options)))
        .contains(cause)
        .endsWith("\n" + status);
    assertThat(shared.resolve("new")).doesNotExist();
  }
}
