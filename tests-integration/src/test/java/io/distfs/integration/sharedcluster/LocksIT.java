package io.distfs.integration.sharedcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import io.distfs.integration.harness.TwoMounts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** flock(2) and fcntl(2) over two mounts. */
final class LocksIT {
  private static final Duration AT_ONCE = Duration.ofSeconds(20);

  /** A session is given up after 30 s without a word. */
  private static final Duration EXPIRY = Duration.ofSeconds(90);

  @TempDir private static Path folder;

  /** The test's folder, as the first mount sees it and as the second does. */
  private Path one;

  private Path other;

  @BeforeEach
  void makeAFolder(SharedCluster shared) throws IOException {
    TwoMounts.Seen seen = shared.newDirectory();
    one = seen.byOne();
    other = seen.byOther();
  }

  private static FileChannel open(Path path) throws IOException {
    return FileChannel.open(
        path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  private static boolean isFlockFree(Path path) {
    return Shell.run(AT_ONCE, List.of("flock", "-n", path.toString(), "true")).status() == 0;
  }

  @Test
  void wholeFileLocksExcludeEachOtherAndHandOver() throws Exception {
    Path seen = other.resolve("f");
    String output =
        Shell.bash(
            """
            cd '%s'; : > f; exec 3<> f; flock -x 3
            flock -n -s '%s' true && exit 1
            flock -x '%s' -c 'echo got it' > waited 3>&- &
            sleep 1; test ! -s waited
            exec 3>&-; wait $!; cat waited
            """
                .formatted(one, seen, seen));
    assertThat(output).endsWith("got it\n");
    assertThat(isFlockFree(one.resolve("f"))).isTrue();
  }

  @Test
  void recordLocksCarryWhatWasWrittenUnderThem() throws Exception {
    try (FileChannel mine = open(one.resolve("f"));
        FileChannel theirs = open(other.resolve("f"))) {
      for (int round = 0; round < 20; round++) {
        FileChannel writer = round % 2 == 0 ? mine : theirs;
        FileChannel reader = round % 2 == 0 ? theirs : mine;
        String text = "round " + round + ".".repeat(round);
        try (FileLock _ = writer.lock(0, 10, false)) {
          assertThat(reader.tryLock(5, 10, false)).isNull();
          writer.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
        }
        try (FileLock _ = reader.lock(0, 10, false)) {
          ByteBuffer read = ByteBuffer.allocate(100);
          int length = reader.read(read, 0);
          assertThat(new String(read.array(), 0, length, StandardCharsets.UTF_8)).isEqualTo(text);
        }
      }
    }
  }

  /**
   * Nobody unlocks here: the close has to bring what was written before it lets the next one in.
   */
  @Test
  void recordLocksGivenUpByCloseCarryWhatWasWrittenUnderThem() throws Exception {
    String output =
        Shell.bash(
            """
            cat > '%1$s/../count.py' <<'END'
            import fcntl, os, sys
            for _ in range(40):
                file = os.open(sys.argv[1], os.O_RDWR | os.O_CREAT)
                fcntl.lockf(file, fcntl.LOCK_EX)
                text = os.pread(file, 20, 0)
                # Long enough to become a block of its own, which has to be sent and forced.
                os.pwrite(file, b'%%-20d' %% (int(text or 0) + 1) + bytes(300000), 0)
                os.close(file)
            END
            python3 '%1$s/../count.py' '%1$s/number' & first=$!
            python3 '%1$s/../count.py' '%2$s/number' & second=$!
            wait $first; wait $second
            head -c 20 '%1$s/number'
            """
                .formatted(one, other));
    assertThat(output.strip()).isEqualTo("80");
  }

  /**
   * The kernel had believed for half a second more that there is none. On mounts of its own, since
   * the first lock of a mount changes what the kernel may believe.
   */
  @Test
  void whatWasMadeUnderALockIsSeenByWhoGetsItNext(SharedCluster shared) throws Exception {
    try (TestMount making = TestMount.of(shared.servers(), folder.resolve("making"));
        TestMount seeing = TestMount.of(shared.servers(), folder.resolve("seeing"))) {
      String output =
          Shell.bash(
              """
            cat > '%1$s/../flags.py' <<'END'
            import fcntl, os, sys
            made, seen = sys.argv[1:]
            mine = open(made + '/lock', 'w')
            theirs = open(seen + '/lock', 'w')
            os.makedirs(made + '/a/b')
            for i in range(30):
                flag = f'/a/b/flag{i}'
                assert not os.path.exists(seen + flag)
                fcntl.flock(mine, fcntl.LOCK_EX)
                open(made + flag, 'w').close()
                fcntl.flock(mine, fcntl.LOCK_UN)
                fcntl.flock(theirs, fcntl.LOCK_EX)
                assert os.path.exists(seen + flag), f'made {i}'
                fcntl.flock(theirs, fcntl.LOCK_UN)
                fcntl.flock(mine, fcntl.LOCK_EX)
                os.remove(made + flag)
                fcntl.flock(mine, fcntl.LOCK_UN)
                fcntl.flock(theirs, fcntl.LOCK_EX)
                assert not os.path.exists(seen + flag), f'removed {i}'
                fcntl.flock(theirs, fcntl.LOCK_UN)
            print('seen')
            END
            python3 '%1$s/../flags.py' '%1$s' '%2$s'
            """
                  .formatted(
                      making.point().resolve(one.getFileName()),
                      seeing.point().resolve(one.getFileName())));
      assertThat(output).isEqualTo("seen\n");
    }
  }

  @Test
  void killedMountsLocksAreFreedWithItsSession(SharedCluster shared) throws Exception {
    Path seen = Files.writeString(other.resolve("f"), "x");
    TestMount doomed = TestMount.of(shared.servers(), folder.resolve("doomed"));
    Path locked = doomed.path(other.getFileName().toString()).resolve("f");
    Process holder = new ProcessBuilder("flock", locked.toString(), "sleep", "300").start();
    try (doomed) {
      await().atMost(AT_ONCE).until(() -> !isFlockFree(seen));
      doomed.kill();
      assertThat(isFlockFree(seen)).as("not before the session is over").isFalse();
      await().atMost(EXPIRY).until(() -> isFlockFree(seen));
    } finally {
      holder.descendants().forEach(ProcessHandle::destroyForcibly);
      holder.destroyForcibly();
    }
  }

  @Test
  void sqliteOnTwoMountsKeepsItsDatabaseWhole() throws Exception {
    String output =
        Shell.bash(
            """
            sqlite3 '%1$s/base.db' 'create table t (who text)' >&2
            add() {
              for i in $(seq 40); do
                sqlite3 -cmd '.timeout 60000' "$1/base.db" \
                  "begin immediate; insert into t values ('$1'); commit;"
              done
            }
            add '%1$s' & first=$!
            add '%2$s' & second=$!
            wait $first; wait $second
            sqlite3 '%1$s/base.db' 'pragma integrity_check; select count(*) from t'
            """
                .formatted(one, other));
    assertThat(output).endsWith("ok\n80\n");
  }

  @Test
  void sqliteInWalModeIsUsedByOneMountAtATime() {
    Path script = Checkout.file("tests-integration/src/test/resources/tools/wal_turns.py");
    Shell.bash("python3 '%s' '%s' '%s'".formatted(script, one, other));
  }
}
