package io.distfs.integration.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Schedules, diff, clone, restore and the backup procedure, through the command line. */
final class SnapshotToolsIT {
  /**
   * {@code same A B} compares two trees in every respect; {@code exits N COMMAND} expects a status.
   */
  private static final String FUNCTIONS =
      """
      same() { rsync -aHAXnci --numeric-ids --delete "$1/" "$2/" | diff /dev/null -; }
      exits() { local status=0; "${@:2}" || status=$?; ((status == $1)); }
      populate() {
        mkdir -p d/e old/sub was-dir/sub; head -c 1M /dev/urandom >d/e/big; echo one >small; echo x >old/sub/f
        touch was-file stays; ln small d/hard; ln -s small link; mkfifo pipe; truncate -s 10M sparse
        setfattr -n user.a -v b d; setfacl -d -m u:7:rx d; chown 5:6 small; chmod 4755 small
      }
      change() {
        touch -r small "$scratch/time"; echo two >small; touch -r "$scratch/time" small
        dd if=/dev/zero of=d/e/big bs=4k count=1 conv=notrunc status=none; setfattr -x user.a d
        mv old new; rm -r was-dir was-file; touch was-dir $'line\\nbreak'; mkdir -p was-file/sub
      }
      """;

  @TempDir private static Path folder;
  private static TestMount mount;

  @BeforeAll
  static void start() {
    mount = TestMount.embedded(folder);
  }

  @AfterAll
  static void stop() {
    try (var _ = mount) {
      bash("distfs verify");
    }
  }

  private static String bash(String script) {
    return Shell.bash(
        "cd '%s'; PATH='%s':$PATH scratch='%s'\n%s%s"
            .formatted(mount.point(), Checkout.file("bin"), folder, FUNCTIONS, script));
  }

  @Test
  void backupPageWorksAsWritten() throws IOException {
    List<String> steps = commands("docs/guide/backup.md", "## Copy with rsync");
    assertThat(steps).hasSize(4);
    bash("mkdir home; (cd home; populate; touch '#draft#')\n" + steps.get(0));
    bash("(cd home; change; touch '#draft#'  $'not-utf8-\\xff')\n" + steps.get(1));
    assertThat(bash(steps.get(2))).isEmpty();
    bash(steps.get(3));
    bash("same home restored");
  }

  @Test
  void importPageWorksAsWritten() throws IOException {
    List<String> steps =
        commands("docs/guide/import.md", "## Copy").stream()
            .map(step -> step.replace(mount.point() + "/home", "imported"))
            .toList();
    assertThat(steps).hasSize(4);
    bash("mkdir \"$scratch/old\"; (cd \"$scratch/old\"; populate)\n" + steps.get(0) + steps.get(1));
    bash("(cd \"$scratch/old\"; mv old new; rm was-file; echo more >>small)\n" + steps.get(2));
    assertThat(bash(steps.get(3))).isEmpty();
    assertThat(bash("distfs get imported/d compression")).contains("zstd");
  }

  /** The shell blocks of a page from a heading on, with this test's paths. */
  private static List<String> commands(String page, String heading) throws IOException {
    String text =
        Files.readString(Checkout.file(page))
            .replace("/mnt/distfs", mount.point().toString())
            .replace("/srv/home", folder + "/old")
            .replace("/backup/", folder + "/");
    return Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL)
        .matcher(text.substring(text.indexOf(heading)))
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  @Test
  void restoreReversesWhatDiffShowsAndACloneKeepsTheChanges() {
    bash(
        """
        mkdir work; cd work; populate; inode=$(stat -c %i stays)
        distfs snapshot create . good; change
        distfs clone . ../copy; same . ../copy
        exits 2 distfs snapshot restore . good ''
        exits 3 distfs snapshot restore . good absent
        distfs snapshot restore . good; same .snapshots/good .
        same .snapshots/before-restore-* ../copy; [[ $(stat -c %i stays) == "$inode" ]]
        """);
    assertThat(bash("distfs snapshot diff work good $(ls work/.snapshots | grep before)").lines())
        .containsExactly(
            "M ./",
            "M d/",
            "M d/e/big",
            "M d/hard",
            "+ line\\x0abreak",
            "+ new/",
            "+ new/sub/",
            "+ new/sub/f",
            "- old/",
            "M small",
            "M was-dir",
            "M was-file/",
            "+ was-file/sub/");
    assertThat(bash("distfs snapshot diff --json work good $(ls work/.snapshots | grep before)"))
        .startsWith("{\"changes\": [")
        .contains("{\"change\": \"+\", \"path\": \"line\\nbreak\"},")
        .endsWith("}\n]}\n");
  }

  @Test
  void scheduleBeginsAtOnceAndItsSnapshotCanBeCloned() {
    bash("mkdir -p daily/d; echo text >daily/d/f; distfs set daily snapshots=daily:3");
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.exists(mount.path("daily/.snapshots")));
    bash("set -- daily/.snapshots/auto-*; distfs clone $1/d revived; same daily/d revived");
  }

  @Test
  @Tag("full")
  void schedulePrunesItsOwnSnapshotsOnly() {
    bash("mkdir busy; distfs snapshot create busy manual; distfs set busy snapshots=minutely:1");
    Set<String> seen = new HashSet<>();
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () -> {
              List<String> names = bash("ls busy/.snapshots").lines().toList();
              seen.addAll(names);
              assertThat(seen).hasSizeGreaterThan(2);
              assertThat(names).hasSize(2).contains("manual");
            });
  }
}
