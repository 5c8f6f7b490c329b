package io.distfs.integration.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.csi.proto.Volume;
import io.distfs.integration.harness.BuiltPackages;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.OptionalTool;
import io.distfs.integration.harness.ReleasedBuild;
import io.distfs.integration.harness.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The image and the chart under a real kubelet. The tests share one release, so each leaves it
 * working.
 */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class KubernetesIT {
  private static final String CHART = "packaging/helm/distfs";

  @TempDir private static Path directory;
  private static OneNodeKubernetes cluster;
  private static Path image;

  @BeforeAll
  static void build() throws IOException {
    cluster = new OneNodeKubernetes(directory.resolve("k"), Checkout.file(CHART));
    OptionalTool.KUBERNETES.require(OneNodeKubernetes.isAvailable());
    BuiltPackages packages = BuiltPackages.in(directory.resolve("packages"), "--image");
    image = packages.image();
    cluster = new OneNodeKubernetes(cluster.directory(), packages.chart());
    install(packages.chart(), image);
    cluster.run("has_mode on; findmnt -t fuseblk.distfs /var/lib/distfs-csi/root");
  }

  private static void install(Path chart, Path itsImage) throws IOException {
    cluster.start();
    cluster.run(
        "ctr images import '%s'; kubectl label node node topology.kubernetes.io/zone=north; make_disks; CHART='%s' release install; healthy"
            .formatted(itsImage, chart));
    try (CsiClient controller = cluster.controller()) {
      Volume volume =
          controller.create(
              CsiClient.volume("pvc-1", CsiClient.GIB)
                  .putParameters("csi.storage.k8s.io/pvc/namespace", "default")
                  .putParameters("csi.storage.k8s.io/pvc/name", "shared"));
      cluster.run(
          """
          persistent_volume %s %d
          start_pod example
          kubectl exec example -- df -h /data | grep ' 1.0G '
          kubectl exec example -- sh -c 'seq 500000 >/data/kept; sync /data/kept'
          """
              .formatted(volume.getVolumeId(), volume.getCapacityBytes()));
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void theChartPassesLintAndRefusesBadValues() {
    assertThat(
            cluster.run(
                "helm lint --strict $CHART --set image.repository=r,snapshotClass.create=true"))
        .contains("0 chart(s) failed");
    assertThat(
            cluster.run(
                "helm template other $CHART --set image.repository=r -s templates/controller.yaml | kubectl create --dry-run=server -o yaml -f -"))
        .contains("csi-provisioner", "csi-resizer");
    for (String bad :
        List.of(
            "image.repository=",
            "servers.zoneSpread=Never",
            "servers.replicas=2",
            "servers.replica=3",
            "external.servers=a",
            "root=/a/../b",
            "servers.config.disks=/tmp",
            "mount.config.keeper=off")) {
      assertThat(cluster.run("! helm template $CHART --set image.repository=r --set " + bad))
          .contains(bad.replaceAll("=.*|\\w+\\.", ""));
    }
  }

  @Test
  void theOptionsOfTheChartReachThePods() {
    assertThat(
            cluster.run(
                """
    helm template other $CHART -s templates/controller.yaml -s templates/classes.yaml \\
      --set controller.snapshots=true,controller.priorityClassName=system-cluster-critical \\
      --set 'controller.sidecarArgs.resizer={--workers=3}' --set-string storageClass.annotations.team=blue
    """))
        .contains("csi-snapshotter", "system-cluster-critical", "--workers=3", "\"team\":\"blue\"")
        .doesNotContain("VolumeSnapshotClass");
    assertThat(cluster.run("helm template other $CHART --set servers.httpTokenSecret=mine"))
        .contains("secretName: \"mine\"")
        .doesNotContain("other-http");
    assertThat(cluster.run("kubectl exec distfs-server-0 -- distfs servers"))
        .containsPattern("(?s)(north.*){3}");
    assertThat(
            cluster.run(
                "! release upgrade --set image.architecture=$([[ $(arch) == x86_64 ]] && echo arm64 || echo amd64)"))
        .contains("this release runs on");
    assertThat(cluster.run("helm template other $CHART -s templates/mount.yaml"))
        .containsPattern("localhost/distfs:[0-9.]+-[0-9]{14}\\.");
    assertThat(
            cluster.run(
                """
    release upgrade --set mount.config.block-cache=512MiB,mount.javaOptions=-Dprobe=given
    await eval '(($(pod mount name | wc -w) == 1))'
    '%s/bin/jcmd' "$(kubectl exec ds/distfs-mount -- cat /tmp/serving)" VM.command_line
    intact example
    """
                    .formatted(System.getProperty("java.home"))))
        .contains("-Dprobe=given", "-Dsun.net.inetaddr.ttl=2");
  }

  @Test
  void theSizeOfTheServersIsRaisedAsTheManualSays() {
    assertThat(
            cluster.run(
                """
    before=$(pod server uid)
    kubectl delete statefulset distfs-server --cascade=orphan
    release upgrade --set servers.size=200Gi
    [[ $(pod server uid) == "$before" ]]
    intact example
    kubectl get statefulset distfs-server -o 'jsonpath={..volumeClaimTemplates..storage}'
    """))
        .endsWith("200Gi");
  }

  @Test
  void aBackupRestoresTheVolumesInANewRelease() {
    OptionalTool.S3.require(Files.isExecutable(S3Server.programs().resolve("weed")));
    assertThat(
            cluster.run(
                """
    start_bucket '%s'
    add_store
    kubectl exec distfs-server-0 -- distfs stores key >/run/distfs.key
    kubectl exec distfs-server-0 -- distfs set distfs:/kubernetes backup=vault backup-keep=daily:7
    await eval 'kubectl exec distfs-server-0 -- distfs backup list --store vault | grep -w complete'
    id=$(kubectl exec distfs-server-0 -- distfs backup list --store vault | awk '/complete/ { print $1 }')
    uninstall
    kubectl delete secret distfs-cluster distfs-nodes
    for ordinal in 0 1 2; do empty_disk $ordinal; done
    release install
    add_store --read-only
    kubectl exec -i distfs-server-0 -- tee /tmp/distfs.key </run/distfs.key >/dev/null
    restore_volumes "$id"
    start_pod example
    intact example
    kubectl exec example -- df -h /data | grep ' 1.0G '
    kubectl exec distfs-server-0 -- distfs-csi volumes
    """
                    .formatted(S3Server.programs())))
        .containsPattern("pvc-1 +1073741824 +default/shared");
  }

  @Test
  void aNodesKeyDeletesNoSnapshot() {
    assertThat(
            cluster.run(
                """
    kubectl exec distfs-server-0 -- distfs keys
    ! kubectl exec ds/distfs-mount -- distfs snapshot delete /var/lib/distfs-csi/root any 2>&1
    """))
        .containsPattern("kubernetes-nodes .* /kubernetes\\n")
        .contains("lacks the right snapshot-delete");
  }

  @Test
  void aWriterNoticesNoRestartOrUpgradeOfTheDriver() {
    restartAndUpgradeUnderAWriter("4");
  }

  @Test
  void aWriterNoticesNoneOfThreeRoundsOfRestartsAndUpgrades() {
    restartAndUpgradeUnderAWriter("1 2 3");
  }

  /** A round for each image tag. An upgrade restarts the pods only if the tag is new. */
  private static void restartAndUpgradeUnderAWriter(String tags) {
    assertThat(
            cluster.run(
                """
                start_writer
                for round in %s; do
                  for component in node mount keeper; do
                    restart $component
                    advances
                  done
                  old=$(pod mount name)
                  ctr images tag "$(image)" localhost/distfs:$round
                  release upgrade --set image.tag=$round
                  kubectl wait --for=delete pod/$old --timeout=3m
                  logs mount | grep 'is taken over'
                  advances
                done
                finish_writer
                healthy
                """
                    .formatted(tags)))
        .contains("all lines are present");
  }

  @Test
  void aFailedUpgradeAndAKilledDaemonLeaveVolumesUsable() {
    assertThat(
            cluster.run(
                """
                start_writer
                release upgrade --set mount.config.blok-cache=1MiB --wait=hookOnly
                await eval 'logs mount | grep blok-cache'
                advances
                release upgrade --set mount.config.blok-cache=null
                await eval '(($(pod mount name | wc -w) == 1))'
                has_mode on
                kill -KILL "$(kubectl exec ds/distfs-mount -- cat /tmp/serving)"
                advances
                finish_writer
                intact example
                kubectl rollout status ds/distfs-mount --timeout=3m
                """))
        .contains("all lines are present");
  }

  @Test
  void anEmptiedFirstPodCreatesNoSecondFilesystem() {
    assertThat(
            cluster.run(
                """
                before=$(healthy | grep ^cluster)
                await eval 'kubectl describe secret distfs-cluster | grep -c ^member | grep -x 3'
                scale_servers 0
                empty_disk 0
                scale_servers 1
                await eval 'kubectl logs distfs-server-0 | grep "joining cluster"'
                scale_servers 0
                kubectl patch secret distfs-cluster -p '{"data": {"cluster": null, "server-token": null}}'
                scale_servers 1
                await eval 'kubectl logs distfs-server-0 | grep "waiting for the other server pods"'
                scale_servers 3
                [[ $(healthy | grep ^cluster) == "$before" ]]
                intact example
                kubectl exec distfs-server-0 -- distfs verify
                kubectl logs distfs-server-0
                """))
        .contains("joining cluster")
        .doesNotContain("creating a new filesystem");
  }

  @Test
  void aReinstallFindsTheFiles() {
    assertThat(
            cluster.run(
                """
                uninstall
                release install --set mount.config.write-behind=auto
                start_pod example
                has_mode off
                kubectl exec example -- sh -c 'echo closed >/data/synchronous'
                intact example
                release upgrade --set mount.config.write-behind=true
                await eval '(($(pod mount name | wc -w) == 1))'
                healthy
                """))
        .contains("3 alive of 3");
  }

  @Test
  void theLastServerRecoversTheClusterAsTheManualSays() {
    assertThat(
            cluster.run(
                """
                uninstall
                empty_disk 0
                empty_disk 1
                release install --set servers.maintenance=true
                id=$(kubectl exec distfs-server-2 -- distfs-server recover --config /etc/distfs/server.yaml --as-new-cluster --yes |
                  grep -oP 'new cluster \\K[0-9a-f-]{36}' | tail -n 1)
                kubectl patch secret distfs-cluster -p '{"stringData": {"cluster": "'$id'"}, "data": {"server-token": null}}'
                uninstall
                release install
                start_pod example
                intact example
                healthy | grep "$id"
                kubectl exec distfs-server-0 -- distfs verify
                """))
        .contains("clean");
  }

  /** Last, because it replaces the cluster with one that the last release has installed. */
  @Test
  @Order(Integer.MAX_VALUE)
  void aWriterNoticesNoUpgradeFromTheLastRelease() throws IOException {
    cluster.close();
    BuiltPackages released =
        BuiltPackages.of(ReleasedBuild.V0_4_0, directory.resolve("released"), "--image");
    install(released.chart(), released.image());

    assertThat(
            cluster.run(
                """
                ctr images import '%s'
                start_writer
                old=$(pod mount name)
                release upgrade
                kubectl wait --for=delete pod/$old --timeout=3m
                logs mount | grep 'is taken over'
                advances
                healthy
                [[ $(kubectl exec distfs-server-0 -- distfs servers) == *north* ]]
                kubectl exec distfs-server-0 -- distfs upgrade --now
                restart mount
                advances
                finish_writer
                intact example
                """
                    .formatted(image)))
        .contains("all lines are present");
  }
}
