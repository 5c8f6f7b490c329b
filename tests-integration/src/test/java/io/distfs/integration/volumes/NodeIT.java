package io.distfs.integration.volumes;

import static io.distfs.integration.volumes.CsiClient.GIB;
import static io.distfs.integration.volumes.CsiClient.MIB;
import static io.distfs.integration.volumes.CsiClient.assertRefused;
import static io.distfs.integration.volumes.CsiClient.at;
import static io.distfs.integration.volumes.CsiClient.await;
import static io.distfs.integration.volumes.CsiClient.volume;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distfs.csi.proto.InfoRequest;
import io.distfs.csi.proto.NodeGetInfoRequest;
import io.distfs.csi.proto.RegistrationStatus;
import io.distfs.csi.proto.VolumeCapability;
import io.distfs.csi.proto.VolumeUsage;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each call of the Node service, its repeat and its refusals, on a real mount. */
final class NodeIT {
  @TempDir private static Path shared;
  private static Driver driver;
  private static Plugin plugin;
  private static CsiClient node;
  private static Path target;

  @BeforeAll
  static void start() throws IOException {
    driver = new Driver(shared);
    plugin =
        new Plugin(
            shared.resolve("node"),
            "node",
            "--node-id",
            "n1",
            "--mount",
            driver.mount.point().toString(),
            "--registration-dir",
            shared.toString(),
            "--ready-file",
            shared.resolve("ready").toString());
    node = plugin.client;
    target = shared.resolve("a pod's ü");
    driver.controller.client.create(volume("v", GIB));
    driver.run(
        "mkdir -p 'static/a b'; touch static/file; ln -s /etc static/out; ln -s 'a b' static/in");
  }

  @AfterEach
  void unpublish() {
    node.unpublish(target);
    assertThat(target).doesNotExist();
  }

  @AfterAll
  static void stop() {
    try (var _ = driver) {
      plugin.close();
    }
  }

  @Test
  void kubeletLearnsTheSocketAndTheNode() throws IOException {
    try (CsiClient kubelet = new CsiClient(shared.resolve("csi.distfs.io-reg.sock"))) {
      assertThat(kubelet.registration().getInfo(InfoRequest.getDefaultInstance()).getEndpoint())
          .isEqualTo(shared + "/node");
    }
    assertThat(node.node().nodeGetInfo(NodeGetInfoRequest.getDefaultInstance()).getNodeId())
        .isEqualTo("n1");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(shared.resolve("node"))))
        .endsWith("------");
  }

  @Test
  void aRefusedRegistrationEndsThePlugin() throws IOException {
    try (CsiClient kubelet = new CsiClient(shared.resolve("csi.distfs.io-reg.sock"))) {
      assertThat(shared.resolve("ready")).doesNotExist();
      var _ =
          kubelet
              .registration()
              .notifyRegistrationStatus(
                  RegistrationStatus.newBuilder().setPluginRegistered(true).build());
      assertThat(shared.resolve("ready")).exists();
      // The plugin may exit before its response is sent.
      var _ =
          catchThrowable(
              () ->
                  kubelet
                      .registration()
                      .notifyRegistrationStatus(
                          RegistrationStatus.newBuilder().setError("no API server").build()));
      assertThat(plugin.awaitExit()).isEqualTo(3);
      assertThat(shared.resolve("ready")).doesNotExist();
    }
    plugin.start();
  }

  @Test
  void aClaimThatReadsFirstAndWritesTooIsWritable() throws IOException {
    VolumeCapability.Builder reader = CsiClient.SHARED.toBuilder();
    reader.getAccessModeBuilder().setMode(VolumeCapability.AccessMode.Mode.MULTI_NODE_READER_ONLY);
    reader.getMountBuilder().addMountFlags("noatime");
    var claim = volume("mixed", GIB).clearVolumeCapabilities().addVolumeCapabilities(reader);
    var request = at("mixed", target).setVolumeCapability(reader);

    node.publish(
        request.putAllVolumeContext(driver.controller.client.create(claim).getVolumeContextMap()));
    assertThatThrownBy(() -> Files.createFile(target.resolve("f")))
        .hasMessageContaining("Read-only");
    node.unpublish(target);

    claim.addVolumeCapabilities(CsiClient.SHARED);
    node.publish(
        request.putAllVolumeContext(driver.controller.client.create(claim).getVolumeContextMap()));
    assertThat(Files.createFile(target.resolve("f"))).exists();
  }

  @Test
  void aFullVolumeTakesMoreAfterItsExpansion() {
    driver.controller.client.create(volume("small", 4 * MIB));
    node.publish(at("small", target));
    String write =
        "cd \"%s\"; setpriv --reuid 1000 dd if=/dev/urandom of=f bs=1M count=6 conv=fsync"
            .formatted(target);

    assertThat(driver.run(write + " 2>&1 || true")).contains("Disk quota exceeded");
    assertThat(driver.controller.client.expand("small", 16 * MIB)).isEqualTo(16 * MIB);
    driver.run(write);

    await("the usage")
        .untilAsserted(
            () ->
                assertThat(node.usage(target).getFirst())
                    .returns(16 * MIB, VolumeUsage::getTotal)
                    .returns(6 * MIB, VolumeUsage::getUsed));
  }

  @Test
  void aPublicationOutlivesThePlugin() throws IOException {
    node.publish(at("v", target));
    try (var open = Files.newOutputStream(target.resolve("f"))) {
      plugin.kill();
      open.write('x');
      plugin.start();
    }

    node.publish(at("v", target));
    assertRefused(
        Status.ALREADY_EXISTS,
        "other options",
        () -> node.publish(at("v", target).setReadonly(true)));
    assertRefused(
        Status.ALREADY_EXISTS,
        "another volume",
        () -> node.publish(at("s", target).putVolumeContext("path", "static")));
    node.unpublish(target);
    assertThat(target).doesNotExist();
    assertThat(driver.mount.path("v/data/f")).hasContent("x");
  }

  @Test
  void aStaticVolumeGetsItsFlags() {
    var request =
        at("any handle", target).putVolumeContext("path", "static/a b/").setReadonly(true);
    request.getVolumeCapabilityBuilder().getMountBuilder().addMountFlags("noexec");

    node.publish(request);
    node.publish(request);

    assertThatThrownBy(() -> Files.createFile(target.resolve("f")))
        .hasMessageContaining("Read-only");
    assertThat(driver.run("findmnt -no FSROOT,OPTIONS \"%s\"".formatted(target)))
        .hasLineCount(1)
        .contains("/static/a b", "noexec");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ".",
        "..",
        "/etc",
        "static/../..",
        "static/out",
        "static/out/ssl",
        "static/in",
        "static/file"
      })
  void aPathThatIsNoDirectoryBelowTheRootIsRefused(String path) {
    assertRefused(
        Status.INVALID_ARGUMENT,
        path,
        () -> node.publish(at("s", target).putVolumeContext("path", path)));
    assertThat(target).doesNotExist();
  }

  @Test
  void aBadRequestGetsItsCodeAndChangesNothing() {
    var flagged = at("v", target);
    flagged.getVolumeCapabilityBuilder().getMountBuilder().addMountFlags("subdir=/");
    assertRefused(Status.INVALID_ARGUMENT, "'subdir'", () -> node.publish(flagged));
    assertRefused(Status.INVALID_ARGUMENT, "volume_id", () -> node.publish(at("..", target)));
    assertRefused(
        Status.INVALID_ARGUMENT,
        "pth",
        () -> node.publish(at("v", target).putVolumeContext("pth", "static")));
    assertRefused(
        Status.INVALID_ARGUMENT,
        "capability",
        () -> node.publish(at("v", target).clearVolumeCapability()));
    assertRefused(Status.INVALID_ARGUMENT, "overlaps", () -> node.unpublish(driver.mount.point()));
    assertRefused(
        Status.INVALID_ARGUMENT, "overlaps", () -> node.unpublish(driver.mount.path("static/a b")));
    assertRefused(Status.NOT_FOUND, "none", () -> node.publish(at("none", target)));
    assertRefused(Status.NOT_FOUND, "no volume", () -> node.usage(shared));
    assertThat(target).doesNotExist();
  }

  @Test
  void aPausedMountBlocksNoCallForGood() {
    node.publish(at("v", target));
    Shell.bash("kill -STOP " + driver.mount.pid());
    try {
      assertRefused(Status.UNAVAILABLE, "has not responded", () -> node.usage(target));
      node.unpublish(target);
      assertThat(target).doesNotExist();
    } finally {
      Shell.bash("kill -CONT " + driver.mount.pid());
    }
  }

  @Test
  void anUnpublishFlushesAndADeadMountIsNotPublished() throws IOException {
    try (TestMount doomed = driver.newMount(shared.resolve("doomed"));
        Plugin other =
            new Plugin(
                shared.resolve("other"),
                "node",
                "--node-id",
                "n2",
                "--mount",
                doomed.point().toString())) {
      Path finished = shared.resolve("finished");
      other.client.publish(at("v", target));
      other.client.publish(at("v", finished));
      Files.writeString(finished.resolve("result"), "done");
      other.client.unpublish(finished);
      doomed.kill();

      assertRefused(Status.FAILED_PRECONDITION, "not a DistFS mount", other.client::probe);
      assertRefused(
          Status.UNAVAILABLE, "not a DistFS mount", () -> other.client.publish(at("v", finished)));
      node.eventually(() -> node.publish(at("v", target)));
      assertThat(target.resolve("result")).hasContent("done");
    }
  }
}
