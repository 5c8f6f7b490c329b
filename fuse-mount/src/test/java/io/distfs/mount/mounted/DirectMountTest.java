package io.distfs.mount.mounted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.AdapterKind;
import io.distfs.mount.direct.DirectMount;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What only the direct adapter can. */
@Timeout(120)
@Tag("root")
class DirectMountTest {
  private MountedMemory mounted;

  @BeforeEach
  void mount() throws Exception {
    mounted = new MountedMemory(AdapterKind.DIRECT);
  }

  @AfterEach
  void unmount() throws Exception {
    mounted.close();
  }

  private String run(String command) throws Exception {
    return Shell.run(mounted.root, command);
  }

  private long lookupsHeld() {
    return ((DirectMount) mounted.mount).lookupsHeld();
  }

  @Test
  void theKernelForgetsWhatItWasGiven() throws Exception {
    run("mkdir -p a/b c; for i in $(seq 300); do echo $i >a/b/$i; ln a/b/$i c/$i; done");
    run(
        "find . -ls >/dev/null; ls -lR >/dev/null; cat a/b/* >/dev/null; rm -r c; ls nothing ||"
            + " true");
    assertThat(lookupsHeld()).isGreaterThan(300);
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(
            () -> {
              Shell.run("echo 2 >/proc/sys/vm/drop_caches");
              assertThat(lookupsHeld()).isZero();
            });
  }

  @Test
  void requestsOf1MebibytePass() throws Exception {
    run("head -c 8388608 /dev/urandom >a; dd if=a of=b bs=4M oflag=direct status=none; cmp a b");
    run("dd if=b of=c bs=4M iflag=direct status=none; cmp a c");
    assertThat(mounted.vfs.greatestTransfer()).isEqualTo(1 << 20);
  }

  /** Through the page cache the kernel cuts a write in two where a page begins that it lacks. */
  @Test
  void anAppendedRecordComesInOnePiece() throws Exception {
    run("for i in $(seq 200); do printf '%099d\\n' $i; done >>f");
    assertThat(mounted.vfs.writeCount()).isEqualTo(200);
    assertThat(run("stat -c %s f; tail -n 1 f | sed 's/^0*//'")).isEqualTo("20000\n200\n");
  }

  @Test
  void aReaderSeesWhatIsAppendedAfterItRead() throws Exception {
    run(
        "echo one >>f; exec 4<f; cat <&4 >a; echo two >>f; cat <&4 >b; exec 4<&-;"
            + " test \"$(cat a)\" = one; test \"$(cat b)\" = two");
  }

  /** The kernel takes a lookup that fails for the end of the name, and of all mounts below it. */
  @Test
  void whatIsMountedInsideStaysWhenNoServerAnswers() throws Exception {
    try (MountedMemory asking = new MountedMemory(AdapterKind.DIRECT, Duration.ZERO)) {
      Shell.run(asking.root, "mkdir folder other; mount -t tmpfs inside folder");
      try {
        asking.vfs.faults.silence(true);
        Shell.run(asking.root, "touch folder/f");
        assertThat(Shell.run(asking.root, "LC_ALL=C stat other 2>&1 || true"))
            .contains("Connection timed out");
        asking.vfs.faults.silence(false);
        assertThat(Shell.run(asking.root, "findmnt -n -o SOURCE \"$PWD/folder\"; ls folder"))
            .isEqualTo("inside\nf\n");
      } finally {
        Shell.run(asking.root, "umount folder");
      }
    }
  }

  @Test
  void aSharedMountCachesNoNegativeEntry() throws Exception {
    try (MountedMemory shared = new MountedMemory(AdapterKind.DIRECT, Duration.ofHours(1))) {
      Shell.run(shared.root, "! stat made 2>/dev/null");
      shared.vfs.makeNode(
          InodeId.ROOT, FileName.of("made"), NewMode.of(0100644), 0, Credentials.ROOT);
      Shell.run(shared.root, "stat made >/dev/null");
    }
  }

  /** As the kernel of a mount that is alone believes for an hour. */
  @Test
  void aNameWhoseChangeIsInDoubtIsLookedUpAgain() throws Exception {
    try (MountedMemory alone = MountedMemory.unshared()) {
      Shell.run(alone.root, "stat made 2>/dev/null && exit 1; mkdir gone; stat gone >/dev/null");
      FileName made = FileName.of("made");
      FileName gone = FileName.of("gone");
      alone.vfs.makeNode(InodeId.ROOT, made, NewMode.of(0100644), 0, Credentials.ROOT);
      alone.vfs.removeDirectory(InodeId.ROOT, gone, Credentials.ROOT);
      Shell.run(alone.root, "stat made 2>/dev/null && exit 1; stat gone >/dev/null");
      alone.vfs.doubt(InodeId.ROOT, made);
      alone.vfs.doubt(InodeId.ROOT, gone);
      Shell.run(alone.root, "stat made >/dev/null; ! stat gone 2>/dev/null");
    }
  }

  @Test
  void aFileMountedOnAFileStaysWhenNoServerAnswers() throws Exception {
    try (MountedMemory asking = new MountedMemory(AdapterKind.DIRECT, Duration.ZERO)) {
      Shell.run(asking.root, "echo below >file; echo new >inside; mount --bind inside file");
      try {
        asking.vfs.faults.silence(true);
        assertThat(Shell.run(asking.root, "LC_ALL=C cat inside 2>&1 || true"))
            .contains("Connection timed out");
        Shell.run(asking.root, "LC_ALL=C cat file || true");
        asking.vfs.faults.silence(false);
        assertThat(Shell.run(asking.root, "cat file")).isEqualTo("new\n");
      } finally {
        Shell.run(asking.root, "umount file");
      }
    }
  }

  @ParameterizedTest
  @EnumSource(AdapterKind.class)
  void whatIsMountedWhereNothingIsRememberedStaysWhenNoServerAnswers(AdapterKind adapter)
      throws Exception {
    try (MountedMemory asking = new MountedMemory(adapter, Duration.ZERO)) {
      Shell.run(asking.root, "mkdir folder; mount -t tmpfs inside folder; touch folder/f");
      try {
        asking.vfs.faults.forget(true);
        asking.vfs.faults.silence(true);
        assertThat(Shell.run(asking.root, "LC_ALL=C ls folder 2>&1 || true"))
            .contains("Cannot allocate memory");
        assertThat(Shell.run(asking.root, "LC_ALL=C ls unrelated 2>&1 || true"))
            .contains(seesAllProcesses() ? "Connection timed out" : "Cannot allocate memory");
        asking.vfs.faults.silence(false);
        assertThat(Shell.run(asking.root, "ls folder")).isEqualTo("f\n");
      } finally {
        Shell.run(asking.root, "umount folder");
      }
    }
  }

  private static boolean seesAllProcesses() throws IOException {
    return Files.readSymbolicLink(Path.of("/proc/self/ns/pid"))
        .toString()
        .equals("pid:[4026531836]");
  }

  @Test
  void libfuse2GrantsNoMoreThanAnAcl() throws Exception {
    try (MountedMemory old = new MountedMemory(AdapterKind.JNR, Duration.ZERO)) {
      Shell.run(
          old.root, "chmod 755 .; mkdir -m 770 d; echo a >f; chmod 670 f; touch d/in; chgrp 9 d f");
      // user::rwx, user:7:rwx, group::---, mask::rwx, other::---
      ByteString acl =
          ByteString.wrap(
              HexFormat.of()
                  .parseHex(
                      "02000000"
                          + "01000700ffffffff"
                          + "0200070007000000"
                          + "04000000ffffffff"
                          + "10000700ffffffff"
                          + "20000000ffffffff"));
      for (String name : List.of("d", "f")) {
        old.vfs.setXattr(
            old.vfs.lookup(InodeId.ROOT, FileName.of(name)).inode(),
            AccessListNames.ACCESS,
            acl,
            0,
            Credentials.ROOT);
      }
      String asUser = "LC_ALL=C setpriv --reuid %d --regid 9 --clear-groups sh -c '%s' 2>&1";
      for (String command : List.of("cat f", "echo b >>f", "touch -c f", "ls d")) {
        assertThat(Shell.run(old.root, "! " + asUser.formatted(8, command)))
            .as(command)
            .contains("Permission denied");
        Shell.run(old.root, asUser.formatted(7, command));
      }
      for (String command : List.of("stat d/in", "mkdir d/new", "rm -f d/in")) {
        Shell.run(old.root, "! " + asUser.formatted(8, command));
        Shell.run(old.root, asUser.formatted(7, command));
      }
    }
  }

  /** A lock granted to one program drops the pages that another is reading. */
  @Test
  void readersMeetNoErrorWhilePagesAreDropped() throws Exception {
    run("head -c 262144 /dev/zero >f");
    InodeId file = mounted.vfs.lookup(InodeId.ROOT, FileName.of("f")).inode();
    Process reader =
        python(
            """
            import os, random, time
            fd, end = os.open("f", os.O_RDONLY), time.time() + 2
            while time.time() < end:
                size = random.choice((1, 4096, 65536))
                assert len(os.pread(fd, size, random.randrange(262144 - size))) == size
            """);
    while (reader.isAlive()) {
      mounted.vfs.invalidate(file);
    }
    assertThat(reader.exitValue()).isZero();
  }

  /** The kernel lets go of the pages it has filled before it hears that they are written. */
  @Test
  void whoWritesReadsItsOwnBytesThoughPagesAreDroppedMeanwhile() throws Exception {
    run("head -c 1048576 /dev/zero >f");
    InodeId file = mounted.vfs.lookup(InodeId.ROOT, FileName.of("f")).inode();
    CountDownLatch memory = new CountDownLatch(1);
    mounted.vfs.faults.stallWrites(memory);
    Process writer =
        python(
            """
            import os
            fd, new = os.open("f", os.O_RDWR), b"n" * 1048576
            assert os.pwrite(fd, new, 0) == len(new)
            assert os.pread(fd, len(new), 0) == new, "read back what was there before"
            """);
    await().until(() -> mounted.vfs.faults.stalledWrites() == 1);
    mounted.vfs.invalidate(file);
    Process reader = python("import os; os.pread(os.open('f', os.O_RDONLY), 1048576, 0)");
    boolean _ = reader.waitFor(1, TimeUnit.SECONDS); // time enough to be given the old bytes
    memory.countDown();
    assertThat(writer.waitFor()).isZero();
    assertThat(reader.waitFor()).isZero();
  }

  /** No matter whether its pages came by a read or by an own write, or were there at the open. */
  @Test
  void whatNobodyWouldTakeBackIsNotKept() throws Exception {
    run("echo 1st >f; cat f");
    mounted.vfs.faults.endLeases();
    InodeId file = mounted.vfs.lookup(InodeId.ROOT, FileName.of("f")).inode();
    Process program =
        python(
            """
            import os, time
            fd = os.open("f", os.O_RDWR)
            def turn(wanted):  # pages go right after the answer that brought them
                end = time.time() + 5
                while (have := os.pread(fd, 3, 0).decode()) != wanted and time.time() < end:
                    time.sleep(0.001)
                print(have, flush=True)
                input()
            turn("1st"); turn("2nd")
            os.pwrite(fd, b"own", 0)
            turn("own"); turn("4th")
            """);
    try (BufferedReader said = program.inputReader();
        BufferedWriter next = program.outputWriter()) {
      for (String expected : List.of("1st", "2nd", "own", "4th")) {
        assertThat(said.readLine()).isEqualTo(expected);
        if (expected.equals("1st")) {
          writeElsewhere(file, "2nd");
        } else if (expected.equals("own")) {
          writeElsewhere(file, "4th");
        }
        next.write("\n");
        next.flush();
      }
    }
    assertThat(program.waitFor()).isZero();
  }

  /** As another mount does. */
  private void writeElsewhere(InodeId inode, String text) {
    Vfs.OpenFile file = mounted.vfs.open(inode, 1, Credentials.ROOT);
    int _ = mounted.vfs.write(file, 0, ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
    mounted.vfs.release(file);
  }

  private Process python(String program) throws IOException {
    return new ProcessBuilder("python3", "-c", program)
        .directory(mounted.root.toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  @Test
  void theTimeOfBirthIsTold() throws Exception {
    run("touch f; test $(stat -c %W f) -gt 0");
  }

  @Test
  void aWaitingReaderHoldsNobodyUp() throws Exception {
    run("head -c 8192 /dev/zero >f; echo text >g");
    CountDownLatch server = new CountDownLatch(1);
    mounted.vfs.faults.stall(server);
    Process waiting =
        new ProcessBuilder("dd", "if=f", "iflag=direct", "of=/dev/null", "bs=4k", "count=1")
            .directory(mounted.root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      run("for i in $(seq 20); do stat f g >/dev/null; touch h$i; done; ls -l | wc -l");
      assertThat(waiting.isAlive()).isTrue();
    } finally {
      server.countDown();
    }
    assertThat(waiting.waitFor(10, TimeUnit.SECONDS)).isTrue();
  }

  /** A thread that cannot be started shows as an OutOfMemoryError. */
  @Test
  void anErrorFailsOneRequestAndNotTheMount() throws Exception {
    run("echo text >f");
    mounted.vfs.faults.failOnce(new OutOfMemoryError("unable to create native thread"));
    assertThat(run("! dd if=f iflag=direct 2>&1 >/dev/null")).contains("Input/output error");
    assertThat(run("cat f")).isEqualTo("text\n");
    assertThat(mounted.mount.hasFailed()).isFalse();
  }

  @Test
  void aNameThatWasAbsentIsSeenOnceItIsMade() throws Exception {
    run("stat n && exit 1; echo 1 >n; cat n; rm n; cat n && exit 1; mkdir n; stat n");
  }

  @Test
  void everyDirectoryEntryComesOnceWithAndWithoutAttributes() throws Exception {
    run("mkdir d; cd d; seq -f 'file-%05g' 3000 | xargs touch");
    assertThat(run("ls -l d | tail -n +2 | wc -l; ls -f d | wc -l; ls -l d | sort -u | wc -l"))
        .isEqualTo("3000\n3002\n3001\n");
  }

  @Test
  void aLazyUnmountEndsWithTheLastOpenFile() throws Exception {
    run("echo text >f");
    Process holder =
        new ProcessBuilder("bash", "-c", "exec 3<f; cd /; read -r _; cat <&3")
            .directory(mounted.root.toFile())
            .redirectErrorStream(true)
            .start();
    await().until(() -> mounted.vfs.openCount() == 1);
    Shell.run("umount -l " + mounted.root);
    assertThat(mounted.mount.awaitEnd(Duration.ofMillis(200))).isFalse();
    holder.getOutputStream().write('\n');
    holder.getOutputStream().flush();
    assertThat(new String(holder.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .isEqualTo("text\n");
    assertThat(mounted.mount.awaitEnd(Duration.ofSeconds(10))).isTrue();
  }

  @Test
  void stalledNonBlockingLocksLeaveWorkersForOtherRequests() throws Exception {
    int callers = 80; // more than a mount can have workers
    try (MountedMemory mounted = new MountedMemory(AdapterKind.DIRECT)) {
      CountDownLatch server = new CountDownLatch(1);
      mounted.vfs.faults.stallLocks(server);
      Process lockers =
          new ProcessBuilder(
                  "bash", "-c", "seq %d | xargs -P0 -I{} flock -n {} true".formatted(callers))
              .directory(mounted.root.toFile())
              .start();
      try {
        await()
            .atMost(Duration.ofSeconds(30))
            .until(() -> mounted.vfs.faults.lockRequests() >= callers);
        assertThat(Shell.run(mounted.root, "echo text >f; cat f")).isEqualTo("text\n");
      } finally {
        server.countDown();
      }
      assertThat(lockers.waitFor()).isZero();
    }
  }
}
