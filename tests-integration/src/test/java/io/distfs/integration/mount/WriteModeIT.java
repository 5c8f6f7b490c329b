package io.distfs.integration.mount;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.MountProcesses;
import io.distfs.integration.harness.ReleasedBuild;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which mounts write behind by default, who says so, and what that saves. Needs Linux 6.18. */
final class WriteModeIT {
  private static final String FUNCTIONS =
      """
      start() {
        "${PROGRAM:-distfs-mount}" "$PWD/mnt" --servers "$SERVERS" --pid-file pid --log-file log \
          -o "rescue-directory=$PWD/rescue,${1-}"
      }
      mode() { sed -n 's/.* write-behind is //p' log | tail -n 1; }
      has_type() { test "$(findmnt -rno FSTYPE,SOURCE mnt)" = "$1.distfs $SERVERS"; }
      eventually() { local end=$((SECONDS + 60)); until "$@"; do ((SECONDS < end)); sleep 0.2; done; }
      is_listed() { distfs mounts --servers "$SERVERS" | grep -F "$PWD/mnt" | grep -F "$1"; }
      is_replaced() { [[ -s pid && $(<pid) != "$1" ]]; }
      crash() { local before=$(<pid); kill -KILL "$before"; eventually is_replaced "$before"; }
      finish() {
        kill -CONT "$SERVER"
        umount -cil "$PWD/mnt" 2>/dev/null || true
      }
      trap finish EXIT
      set -x
      """;

  @TempDir private static Path shared;
  private static @Nullable TestCluster cluster;
  private static @Nullable TestMount observer;

  @TempDir private Path folder;

  @BeforeAll
  static void startServer() throws IOException {
    cluster =
        TestCluster.start(
            List.of(shared.resolve("server")),
            "1GiB",
            List.of(),
            TestCluster.ADMITS_RELEASED_MOUNTS + "\nsession-timeout: 10s");
    observer = TestMount.of(cluster, shared);
  }

  @AfterAll
  static void stopServer() {
    Objects.requireNonNull(observer).close();
    Objects.requireNonNull(cluster).close();
  }

  @AfterEach
  void awaitTheMounts() {
    MountProcesses.awaitEnd(folder);
  }

  @Test
  void rootWritesBehindAndLogDoctorAndListSaySoAfterATakeOverToo() {
    run(
        """
        start
        on='on: sync waits, and the mount has a keeper'
        test "$(mode)" = "$on"
        has_type fuseblk
        test "$(df --output=source mnt | tail -n 1)" = "$SERVERS"
        eventually is_listed "$on"
        mount -o remount,ro "$PWD/mnt"
        findmnt -no OPTIONS mnt | grep -w ro

        crash
        test "$(grep -c "write-behind is $on" log)" = 2
        # Where the mounts of other tests, which may be paused, are not visible.
        unshare --mount bash -c '
          findmnt -rn -t fuse.distfs,fuseblk.distfs -o TARGET | grep -vxF "$PWD/mnt" | xargs -r umount -cil
          distfs doctor' >said || true
        grep -F "write-behind of $PWD/mnt is $on" said
        """);
  }

  @Test
  void syncfsOutlastsTheDaemonThatHoldsIt() {
    run(
        """
        start
        exec 4>"mnt/$NAME" 5<mnt
        echo first >&4
        kill -STOP "$SERVER"
        echo second >&4
        python3 -c 'import ctypes; assert ctypes.CDLL(None).syncfs(5) == 0' &
        is_held() { grep -qsE '^(306|267) ' "/proc/$1/syscall"; }
        eventually is_held $!
        crash
        kill -CONT "$SERVER"
        wait $!
        exec 4>&- 5<&-
        test "$(xargs <"$OBSERVER/$NAME")" = 'first second'
        """);
  }

  @Test
  void aMountThatGetsNoLoopDeviceWaitsAlsoAfterATakeOver() {
    run(
        """
        distfs-mount "$PWD/mnt" --servers "$SERVERS" --source a/b --pid-file pid --log-file log
        grep "mounting as type fuse: .* without '/'" log
        SERVERS=a/b has_type fuse
        distfs-mount --upgrade mnt
        test "$(grep -c 'write-behind is off: the mount has no loop device' log)" = 2
        """);
  }

  /** Root of a user namespace may open a loop device here, but not mount it. */
  @Test
  void aRefusalOfFuseblkDoesNotFailTheMount() {
    run(
        """
        export -f start has_type
        unshare --map-root-user --mount bash -euxc 'start; has_type fuse; umount -ci "$PWD/mnt"'
        grep 'mounting as type fuse: the kernel refuses' log
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "umount -ci mnt"})
  void aJobInAContainerLosesNothingWhenItExits(String lastCommand) {
    run(
        """
        mkdir results
        for i in {1..50}; do head -c 3000 /dev/urandom >results/$i; done
        head -c 5M /dev/urandom >results/large
        export -f start
        unshare --pid --fork --mount-proc bash -euc '
          findmnt -rn -t fuse.distfs,fuseblk.distfs -o TARGET | xargs -r umount -cil || true
          start
          cp -r results "mnt/$NAME"
          %s'
        diff -r results "$OBSERVER/$NAME"
        test "$(mode)" = 'off: the daemon ends with its PID namespace'
        """
            .formatted(lastCommand));
  }

  @Test
  @Tag("full")
  void aMountOfThePreviousReleaseKeepsWritingBehindUntilItIsMountedAgain() {
    run(
        """
        PROGRAM='%s' start
        has_type fuse
        distfs-mount --upgrade mnt
        crash
        test "$(grep -c 'write-behind is on: kept from version 0.4.0' log)" = 2
        """
            .formatted(ReleasedBuild.V0_4_0.bin("distfs-mount")));
  }

  @Test
  @Tag("full")
  void thePreviousReleaseTakesOverAMountOfTypeFuseblk() {
    run(
        """
        start
        has_type fuseblk
        exec 4>"mnt/$NAME"
        '%s' --upgrade mnt
        echo first >&4
        distfs-mount --upgrade mnt
        echo second >&4
        exec 4>&-
        test "$(xargs <"$OBSERVER/$NAME")" = 'first second'
        test "$(grep -c 'write-behind is on: sync waits' log)" = 2
        """
            .formatted(ReleasedBuild.V0_4_0.bin("distfs-mount")));
  }

  @Test
  @Tag("full")
  void evenAHardMountHoldsSyncfsOnlyUntilTheDeadlineAndKeepsTheChanges() {
    run(
        """
        start hard,operation-deadline=10s
        exec 4>"mnt/$NAME" 5<mnt
        echo first >&4
        kill -STOP "$SERVER"
        echo second >&4
        python3 -c 'if 1:
          import ctypes, errno
          assert ctypes.CDLL(None, use_errno=True).syncfs(5) < 0
          assert ctypes.get_errno() == errno.ETIMEDOUT'
        kill -CONT "$SERVER"
        exec 4>&- 5<&-
        umount -ci "$PWD/mnt"
        test "$(xargs <"$OBSERVER/$NAME")" = 'first second'
        """);
  }

  private void run(String script) {
    String variables =
        """
        cd '%s'
        export PATH='%s':$PATH OBSERVER='%s' SERVER=%d NAME=${PWD##*/}
        export SERVERS=$(findmnt -no SOURCE "$OBSERVER")
        """
            .formatted(
                folder,
                Checkout.file("bin"),
                Objects.requireNonNull(observer).point(),
                Objects.requireNonNull(cluster).servers().getFirst().pid());
    Shell.bash(variables + FUNCTIONS + script);
  }
}
