package io.distfs.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.shared.message.ServerReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small files go into shared blocks, and nothing that programs see changes. */
final class PackingIT {
  @TempDir private static Path folder;
  private static Site site;

  @BeforeAll
  static void start() {
    site = new Site(folder, 3);
  }

  @AfterAll
  static void stop() {
    site.close();
  }

  @AfterEach
  void empty() {
    site.empty();
  }

  @Test
  void smallFilesShareBlocksAndSparsePacksAreRewritten() {
    packAndCompact(2000, 3);
  }

  @Test
  @Tag("full")
  void twentyThousandFilesTakeAtMost25Blocks() {
    packAndCompact(20_000, 25);
  }

  private static void packAndCompact(int files, long blocksMax) {
    site.run(
        """
        small d %d 4096; distfs set d pack=on quota=1GiB
        distfs snapshot create d one; chmod 600 d/*1; echo new > d/000002; rm d/000003
        distfs snapshot create d two
        """
            .formatted(files));
    String look = "sums d d/.snapshots/one; distfs snapshot diff d one two; distfs du d";
    String before = site.run(look);
    assertThat(site.json("migrate d --wait").path("filesPacked").asInt())
        .as("while young")
        .isZero();

    assertThat(site.json("migrate d --now --wait").path("filesPacked").asInt())
        .isGreaterThanOrEqualTo(files);
    assertThat(site.json("status").path("inlineBytes").asLong(-1)).isZero();
    assertThat(site.total(ServerReport::blocks)).isBetween(3L, 3 * blocksMax);
    assertThat(site.runUncached(look)).isEqualTo(before);

    long packed = site.rawUsedBytes();
    site.run(
        "distfs snapshot delete d one; distfs snapshot delete d two; rm d/*[2-9]; distfs clone d e");
    String rest = site.run("sums d e");
    Site.await(
        "70 % to be freed",
        () -> {
          site.run("distfs compact --wait");
          return site.rawUsedBytes() <= packed * 3 / 10;
        });
    assertThat(site.total(ServerReport::blocks)).isLessThanOrEqualTo(3 * blocksMax);
    assertThat(site.runUncached("sums d e")).isEqualTo(rest);
  }

  @Test
  void coldFilesArePackedWithoutACommandAndStayWritable() {
    site.run(
        "small d 10 100; small d/blocks 10 200000; small hot 1 77; sync .; distfs set d pack=on class-after=1s");
    String before = site.run("sums d");
    Site.await("one pack", () -> site.inlineBytes() == 77 && site.total(ServerReport::blocks) <= 6);
    assertThat(site.runUncached("sums d")).isEqualTo(before);
    assertThat(site.run("echo more >> d/000001; sync d/000001; tail -c +101 d/000001"))
        .isEqualTo("more\n");
  }

  @Test
  void inlineDataEndsBelowItsLimitWhateverTheSettings() throws IOException {
    String before = site.run("small d 2048 32768; sync .; sums d");
    assertThat(site.inlineBytes()).isEqualTo(64 * Site.MIB);
    try {
      setLimit("16MiB");
      Site.await("packing", () -> site.inlineBytes() <= 12 * Site.MIB);
      assertThat(site.runUncached("sums d")).isEqualTo(before);
      assertThat(site.inlineBytes()).as("what need not be packed").isPositive();
    } finally {
      setLimit("12GiB");
    }
  }

  private static void setLimit(String size) throws IOException {
    for (ServerProcess server : site.cluster.servers()) {
      Files.writeString(
          server.config(),
          Files.readString(server.config()).replaceAll("pack-inline-above.*\n", "")
              + "pack-inline-above: "
              + size
              + "\n");
      Shell.bash("kill -HUP " + server.pid());
    }
  }

  @Test
  void badValuesChangeNothing() {
    assertThat(site.run(2, "distfs set . pack=on class-after=off")).contains("1s to 3650d");
    assertThat(site.run(3, "distfs migrate " + folder)).contains("DistFS mount");
    assertThat(site.run("distfs get . pack; distfs get . class-after")).isEqualTo("off\n1d\n");
  }
}
