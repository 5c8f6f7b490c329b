package io.distfs.mount.mounted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.mount.adapter.AdapterKind;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.RawFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Programs with shared mappings during outages and recalls. */
@ParameterizedClass
@EnumSource(AdapterKind.class)
@Timeout(120)
@Tag("root")
class MappedIoTest {
  private static final Duration WAIT_MAX = Duration.ofSeconds(60);
  private static final int PAGES = 100;

  /** More attempts than the kernel makes by itself before it gives up on a page. */
  private static final int ATTEMPTS = 5;

  private final MountedMemory mounted;
  private final Path file;

  MappedIoTest(AdapterKind adapter) throws IOException {
    mounted = new MountedMemory(adapter);
    file = Files.writeString(mounted.root.resolve("f"), "x".repeat(PAGES * RawFile.pageBytes()));
  }

  @AfterEach
  void unmount() throws IOException {
    mounted.vfs.faults.disconnect(false);
    mounted.close();
  }

  @Test
  void pageFaultWaitsWhileReadFails() throws Exception {
    Process program = start("", "print(chr(pages[-1]))");
    resumeInOutage(program, ATTEMPTS);
    assertThat(Shell.run(mounted.root, "! head -c 1 f")).contains("Connection timed out");

    mounted.vfs.faults.disconnect(false);

    assertThat(program.inputReader().readLine()).isEqualTo("x");
    assertThat(program.waitFor()).isZero();
  }

  @Test
  void moreFaultsThanWorkersStayKillable() throws Exception {
    Process program =
        start(
            """
            go = threading.Event()
            def touch(offset): # inside write(2), which does not hold the interpreter's lock
                go.wait()
                os.write(os.pipe()[1], memoryview(pages)[offset:offset + 1])
            for offset in range(0, len(pages), mmap.PAGESIZE):
                threading.Thread(target=touch, args=(offset,)).start()
            """,
            "go.set()");
    resumeInOutage(program, PAGES * ATTEMPTS);
    assertThat(Shell.run(mounted.root, "mkdir new; ls")).contains("new");

    program.destroy();

    assertThat(program.waitFor()).isEqualTo(128 + 15);
  }

  @Test
  void writeBackIsRepeatedUntilItIsAccepted() throws Exception {
    Process program = start("pages[:] = b'y' * len(pages)", "pages[0] = ord('y'); pages.flush()");
    resumeInOutage(program, ATTEMPTS);

    mounted.vfs.faults.disconnect(false);

    assertThat(program.waitFor()).isZero();
    assertAllStored();
  }

  @Test
  void deferredErrorOfAnotherFileDiscardsNoPages() throws Exception {
    mounted.vfs.faults.refuseNextWrite();
    Process program = start("pages[:] = b'y' * len(pages)", "pages.flush()");

    program.getOutputStream().close();

    assertThat(program.waitFor()).isZero();
    assertAllStored();
  }

  @Test
  void recallCommitsAllDirtyPagesAtOnce() throws Exception {
    Process program = start("pages[:] = b'y' * len(pages)", "");

    int commits = mounted.vfs.recall(new InodeId((Long) Files.getAttribute(file, "unix:ino")));

    program.getOutputStream().close();
    assertThat(program.waitFor()).isZero();
    // Normally one; the kernel's own write-back may add a few.
    assertThat(commits).isLessThan(PAGES / 10);
    assertAllStored();
  }

  private void assertAllStored() throws Exception {
    assertThat(Shell.run(mounted.root, "dd if=f iflag=direct bs=64K status=none | tr -s y"))
        .isEqualTo("y");
  }

  /** Starts a program that maps the file; its second part runs when its input is closed. */
  private Process start(String first, String second) throws IOException {
    String script =
        """
        import mmap, os, sys, threading
        file = os.open('f', os.O_RDWR)
        os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
        pages = mmap.mmap(file, 0)
        %s
        print('ready', flush=True)
        sys.stdin.read()
        %s
        """
            .formatted(first, second);
    Process program =
        new ProcessBuilder("python3", "-c", script)
            .directory(mounted.root.toFile())
            .redirectErrorStream(true)
            .start();
    assertThat(program.inputReader().readLine()).isEqualTo("ready");
    return program;
  }

  private void resumeInOutage(Process program, int timeouts) throws IOException {
    mounted.vfs.faults.disconnect(true);
    program.getOutputStream().close();
    await().atMost(WAIT_MAX).until(() -> mounted.vfs.faults.timeouts() >= timeouts);
  }
}
