package io.distfs.integration.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a mount does to answer a program sooner, and that others lose nothing by it. */
final class BusyWriterIT {
  private static TestCluster cluster;
  private static TestMount mount;

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = TestCluster.start(directory, 1);
    mount = TestMount.of(cluster, directory.resolve("one"));
  }

  @AfterAll
  static void stop() {
    try (TestCluster _ = cluster) {
      mount.close();
    }
  }

  /** As {@code tail -f} of what a program's output goes to. */
  @Test
  void whoFollowsANewFileReadsWhatIsWrittenAndNothingElse() throws Exception {
    String output =
        Shell.bash(
            """
            cd '%s'; python3 - <<'END'
            import os
            records = [b'%%036d\\n' %% n for n in range(10000)]
            written = os.open('log', os.O_WRONLY | os.O_CREAT | os.O_EXCL)
            if os.fork() == 0:
                for record in records:
                    os.write(written, record)
                os._exit(0)
            followed, seen, want = os.open('log', os.O_RDONLY), bytearray(), b''.join(records)
            while len(seen) < len(want):
                os.fstat(followed)
                seen += os.read(followed, 65536)
            print(os.wait()[1], seen == want)
            END
            """
                .formatted(Files.createTempDirectory(mount.point(), "test")));
    assertThat(output).isEqualTo("0 True\n");
  }

  /** Asking for the last record and the next keeps the last page cached, if anything does. */
  @ParameterizedTest
  @CsvSource({"os.O_CREAT, False", "os.O_CREAT | os.O_APPEND, False", "os.O_APPEND, True"})
  void whoSpinsAtTheEndOfAFileReadsNoZeros(String flags, String isReaderFirst) throws Exception {
    String output =
        Shell.bash(
            """
            cd '%s'; python3 - <<'END'
            import os
            record, count = b'x' * 37, 30000
            early = %s and os.open('log', os.O_RDONLY | os.O_CREAT)
            written = os.open('log', os.O_WRONLY | %s)
            followed = early or os.open('log', os.O_RDONLY)
            if os.fork() == 0:
                for _ in range(count):
                    os.write(written, record)
                os._exit(0)
            end = wrong = 0
            while end < count * len(record):
                at = max(0, end - len(record))
                seen = os.pread(followed, 2 * len(record), at)
                end, wrong = at + len(seen), wrong + (0 in seen)
            print(os.wait()[1], wrong)
            END
            """
                .formatted(Files.createTempDirectory(mount.point(), "test"), isReaderFirst, flags));
    assertThat(output).isEqualTo("0 0\n");
  }

  @Test
  void theThreadsThatAnswerTheKernelComeFirstAndTheCompilerLast(@TempDir Path directory) {
    try (TestMount shipped = TestMount.asShipped(cluster, directory)) {
      String output =
          Shell.bash(
              """
              head -c 9M /dev/zero > '%s/large'; sync '%1$s/large'
              cat /proc/%d/task/*/stat | sed -E 's/^[0-9]+ \\((.*)\\)/\\1|/' |
                awk -F'|' -v usual="$(nice)" '{ split($2, field, " "); gsub(/[0-9]/, "", $1) }
                  field[17] != usual { print $1, field[17] - usual }' | sort -u
              """
                  .formatted(shipped.point(), shipped.pid()));
      assertThat(output).isEqualTo("C CompilerThre 10\nfuse- -10\n");
    }
  }
}
