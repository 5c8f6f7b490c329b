package io.distfs.integration.sharedcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TwoMounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What has lost its last name and is referred to stays, as on a local disk; all else is freed. */
final class NamelessIT {
  @TempDir private static Path folder;

  private Path one;
  private Path other;

  @BeforeEach
  void makeAFolder(SharedCluster shared) throws IOException {
    TwoMounts.Seen seen = shared.newDirectory();
    one = seen.byOne();
    other = seen.byOther();
  }

  /** A container is given one file, and an editor outside replaces it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFileMountedElsewhereStaysWhenItIsReplaced(boolean byAnotherMount) throws Exception {
    Path at = Files.createFile(folder.resolve("at-" + byAnotherMount));
    Files.writeString(one.resolve("conf"), "old");
    String output =
        Shell.bash(
            """
            cd '%1$s'; mount --bind conf '%3$s'; trap "umount '%3$s'" EXIT
            sleep 1.2; echo -n new >'%2$s/.conf'; mv '%2$s/.conf' '%2$s/conf'
            cat conf '%3$s'; sleep 2; cat conf '%3$s'
            echo -n er >>'%3$s'; cat '%3$s'; echo -n cut >'%3$s'; cat '%3$s' conf
            python3 -c 'import os, sys; os.truncate(sys.argv[1], 2)' '%3$s'; cat '%3$s' conf
            """
                .formatted(one, byAnotherMount ? other : one, at));
    assertThat(output).isEqualTo("newold" + "newold" + "older" + "cutnew" + "cunew");
  }

  @Test
  void aWorkingFolderAFifoAndAPathStayWhenTheyAreRemoved() throws Exception {
    String output =
        Shell.bash(
            """
            cat > '%1$s/../nameless.py' <<'END'
            import os, sys, time
            os.chdir(sys.argv[1])
            os.mkdir('folder'); os.mkfifo('fifo')
            with open('file', 'w') as file: file.write('text')
            fifo, path = os.open('fifo', os.O_RDWR), os.open('file', os.O_PATH)
            os.chdir('folder')
            os.rmdir('../folder'); os.unlink('../fifo'); os.unlink('../file')
            for pause in (0, 2):
                time.sleep(pause)
                assert os.stat('.').st_nlink == 0 and os.listdir('.') == []
                assert os.fstat(fifo).st_nlink == 0
                assert open(f'/proc/self/fd/{path}').read() == 'text'
            print('all there')
            END
            python3 '%1$s/../nameless.py' '%1$s'
            """
                .formatted(one));
    assertThat(output).isEqualTo("all there\n");
  }

  /**
   * The kernel keeps names and inodes as long as it has memory, and tells of it when it forgets.
   */
  @Test
  void whatTheKernelOnlyRemembersIsFreedWithinSeconds() throws Exception {
    String output =
        Shell.bash(
            """
            free() { stat -f -c %%f '%2$s'; }
            head -c 32M /dev/urandom >'%1$s/large'; sync '%1$s/large'; sleep 1
            cat '%2$s/large' | wc -c; before=$(free); rm '%1$s/large'
            for i in $(seq 200); do
              (( $(free) - before > 4096 )) && echo freed && exit
              sleep 0.1
            done
            """
                .formatted(one, other));
    assertThat(output).isEqualTo("33554432\nfreed\n");
  }
}
