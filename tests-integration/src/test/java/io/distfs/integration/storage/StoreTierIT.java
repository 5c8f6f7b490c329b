package io.distfs.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.FaultyProxy;
import io.distfs.integration.harness.S3Server;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.server.object.ObjectStore;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Cold data in a real object store. */
final class StoreTierIT {
  @TempDir private Path folder;

  @Test
  void dataMovesToGarageAndItsSpaceReturns() throws IOException {
    moveAndRemove(S3Server.Kind.GARAGE, 20);
  }

  @Test
  @Tag("full")
  void dataMovesToSeaweedFsAndThousandsOfLeaksGo() throws IOException {
    moveAndRemove(S3Server.Kind.SEAWEEDFS, 2500);
  }

  private void moveAndRemove(S3Server.Kind kind, int leaks) throws IOException {
    try (TestBucket bucket = new TestBucket(kind, folder);
        Site site = new Site(folder, 3)) {
      refusesWhatIsWrong(site, bucket);
      site.run(bucket.addCommand("cold"));
      site.run(
          "small d 50 3000; large d/f 12M; seq -f plaintext%g 100000 > d/text; distfs snapshot create d s; distfs clone d e");
      String look = "sums d e d/.snapshots/s";
      String before = site.run(look);
      bucket.proxy.fail(FaultyProxy.Fault.UNAVAILABLE, 3);
      long moved =
          site.json("set . class=s3:cold; distfs migrate --now --wait").path("bytesMoved").asLong();
      assertThat(site.rawUsedBytes()).isLessThan(3 * moved / 50);
      assertThat(bucket.bytes())
          .isBetween(moved, moved * 102 / 100)
          .isEqualTo(site.json("stores").at("/0/bytes").asLong());
      assertThat(bucket.objects())
          .noneMatch(
              object ->
                  StandardCharsets.ISO_8859_1
                      .decode(bucket.content(object.key()))
                      .toString()
                      .contains("plaintext"));

      try (TestMount reader = site.newMount("noatime")) {
        long gets = bucket.proxy.count("GET", "/data/");
        site.run(reader, 0, "dd if=d/f of=/dev/null bs=4k skip=700 count=1 iflag=direct");
        assertThat(bucket.proxy.count("GET", "/data/")).isEqualTo(gets + 1);
        bucket.proxy.fail(FaultyProxy.Fault.CUT_RESPONSE, 3);
        assertThat(site.run(reader, 0, look)).isEqualTo(before);
      }
      assertThat(site.run(3, "distfs stores remove cold")).contains("in use");
      assertThat(site.json("stores resume cold").path("detail").asString()).contains("not behind");
      assertNoSecretIsLogged(site, bucket);

      List<String> foreign = leak(site, bucket, leaks);
      site.run("distfs snapshot delete d s");
      site.empty();
      Site.await(
          "the rows to go",
          () ->
              site.ask(admin -> new MaintenanceClient(admin).status().storage().classes())
                  .isEmpty());
      assertThat(site.json("stores scrub cold --wait").path("objectsDeleted").asInt())
          .isGreaterThan(leaks);
      assertThat(bucket.objects())
          .map(ObjectStore.Entry::key)
          .containsExactlyInAnyOrderElementsOf(foreign);
      assertThat(site.json("set . class=inherit; distfs stores remove cold; distfs stores"))
          .isEmpty();
      assertThat(bucket.allObjects()).hasSameSizeAs(foreign);
    }
  }

  private static void refusesWhatIsWrong(Site site, TestBucket bucket) {
    String add = bucket.addCommand("cold");
    assertThat(site.run(2, add.replace("http://", ""))).contains("endpoint");
    assertThat(site.run(3, add.replace("--bucket ", "--bucket no"))).contains("bucket");
    assertThat(
            site.run(
                3,
                "printf 'access-key: a\\r\\nsecret-key: b\\r\\n' | "
                    + add.replaceFirst("[^ ]+$", "-")))
        .containsPattern("credentials|key");
    assertThat(site.run(3, "distfs set . class=s3:cold")).contains("no store");
  }

  private static void assertNoSecretIsLogged(Site site, TestBucket bucket) {
    String key = site.run("distfs stores key").strip();
    assertThat(key).matches("distfs-key-1-[0-9a-f]{72}");
    for (ServerProcess server : site.cluster.servers()) {
      assertThat(server.log())
          .content()
          .doesNotContain(key, bucket.server.access().credentials().secretKey());
    }
  }

  /** Returns the keys of further objects, which are not this cluster's to delete. */
  private static List<String> leak(Site site, TestBucket bucket, int count) {
    ClusterId own = site.ask(AdminClient::clusterState).map().cluster();
    List<String> foreign =
        Stream.of(
                new ObjectId(new ClusterId(new UUID(5, 5)), new BlockId(1), 1, 1).name(),
                new ObjectId(own, new BlockId(1), 1L << 50, 1).name(),
                ObjectId.directory(own) + "notes.txt")
            .map("distfs/"::concat)
            .toList();
    Stream.concat(
            foreign.stream(),
            IntStream.rangeClosed(1, count)
                .mapToObj(i -> "distfs/" + new ObjectId(own, new BlockId(i), i, i).name()))
        .parallel()
        .forEach(key -> bucket.client.put(key, ByteBuffer.allocate(1)));
    return foreign;
  }

  @Test
  @Tag("full")
  void outagesAndDamageGiveEioAndReadsRecoverWithoutARemount() throws IOException {
    try (TestBucket bucket = new TestBucket(S3Server.Kind.GARAGE, folder);
        Site site = new Site(folder, 1);
        TestMount reader = site.newMount("operation-deadline=15s")) {
      site.run(bucket.addCommand("cold"));
      String before =
          site.run(
              "mkdir d; for f in missing short altered swapped whole; do large d/$f 1M; done; sums d");
      site.run("distfs set d class=s3:cold; distfs migrate --now --wait");

      Map.of(FaultyProxy.Fault.HANG, "unreachable", FaultyProxy.Fault.DENY, "denied")
          .forEach(
              (fault, state) -> {
                bucket.proxy.fail(fault, Integer.MAX_VALUE);
                assertThat(site.run(reader, 1, "cat d/whole & large other 1M; wait $!"))
                    .contains("Input/output error");
                Site.await("the outage", () -> site.healthCodes().contains("STORE_UNAVAILABLE"));
                assertThat(site.json("stores").at("/0/state").asString()).isEqualTo(state);
                assertThat(site.healthCodes()).doesNotContain("BLOCKS_LOST");
                bucket.proxy.heal();
                Site.await("its end", () -> !site.healthCodes().contains("STORE_UNAVAILABLE"));
              });

      Map<String, ByteBuffer> saved = damage(site, bucket);
      assertThat(
              site.run(
                  3, "distfs stores update cold --endpoint " + bucket.server.access().endpoint()))
          .contains("lacks 2 objects");
      site.run(reader, 1, "cat d/missing");
      Site.await("the report of the gateway", () -> site.healthCodes().contains("BLOCKS_LOST"));
      assertThat(site.json(1, "stores scrub cold --wait").path("lostFiles"))
          .map(JsonNode::asString)
          .containsExactly("/d/missing", "/d/short");
      assertThat(site.json(1, "stores scrub cold --read --wait").path("damaged").asInt())
          .isEqualTo(4);

      assertThat(site.run(reader, 1, "cat d/* > /dev/null").lines())
          .hasSize(4)
          .allMatch(line -> line.endsWith("Input/output error"));

      saved.forEach(bucket.client::put);
      assertThat(site.run(reader, 0, "distfs stores scrub cold --wait &> /dev/null; sums d"))
          .isEqualTo(before);
      Site.await("health", () -> !site.healthCodes().contains("BLOCKS_LOST"));
    }
  }

  /** Returns the objects as they were. */
  private static Map<String, ByteBuffer> damage(Site site, TestBucket bucket) {
    List<String> keys =
        Stream.of("missing", "short", "altered", "swapped")
            .map(file -> site.json("info d/" + file).at("/segments/0/object").asString())
            .toList();
    Map<String, ByteBuffer> saved =
        keys.stream().collect(Collectors.toMap(key -> key, bucket::content));
    bucket.client.put(keys.get(3), bucket.content(keys.getFirst()));
    bucket.client.put(keys.get(2), bucket.content(keys.get(2)).putLong(100, 0));
    bucket.client.put(keys.get(1), bucket.content(keys.get(1)).limit(1000));
    bucket.client.delete(keys.getFirst());
    return saved;
  }

  @Test
  @Tag("full")
  void aMountOfThePreviousReleaseReadsAndOverwritesEveryClass() throws IOException {
    try (TestBucket bucket = new TestBucket(S3Server.Kind.GARAGE, folder);
        Site site = new Site(folder, 3, TestCluster.ADMITS_RELEASED_MOUNTS);
        TestMount old = site.oldMount()) {
      site.run(bucket.addCommand("cold"));
      String write =
          "for f in $d/f $d/000001; do echo changed | dd of=$f bs=1 seek=99 conv=notrunc,fsync status=none; done";
      for (String setting : List.of("pack=on", "class=ec:2+1", "class=s3:cold")) {
        String variables = "d=%s; copy=%s/copy; ".formatted(setting, folder);
        site.run(variables + "small $d 20 3000; large $d/f 9000001; rm -rf $copy; cp -r $d $copy");
        site.run(
            old,
            0,
            variables
                + "head -c 1 $d/f $d/000001 > /dev/null; distfs set $d $d; distfs migrate --now --wait; diff -r $d $copy");
        site.run(old, 0, variables + "for d in $d $copy; do " + write + "; done");
        site.run(variables + "diff -r $d $copy");
      }
      assertThat(site.run(old, 0, Checkout.bin("distfs") + " info class=ec:2+1/f --json"))
          .contains("ec:2+1");
      assertThat(site.run(Checkout.bin("distfs") + " info class=ec:2+1/f"))
          .contains("class      ec:2+1");
      ClusterCheck.assertClean(site.cluster);
      String all = site.run("sums .");
      site.server(1).kill();
      try (TestMount degraded = site.oldMount()) {
        assertThat(site.run(degraded, 0, "sums .")).isEqualTo(all);
      }
    }
  }
}
