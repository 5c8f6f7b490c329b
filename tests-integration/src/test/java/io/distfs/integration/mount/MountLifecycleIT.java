package io.distfs.integration.mount;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.MountProcesses;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mounting on container volumes and automount points, and unmounting without losing writes. */
final class MountLifecycleIT {
  private static final String FUNCTIONS =
      """
      start() {
        "$BIN/mount.fuse.distfs" "$SERVERS" "$PWD/mnt" -o "log-file=$PWD/log,rescue-directory=$PWD/rescue,write-behind=true,${1-}"
        pid=$(pgrep -nf "^distfs-mount .* $PWD/mnt ")
      }
      is_running() { grep -qs '^Threads:.*[0-9][0-9]' "/proc/$pid/status"; }
      # Leaves acknowledged writes in the mount's buffer, with the server paused.
      write_unsent() {
        exec 4>"mnt/$NAME"
        echo first >&4
        kill -STOP "$SERVER"
        echo second >&4
        exec 4>&-
      }
      # The command must not return until the server has resumed.
      waits_for_server() {
        "$@" &
        sleep 1
        kill -0 $!
        kill -CONT "$SERVER"
        wait $!
      }
      is_saved() { test "$(xargs <"$OBSERVER/$NAME")" = 'first second'; }
      finish() {
        kill -CONT "$SERVER"
        for point in bind mnt host; do
          while umount -il "$point" 2>/dev/null; do :; done
        done
      }
      trap finish EXIT
      mkdir mnt bind host
      set -x
      """;

  @TempDir private static Path shared;
  private static @Nullable TestMount observer;

  @TempDir private Path folder;

  @BeforeAll
  static void startServer() {
    observer = TestMount.embedded(shared);
  }

  @AfterAll
  static void stopServer() {
    Objects.requireNonNull(observer).close();
  }

  @AfterEach
  void awaitTheMounts() {
    MountProcesses.awaitEnd(folder);
  }

  @Test
  void helperFlushesAndWaitsForTheProcessAtTheLastUnmount() {
    run(
        """
        start no_blkdev
        write_unsent
        # In a namespace where the mounts of other tests are not visible.
        waits_for_server unshare --mount bash -euc '
          findmnt -rn -t fuse.distfs,fuseblk.distfs -o TARGET | grep -vxF "$PWD/mnt" |
            xargs -r umount -cil || true
          "$BIN/umount.fuse.distfs" --flush-only'

        (cd mnt && "$BIN/umount.fuse.distfs" "$PWD") && exit 1
        mount --bind mnt bind
        "$BIN/umount.fuse.distfs" bind
        is_running

        write_unsent
        waits_for_server "$BIN/umount.fuse.distfs" mnt -n -t fuse.distfs
        # Unless a namespace of another test has a copy, which keeps the filesystem alive.
        grep 'mnt is unmounted' log || grep -qs " $PWD/mnt " /proc/[0-9]*/mounts
        is_saved
        """);
  }

  /** The deadline is longer than the test may take. */
  @Test
  @Tag("full")
  void helperDoesNotWaitForServersWhenNothingIsUnsent() {
    run(
        """
        start operation-deadline=10min
        kill -STOP "$SERVER"
        while timeout -s KILL 2 stat mnt; do sleep 1; done # until the leases have expired
        timeout 60 "$BIN/umount.fuse.distfs" mnt
        if findmnt -M "$PWD/mnt"; then exit 1; fi
        """);
  }

  @Test
  void umountFindsTheHelperByAnAbsolutePath() {
    run(
        """
        start
        LIBMOUNT_DEBUG=cxt umount "$PWD/mnt" 2>said
        grep -F /sbin/umount.fuseblk.distfs said
        start no_blkdev
        LIBMOUNT_DEBUG=cxt umount "$PWD/mnt" 2>said
        grep -F /sbin/umount.fuse.distfs said
        """);
  }

  @Test
  @Tag("full")
  void helperReportsUnsavedWritesAndDoesNotFlushWhenLazy() {
    run(
        """
        start operation-deadline=10s
        # A directory of its own: the session that is left behind keeps its write leases.
        mkdir "$OBSERVER/$NAME"
        NAME+=/file
        mount --bind mnt bind
        write_unsent
        "$BIN/umount.fuse.distfs" bind -l
        status=0
        "$BIN/umount.fuse.distfs" mnt 2>said || status=$?
        test $status = 35
        grep 'is unmounted, but not everything was saved' said
        if findmnt -M "$PWD/mnt"; then exit 1; fi
        "$BIN/umount.fuse.distfs" mnt 2>said && exit 1
        grep 'is not a DistFS mount point' said
        """);
  }

  @Test
  void syncfsAndBareUmountWaitAndTheLoopDeviceIsFreed() {
    run(
        """
        start
        test "$(findmnt -rno FSTYPE,SOURCE mnt)" = "fuseblk.distfs $SERVERS"
        backing=/sys/dev/block/$(findmnt -rno MAJ:MIN mnt)/loop/backing_file
        grep memfd:distfs "$backing"
        echo "$SERVERS $PWD/mnt fuse.distfs defaults 0 0" >fstab
        mount -a --fstab fstab

        write_unsent
        waits_for_server sync --file-system mnt
        write_unsent
        waits_for_server umount -ci "$PWD/mnt"
        is_saved
        while grep -qs memfd:distfs "$backing"; do sleep 0.1; done
        """);
  }

  @Test
  void mountStacksOnAVolumeAndLeavesItMounted() {
    run(
        """
        mount --bind host host
        mount --make-private host
        mount --make-shared host
        mount --bind host mnt
        start
        echo "$SERVERS $PWD/mnt fuse.distfs defaults 0 0" >fstab
        mount -a --fstab fstab
        test "$(findmnt -rn -t fuse.distfs,fuseblk.distfs -M "$PWD/mnt" | wc -l)" = 1
        echo first second >"host/$NAME"
        is_saved

        kill "$pid"
        while is_running; do sleep 0.1; done
        mountpoint mnt
        left=$(ls mnt); test -z "$left"
        """);
  }

  /** Autofs admits only the automounter's process group to a mount point that is being mounted. */
  @Test
  void mountLeavesItsCallersProcessGroupOnlyOnceMounted() {
    run(
        """
        kill -STOP "$SERVER"
        start &
        until pid=$(pgrep -nf "^distfs-mount .* $PWD/mnt "); do sleep 0.1; done
        test "$(ps -o pgid= "$pid")" -eq "$(ps -o pgid= $$)"
        kill -CONT "$SERVER"
        wait $!
        test "$(ps -o sid= "$pid")" -eq "$pid"
        """);
  }

  /** After an upgrade the JDK's spawn helper refuses to work for the older, running JVM. */
  @Test
  void sigtermUnmountsAfterTheJdkWasReplaced() {
    run(
        """
        export -f start is_running
        unshare --mount bash -eux -c '
          findmnt -rn -t fuse.distfs,fuseblk.distfs -o TARGET | xargs -r umount -cil || true
          start
          mount --bind /bin/false "$(dirname "$(readlink "/proc/$pid/exe")")/../lib/jspawnhelper"
          kill "$pid"
          while is_running; do sleep 0.1; done
          if findmnt -M "$PWD/mnt"; then exit 1; fi'
        """);
  }

  private void run(String script) {
    TestMount server = Objects.requireNonNull(observer);
    String variables =
        """
        cd '%s'
        export BIN='%s' OBSERVER='%s' SERVER=%d NAME=${PWD##*/}
        export SERVERS=$(findmnt -no SOURCE "$OBSERVER")
        """
            .formatted(folder, Checkout.file("bin"), server.point(), server.pid());
    Shell.bash(variables + FUNCTIONS + script);
  }
}
