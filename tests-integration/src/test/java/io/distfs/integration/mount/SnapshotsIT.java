package io.distfs.integration.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.integration.harness.Cli;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.VerifyReport;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots through the command line and two real mounts. */
final class SnapshotsIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private static Path folder;
  private static TestCluster cluster;
  private static TestMount one;
  private static TestMount two;
  private static AdminSession session;
  private static AdminClient admin;

  @BeforeAll
  static void start() {
    cluster = TestCluster.start(folder, 1);
    one = TestMount.of(cluster, folder.resolve("one"));
    two = TestMount.of(cluster, folder.resolve("two"));
    session = new AdminSession(HostPort.parseAll(cluster.addresses()), "test");
    admin = new AdminClient(HostPort.parseAll(cluster.addresses()));
  }

  @AfterAll
  static void stop() {
    try (var _ = cluster;
        var _ = one;
        var _ = two;
        var _ = session;
        var _ = admin) {
      assertThat(verify().problems()).isEmpty();
    }
  }

  private static VerifyReport verify() {
    return admin.verify(HostPort.parse(cluster.addresses()));
  }

  /** Runs in the first mount; {@code fails TEXT COMMAND...} expects an error with that text. */
  private static String bash(String script) {
    return Shell.bash(
        """
        set -euo pipefail; export LC_ALL=C; cd '%s'; two='%s'; scratch='%s'
        fails() { local said; ! said=$("${@:2}" 2>&1) && [[ $said == *"$1"* ]] || { echo "$*: $said"; exit 1; }; }
        %s
        """
            .formatted(one.point(), two.point(), folder, script));
  }

  private static String snapshot(int status, String... arguments) {
    Shell.Output output =
        Cli.run(LIMIT, Stream.concat(Stream.of("snapshot"), Stream.of(arguments)).toList());
    assertThat(output.status()).as(output.text()).isEqualTo(status);
    return output.text();
  }

  private static InodeId inode(Path path) throws IOException {
    return new InodeId((Long) Files.getAttribute(path, "unix:ino"));
  }

  @Test
  void aSnapshotSurvivesRemovalAndItsSpaceReturnsWhenItIsDeleted() {
    String home = one.path("home").toString();
    bash(
        """
        mkdir -p home/d; head -c 5M /dev/urandom >home/d/big; echo small >home/small
        ln home/small home/d/hard; ln -s small home/link; setfattr -n user.a -v b home/small
        cp -a home "$scratch/copy"; ls "$two/home"; fails 'No such file' stat "$two/home/.snapshots"
        """);
    assertThat(snapshot(0, "create", home, "mon")).contains(home + "/.snapshots/mon");
    bash(
        """
        old=home/.snapshots/mon
        echo changed >>home/small; dd if=/dev/zero of=home/d/big bs=4k count=3 seek=9 conv=notrunc
        fails 'not empty' rm -rf home
        [[ -z $(ls -A home) && $(ls home/.snapshots) == mon && $old/small -ef $old/d/hard ]]
        diff -r "$scratch/copy" $old; diff -r "$scratch/copy" "$two/$old"
        [[ $(getfattr --only-values -n user.a $old/small) == b ]]
        [[ $(cd $old/d && /bin/pwd -P) == "$PWD/$old/d" ]]
        for command in touch rm 'chmod 0' 'truncate -s0'; do fails Read-only $command $old/small; done
        fails Read-only mkdir home/.snapshots/new; fails Read-only rm -rf $old
        flock -s 3 3<$old/small
        cp -a $old restored; diff -r "$scratch/copy" "$two/restored"; rm -r restored
        """);
    assertThat(snapshot(3, "create", home, "mon")).contains("with that name exists");
    assertThat(snapshot(2, "create", home, "a/b")).contains("no slash");
    assertThat(snapshot(0, "list", one.point().toString(), "--recursive", "--json"))
        .contains("\"mon\"", "\"/home\"", "heldBytes");
    assertThat(verify().problems()).isEmpty();
    assertThat(verify().blocks()).isPositive();

    snapshot(0, "delete", home, "mon");

    bash("fails 'No such file' cat \"$two/home/.snapshots/mon/small\"; rmdir home");
    await().atMost(LIMIT).until(() -> verify().blocks() == 0);
  }

  @Test
  void unsyncedWritesOfAnotherMountAreIncludedAndDeletionEndsOpenFiles() throws IOException {
    Path below = Files.createDirectories(two.path("busy/below"));
    InodeId directory = inode(one.path("busy"));
    SnapshotClient snapshots = new SnapshotClient(session);
    try (OutputStream log = Files.newOutputStream(below.resolve("log"))) {
      for (int round = 1; round <= 5; round++) {
        log.write('x');
        Files.writeString(below.resolve("f" + round), "new");
        log.write('x');
        assertThat(snapshots.take(directory, FileName.of("s" + round), _ -> {}).unflushed())
            .isEmpty();
      }
    }
    for (int round = 1; round <= 5; round++) {
      Path old = one.path("busy/.snapshots/s" + round + "/below");
      assertThat(old.resolve("log")).hasContent("xx".repeat(round));
      assertThat(old.resolve("f" + round)).hasContent("new");
      assertThat(old.resolve("f" + (round + 1))).doesNotExist();
    }
    try (FileChannel open = FileChannel.open(one.path("busy/.snapshots/s1/below/log"))) {
      assertThat(open.read(ByteBuffer.allocate(1), 0)).isOne();
      snapshots.delete(directory, FileName.of("s1"));
      await()
          .atMost(LIMIT)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> open.read(ByteBuffer.allocate(1), 0))
                      .hasMessageContaining("Stale"));
    }
  }

  @Test
  void theRemovalOfADirectoryWithSnapshotsIsNotWrittenBehind() throws IOException {
    Path kept = Files.createDirectories(one.path("above/kept"));
    var _ = new SnapshotClient(session).take(syncedInode(kept), FileName.of("s"), _ -> {});

    bash("cd above; touch f kept/f; ls . kept; rm f kept/f; fails 'not empty' rmdir kept; sync .");
  }

  private static InodeId syncedInode(Path directory) throws IOException {
    bash("sync " + directory);
    return inode(directory);
  }
}
