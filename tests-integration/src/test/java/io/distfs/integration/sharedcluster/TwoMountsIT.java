package io.distfs.integration.sharedcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import io.distfs.integration.harness.TwoMounts;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What two mounts promise each other: each change is seen at once. */
@Tag("core")
final class TwoMountsIT {
  private static final int ROUNDS = 30;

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

  @Test
  void cachedPagesSurviveAttributeChangesButNotWrites() throws Exception {
    byte[] content = new byte[4 << 20];
    Path changed = Files.write(one.resolve("model"), content);
    Path cached = other.resolve("model");
    // Repeated, because memory pressure or an expired lease may evict the pages too.
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> {
              Shell.bash(
                  "cat '%2$s' >/dev/null; chmod 600 '%1$s'; touch '%1$s'"
                      .formatted(changed, cached));
              try (FileChannel file = FileChannel.open(cached);
                  Arena arena = Arena.ofConfined()) {
                return file.map(FileChannel.MapMode.READ_ONLY, 1 << 20, 2 << 20, arena).isLoaded();
              }
            });

    FileTime touched = Files.getLastModifiedTime(changed);
    assertThat(Files.getLastModifiedTime(cached)).isEqualTo(touched);
    assertThat(Files.readAllBytes(cached)).isEqualTo(content);
    assertThat((FileTime) Files.getAttribute(cached, "lastAccessTime")).isNotEqualTo(touched);

    content[2 << 20] = 1;
    Files.setLastModifiedTime(Files.write(changed, content, StandardOpenOption.WRITE), touched);
    assertThat(Files.readAllBytes(cached)).isEqualTo(content);
  }

  @ParameterizedTest
  @ValueSource(strings = {"touch model", "chmod 600 model", "ln -f model link; rm link"})
  void mappedPagesSurviveAttributeChangesButNotWrites(String change) throws Exception {
    Path changed = Files.write(one.resolve("model"), new byte[4 << 20]);
    try (FileChannel file = FileChannel.open(other.resolve("model"));
        Arena arena = Arena.ofShared()) {
      MemorySegment pages = file.map(FileChannel.MapMode.READ_ONLY, 0, 4 << 20, arena);
      // Repeated, because memory pressure or an expired lease may evict the pages too.
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(
              () -> {
                pages.load();
                Shell.bash("cd '%s'; %s".formatted(one, change));
                return pages.isLoaded();
              });

      Files.write(changed, new byte[] {1}, StandardOpenOption.WRITE);
      assertThat(pages.get(ValueLayout.JAVA_BYTE, 0)).isOne();

      Shell.bash("cd '%s'; %s".formatted(one, change));
      assertThat(Files.readAttributes(other.resolve("model"), "unix:mode,ctime,nlink"))
          .isEqualTo(Files.readAttributes(changed, "unix:mode,ctime,nlink"));
    }
  }

  @Test
  void whatOneMountClosedTheOtherReadsWhenItOpens() throws Exception {
    Path written = one.resolve("shared");
    Path read = other.resolve("shared");
    for (int round = 0; round < ROUNDS; round++) {
      // Longer and shorter by turns: a size the kernel remembers must not cut what is read.
      String content = "round " + round + ".".repeat(round * 37 % 101);
      Files.writeString(written, content);
      assertThat(Files.readString(read)).as("round %s", round).isEqualTo(content);
    }
    Files.writeString(read, "and back");
    assertThat(Files.readString(written)).isEqualTo("and back");
  }

  @ParameterizedTest
  @ValueSource(strings = {"direct", "jnr"})
  void aFileTheKernelRemembersAsShorterIsReadToItsEnd(String adapter, SharedCluster shared)
      throws Exception {
    try (TestMount third =
        TestMount.of(shared.servers(), folder.resolve(adapter), "--adapter", adapter)) {
      Path seen = third.path(one.getFileName().toString());
      for (int round = 0; round < ROUNDS; round++) {
        Path written = one.resolve("f" + round);
        Path read = seen.resolve("f" + round);
        Files.writeString(written, "short");
        assertThat(Files.size(read)).isEqualTo(5); // the first the other hears of it: a size
        Files.writeString(written, " no more", StandardOpenOption.APPEND);
        assertThat(Files.readString(read)).as("round %s", round).isEqualTo("short no more");
      }
    }
  }

  /** Of a descriptor past the page cache the kernel does not ask how long the file is by now. */
  @ParameterizedTest
  @ValueSource(strings = {"os.O_APPEND", "os.O_DIRECT"})
  void whoFollowsAFileSeesWhatTheOtherMountAppends(String flag) throws Exception {
    String output =
        Shell.bash(
            """
            cat > '%1$s/../follow.py' <<'END'
            import mmap, os, sys
            room = mmap.mmap(-1, 4096)
            def read(file):
                return room[:os.preadv(file, [room], 0)]
            with open(sys.argv[1], 'w') as file: file.write('one')
            follower = os.open(sys.argv[2], os.O_RDWR | %3$s)
            assert read(follower) == b'one'
            with open(sys.argv[1], 'a') as file: file.write('two')
            assert read(follower) == b'onetwo'
            print('seen')
            END
            python3 '%1$s/../follow.py' '%1$s/log' '%2$s/log'
            """
                .formatted(one, other, flag));
    assertThat(output).isEqualTo("seen\n");
  }

  /** The other mount believes that there is no such file, and has it made: it is there already. */
  @Test
  void aFileMadeByTheOtherMountIsNotOpenedWithoutPermission() throws Exception {
    String output =
        Shell.bash(
            """
            cat > '%1$s/../open.py' <<'END'
            import os, sys
            os.chdir(sys.argv[2])
            os.chmod('.', 0o777)
            for i in range(20):
                name = f'secret{i}'
                assert not os.path.exists(name)
                made = os.open(sys.argv[1] + '/' + name, os.O_CREAT | os.O_WRONLY, 0o600)
                os.write(made, b'content')
                os.close(made)
                child = os.fork()
                if child == 0:
                    os.setgroups([])
                    os.setgid(1234)
                    os.setuid(1234)
                    try:
                        os.open(name, os.O_CREAT | os.O_RDWR | os.O_TRUNC, 0o644)
                    except PermissionError:
                        os._exit(0)
                    os._exit(1)
                assert os.waitpid(child, 0)[1] == 0, 'opened'
                assert os.path.getsize(name) == 7
            print('refused')
            END
            python3 '%1$s/../open.py' '%1$s' '%2$s'
            """
                .formatted(one, other));
    assertThat(output).isEqualTo("refused\n");
  }

  /** A read that gets no lease asks for one for two seconds. */
  @Test
  void aFileThatIsWrittenWithoutAPauseIsReadMeanwhile() throws Exception {
    Files.writeString(one.resolve("log"), "y\n");
    Process writer =
        new ProcessBuilder("sh", "-c", "while echo y; do :; done")
            .redirectOutput(ProcessBuilder.Redirect.appendTo(one.resolve("log").toFile()))
            .start();
    try {
      String heads =
          Shell.bash(
              Duration.ofSeconds(ROUNDS),
              "for i in $(seq %d); do head -1 '%s/log'; done".formatted(ROUNDS, other));

      assertThat(heads).isEqualTo("y\n".repeat(ROUNDS));
    } finally {
      writer.destroyForcibly().waitFor();
    }
  }

  @Test
  void namesAndAttributesAreSeenAtOnce() throws Exception {
    Path seen = other.resolve("name");
    assertThat(Files.exists(seen)).isFalse(); // so that its absence is cached
    Files.writeString(one.resolve("name"), "1234");
    assertThat(seen).exists();
    Files.writeString(one.resolve("name"), "123456789");
    assertThat(seen).hasSize(9);
    Files.move(one.resolve("name"), one.resolve("renamed"));
    assertThat(seen).doesNotExist();
    assertThat(Files.exists(other.resolve("renamed"))).isTrue();
    Files.delete(one.resolve("renamed"));
    assertThat(other.resolve("renamed")).doesNotExist();
  }
}
