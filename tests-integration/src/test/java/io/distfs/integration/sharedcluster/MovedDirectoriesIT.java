package io.distfs.integration.sharedcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TwoMounts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mount uses directories that its kernel caches and that another mount has moved. */
final class MovedDirectoriesIT {
  /** The mover is {@code a}. Inside {@code renames()}, the rename lock of {@code b} is busy. */
  private static final String PRELUDE =
      """
      import contextlib, ctypes, os, sys, threading
      a, b = sys.argv[1:]
      for name in 'old/d/sub/deep', 'old/e', 'new', 'third', 'x/0', 'x/1', 'x/2', 'y':
          os.makedirs(f'{a}/{name}')
      for name in 'd/f', 'd/sub/deep/f', 'e/g':
          open(f'{a}/old/{name}', 'w').close()
          os.stat(f'{b}/old/{name}')

      @contextlib.contextmanager
      def renames():
          stop, started = threading.Event(), threading.Barrier(4)
          def run(n):
              while not stop.is_set():
                  os.rename(f'{b}/x/{n}', f'{b}/y/{n}')
                  os.rename(f'{b}/y/{n}', f'{b}/x/{n}')
          threads = [threading.Thread(target=lambda n=n: (started.wait(), run(n))) for n in range(3)]
          for thread in threads: thread.start()
          started.wait()
          try:
              yield
          finally:
              stop.set()
              for thread in threads: thread.join()

      """;

  private final SharedCluster shared;

  MovedDirectoriesIT(SharedCluster shared) {
    this.shared = shared;
  }

  @ParameterizedTest
  @ValueSource(strings = {"direct", "jnr"})
  void pathBelowAMovedDirectoryOpensBesideRenames(String adapter) throws IOException {
    String script =
        """
        held = os.open(f'{b}/old/d/sub', os.O_RDONLY)
        with renames():
            for source, target in ('old', 'new'), ('new', 'third'), ('third', 'old'):
                os.rename(f'{a}/{source}/d', f'{a}/{target}/d')
                open(f'{b}/{target}/d/sub/deep/f').close()
                print(os.stat('deep/f', dir_fd=held).st_size, os.path.exists(f'{b}/{source}/d'))
        """;
    assertThat(run(adapter, script)).isEqualTo("0 False\n".repeat(3));
  }

  /** The kernel looks the source up under its rename lock, so it can never move the dentry. */
  @ParameterizedTest
  @ValueSource(strings = {"direct", "jnr"})
  void movedWorkingDirectoryIsRenamedAgainAndStaysCoherent(String adapter) throws IOException {
    String script =
        """
        os.chdir(f'{b}/old/d')
        os.rename(f'{a}/old/d', f'{a}/new/d')
        os.stat('f')
        os.rename(f'{b}/new/d', f'{b}/third/d')
        print(os.path.samefile('.', f'{b}/third/d'))
        os.unlink(f'{b}/third/d/f')
        print(os.path.exists('f'))
        open('made', 'w').close()
        os.stat(f'{b}/third/d/made')
        os.unlink('made')
        print(os.path.exists(f'{b}/third/d/made'))
        os.chmod(f'{a}/third/d', 0o700)
        print(oct(os.stat('.').st_mode), oct(os.stat(f'{b}/third/d').st_mode))
        """;
    assertThat(run(adapter, script)).isEqualTo("True\nFalse\nFalse\n0o40700 0o40700\n");
  }

  @Test
  void twoMovedDirectoriesAreExchanged() throws IOException {
    String script =
        """
        os.rename(f'{a}/old/d', f'{a}/new/d')
        os.rename(f'{a}/old/e', f'{a}/third/e')
        libc = ctypes.CDLL(None, use_errno=True)
        failed = libc.renameat2(-100, f'{b}/new/d'.encode(), -100, f'{b}/third/e'.encode(), 2)
        print(failed and ctypes.get_errno(), os.listdir(f'{b}/new/d'))
        """;
    assertThat(run("direct", script)).isEqualTo("0 ['g']\n");
  }

  @Test
  void formerParentIsFoundInsideTheWorkingDirectory() throws IOException {
    String script =
        """
        os.chdir(f'{b}/old/d/sub')
        os.rename(f'{a}/old/d/sub', f'{a}/new/sub')
        os.rename(f'{a}/old/d', f'{a}/new/sub/d')
        print(os.listdir('d'))
        """;
    assertThat(run("direct", script)).isEqualTo("['f']\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"direct", "jnr"})
  void workingDirectoryFollowsAMoveWhenNoRenameRuns(String adapter) throws IOException {
    String script =
        """
        os.chdir(f'{b}/old/d')
        os.rename(f'{a}/old/d', f'{a}/new/d')
        os.stat(f'{b}/new/d')
        for _ in range(2):
            os.makedirs(f'{b}/new/d', exist_ok=True)
        print(os.path.relpath(os.getcwd(), b))
        os.rename(f'{b}/new/d', f'{b}/third/d')
        for _ in range(3):
            with contextlib.suppress(FileExistsError):
                os.mkdir(f'{b}/third/d')
        print(os.path.relpath(os.getcwd(), b))
        """;
    assertThat(run(adapter, script)).isEqualTo("new/d\nthird/d\n");
  }

  private String run(String adapter, String script) throws IOException {
    TwoMounts.Seen work = shared.newDirectory("direct", adapter);
    return Shell.ok(
        List.of(
            "python3",
            "-I",
            "-c",
            PRELUDE + script,
            work.byOne().toString(),
            work.byOther().toString()));
  }
}
