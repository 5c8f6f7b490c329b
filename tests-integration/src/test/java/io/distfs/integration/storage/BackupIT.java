package io.distfs.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.FaultyProxy;
import io.distfs.integration.harness.S3Server;
import io.distfs.integration.manual.ConsoleStep;
import io.distfs.server.object.ObjectStore;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.store.ClusterKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code distfs backup} against real S3 servers. */
final class BackupIT {
  private static final String CREATE = "backup create home %s --store vault";

  private static final String ODD_TREE =
"""
mkdir home; cd home; (umask 022; mkdir alice; echo notes > alice/notes.txt)
small plain 30 3000; large big 6M; seq -f plaintext%g 50000 > text; touch empty
echo x > $'\\xff\\n'; ln -s $'\\xfe/nowhere' symlink; ln -P symlink plain/symlink
mkfifo fifo; mknod device c 1 3; mkdir -p $(seq -s / 60)
truncate -s 20M sparse; echo x | dd of=sparse bs=1 seek=9M conv=notrunc status=none
chown -h 12:34 big symlink plain; chmod 6755 big; setcap cap_net_raw+p big
setfattr -n $'user.\\xff' -v 0x00ff text; setfacl -m u:7:r text; setfacl -d -m u:8:rwx plain .
ln text plain/text; touch -d '1960-01-01 00:00:00.123456789' empty plain
distfs set plain quota=4KiB compression=zstd class=replicas
chattr +i text plain; chattr +a .
""";

  /** What rsync does not compare. */
  private static final String LOOK =
      "find . -printf '%p %n %b %T@\\n' | sort | cat -v; lsattr -d . text plain big";

  @TempDir private Path folder;

  @Test
  void theManualsDrillRestoresInANewCluster() throws IOException {
    String page = Files.readString(Checkout.file("docs/guide/backup.md"));
    int drill = page.indexOf("## Restore after losing the cluster");
    try (TestBucket bucket = new TestBucket(S3Server.Kind.GARAGE, folder)) {
      String before;
      try (Site lost = new Site(folder.resolve("lost"), 1)) {
        lost.run(ODD_TREE);
        follow(page.substring(0, drill), lost, bucket);
        assertThat(lost.run("cat notes.txt")).isEqualTo("notes\n");
        before = lost.run("cd home; rsync -aHAXS ./ " + folder + "/copy; " + LOOK);
      }
      assertThat(bucket.objects())
          .noneMatch(
              object ->
                  StandardCharsets.ISO_8859_1
                      .decode(bucket.content(object.key()))
                      .toString()
                      .contains("plain"));
      try (Site fresh = new Site(folder.resolve("fresh"), 1)) {
        fresh.run("setfacl -d -m u:9:rwx .; chattr +d .; distfs set . quota=1MiB");
        String id =
            follow(page.substring(drill, page.indexOf("## Copy with rsync")), fresh, bucket);
        assertThat(fresh.run("rsync -aHAXnci --delete " + folder + "/copy/ home")).isEmpty();
        assertThat(fresh.run("cd home; " + LOOK)).isEqualTo(before);
        assertThat(fresh.run("distfs get home/plain"))
            .contains("zstd")
            .containsPattern("quota +4")
            .containsPattern("class .*plain");
        assertThat(fresh.run("distfs get home")).doesNotContain("backup");
        assertThat(fresh.run("rsync -aHAXnci --delete %1$s/copy/ %1$s/rescued".formatted(folder)))
            .isEmpty();
        assertThat(fresh.run(3, "distfs backup restore " + id + " other --store vault"))
            .contains("--key-file");
        assertThat(fresh.run(3, "distfs backup delete " + id + " --store vault"))
            .contains("another cluster");
      }
    }
  }

  /** Runs the commands with this test's paths, bucket and backup ID, and returns that ID. */
  private String follow(String section, Site site, TestBucket bucket) {
    Pattern ids = Pattern.compile("\\d{8}T\\d{6}Z-\\w{8}");
    String id = "";
    for (ConsoleStep step : ConsoleStep.parse(section)) {
      String command =
          ids.matcher(step.command())
              .replaceAll(id)
              .replace("/root/", folder + "/")
              .replace(folder + "/s3.yaml", bucket.server.credentialsFile().toString())
              .replace("/mnt/distfs", site.mount.point().toString())
              .replace("https://s3.example.com", bucket.proxy.endpoint())
              .replace("eu-west-1", bucket.server.access().region())
              .replace("acme-backup", bucket.server.access().bucket());
      // A slow machine adds lines of progress.
      String output = site.run(command).replaceAll("(?m)^(.* done.*|.*waiting .*)\n", "");
      if (command.contains("backup=")) {
        Site.await(
            "the first backup",
            () -> site.json("backup list --store vault").at("/backups/0/complete").asBoolean());
      }
      id = ids.matcher(output).results().map(MatchResult::group).findFirst().orElse(id);
      assertThat(
              ids.matcher(output)
                  .replaceAll("20261229T010203Z-5f3a9c1e")
                  .replace(site.mount.point().toString(), "/mnt/distfs"))
          .as(command)
          .matches(step.expectedOutput());
    }
    return id;
  }

  @Test
  @Tag("full")
  void aSmallChangeUploadsLittleAndAKilledCreationResumes() throws IOException {
    try (TestBucket bucket = new TestBucket(S3Server.Kind.GARAGE, folder);
        Site site = new Site(folder, 1)) {
      site.run(bucket.addCommand("vault"));
      site.run("small home/d 128 1048576; large home/f 128M; distfs snapshot create home a");
      assertThat(site.run(3, "distfs " + CREATE.formatted("a"))).contains("distfs stores key");
      site.run("distfs stores key");
      Process killed = startCreation(site, bucket);
      try {
        Site.await("a checkpoint", () -> bucket.proxy.count("PUT", "/chunks/") > 6);
      } finally {
        killed.destroyForcibly();
      }
      bucket.proxy.heal();
      assertThat(site.json("backup list --store vault").findValuesAsString("complete"))
          .containsExactly("false");

      JsonNode older = site.json(CREATE.formatted("a"));
      assertThat(older.path("bytesUploaded").asLong()).isLessThan(245 * Site.MIB);
      long before = bucket.bytes();
      site.run(
          """
  for at in 3 50 90; do
    dd if=/dev/urandom of=home/f bs=900K seek=$at count=1 conv=notrunc status=none
  done
  mv home/d home/e; distfs snapshot create home b
  """);
      JsonNode newer = site.json(CREATE.formatted("b"));
      assertThat(newer.path("parent")).isEqualTo(older.path("id"));
      assertThat(bucket.bytes() - before).isLessThan(256 * Site.MIB / 20);

      site.json(about("delete", older));
      site.json(about("restore", newer) + " back");
      assertThat(site.run("rsync -aHAXnci --delete home/ back")).isEmpty();
      site.json(about("delete", newer));
      assertThat(bucket.objects()).isEmpty();
    }
  }

  @Test
  @Tag("full")
  void codedDataIsBackedUpToSeaweedFsAcrossAFailover() throws IOException {
    try (TestBucket bucket = new TestBucket(S3Server.Kind.SEAWEEDFS, folder);
        Site site = new Site(folder, 3)) {
      site.run(bucket.addCommand("vault"));
      site.run(
          """
  small home/d 200 3000; large home/f 40M; echo x | dd of=home/huge bs=1 seek=1P status=none
  distfs set home class=ec:2+1; distfs migrate --now --wait
  distfs stores key; distfs snapshot create home a
  """);
      Process creation = startCreation(site, bucket);
      try {
        Site.await("an upload", () -> bucket.proxy.count("PUT", "/chunks/") > 0);
        site.cluster.leader().kill();
        bucket.proxy.heal();
        Site.await("the backup", () -> !creation.isAlive());
        assertThat(creation.exitValue())
            .as(Files.readString(folder.resolve("create.log")))
            .isZero();
      } finally {
        creation.destroyForcibly();
      }
      site.json(
          about("restore", site.json("backup list --store vault").at("/backups/0")) + " back");
      assertThat(
              site.run(
                  "rsync -aHAXnci --exclude huge home/ back; tail -c 2 back/huge; stat -c %s back/huge"))
          .isEqualTo("x\n" + ((1L << 50) + 2) + "\n");
    }
  }

  @Test
  @Tag("full")
  void damageIsNamedAndAnOutageIsNot() throws IOException {
    try (TestBucket bucket = new TestBucket(S3Server.Kind.GARAGE, folder);
        Site site = new Site(folder, 1)) {
      site.run(bucket.addCommand("vault"));
      site.run(
          """
  small home 3 200000; distfs set home class=s3:vault; distfs migrate --now --wait
  distfs stores key; distfs snapshot create home a
  """);
      JsonNode backup = site.json(CREATE.formatted("a"));
      assertThat(bucket.proxy.count("GET", "/backup/")).as("downloads of a first backup").isZero();
      String verify = "distfs " + about("verify", backup);
      String otherKey = new ClusterKey(ByteString.wrap(new byte[ClusterKey.BYTES])).text();
      site.run(3, "echo " + otherKey + " | distfs backup list --store vault --key-file -");
      site.run(2, "echo nonsense | " + verify + " --key-file -");
      site.run(2, "distfs backup verify yesterday --store vault");
      assertThat(site.run(3, verify + "2")).contains("no store vault2");
      bucket.proxy.fail(FaultyProxy.Fault.DENY, Integer.MAX_VALUE);
      assertThat(site.run(3, verify)).doesNotContain("damaged");
      bucket.proxy.fail(FaultyProxy.Fault.CUT_RESPONSE, 3);
      site.run(verify);

      String chunks = key(bucket, "/chunks/");
      bucket.proxy.breakPath(chunks);
      assertThat(site.run(1, verify))
          .contains("HTTP 503", "other objects are readable", "damaged in the backup: 000002");
      bucket.proxy.heal();

      ByteBuffer content = bucket.content(chunks);
      bucket.client.put(chunks, content.put(300_000, (byte) ~content.get(300_000)));
      assertThat(site.json(1, about("restore", backup) + " back").path("lostFiles"))
          .map(JsonNode::asString)
          .containsExactly("000001");
      assertThat(site.run(1, "diff -r home back")).isEqualTo("Only in home: 000001\n");
      site.json(about("verify", site.json(CREATE.formatted("a --full"))));

      bucket.client.delete(key(bucket, "/data/"));
      site.cluster.killAll(); // the server has cached that object
      site.cluster.startAll();
      site.cluster.awaitLeader();
      assertThat(site.run(1, "distfs " + CREATE.formatted("a --full"))).contains("left out 00000");
      assertThat(site.json("backup list --store vault").findValuesAsString("state"))
          .containsExactly("damaged", "complete", "partial");
      assertThat(site.healthCodes()).contains("BACKUP_DAMAGED");
    }
  }

  /** Against a slow store, so that the test can act while it runs. */
  private Process startCreation(Site site, TestBucket bucket) throws IOException {
    bucket.proxy.fail(FaultyProxy.Fault.DELAY, Integer.MAX_VALUE);
    return new ProcessBuilder(
            Checkout.bin("distfs"),
            "backup",
            "create",
            site.mount.point() + "/home",
            "a",
            "--store",
            "vault")
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("create.log").toFile())
        .start();
  }

  private static String about(String verb, JsonNode backup) {
    return "backup %s %s --store vault".formatted(verb, backup.path("id").asString());
  }

  private static String key(TestBucket bucket, String part) {
    return bucket.objects().stream()
        .map(ObjectStore.Entry::key)
        .filter(key -> key.contains(part))
        .findFirst()
        .orElseThrow();
  }
}
