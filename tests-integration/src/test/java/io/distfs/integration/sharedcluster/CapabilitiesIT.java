package io.distfs.integration.sharedcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Callers who are not the superuser and may do what only it may: services, rootless containers. */
final class CapabilitiesIT {
  private Path directory;

  @BeforeEach
  void makeADirectoryThatOthersCanEnter(SharedCluster shared) throws IOException {
    directory = shared.newDirectory().byOne();
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @Test
  void aServiceWithAnAmbientCapabilityUsesIt() throws Exception {
    String output =
        Shell.bash(
            """
            cd '%s'; echo text > f; chown 1000:1000 f
            as() { setpriv --reuid 1000 --regid 1000 --clear-groups "$@"; }
            as chown 1001 f 2>/dev/null && exit 1
            as --inh-caps +chown --ambient-caps +chown chown 1001 f
            as --inh-caps +chown --ambient-caps +chown chmod 600 f 2>/dev/null && exit 1
            as --inh-caps +fowner --ambient-caps +fowner chmod 600 f
            stat -c '%%u %%a' f
            """
                .formatted(directory));
    assertThat(output).endsWith("1001 600\n");
  }

  /** As {@code podman} unpacks an image: root in there is user 1000, the others are its subuids. */
  @Test
  void rootOfAUserNamespaceOwnsWhatIsMappedThereAndNothingElse() throws Exception {
    String output =
        Shell.bash(
            """
            cat > '%1$s/../namespace.py' <<'END'
            import ctypes, os, sys
            os.chdir(sys.argv[1])
            os.mkdir('home'); os.chown('home', 1000, 1000)
            os.mkdir('home/tmp'); os.chmod('home/tmp', 0o1777)
            open('home/foreign', 'w').close()
            ready, mapped = os.pipe(), os.pipe()
            child = os.fork()
            if child == 0:
                os.setgroups([]); os.setgid(1000); os.setuid(1000)
                libc = ctypes.CDLL(None, use_errno=True)
                assert libc.prctl(4, 1, 0, 0, 0) == 0    # PR_SET_DUMPABLE: /proc/self is its own
                assert libc.unshare(0x10000000) == 0     # CLONE_NEWUSER
                os.write(ready[1], b'.'); os.read(mapped[0], 1)
                os.setgid(0); os.setuid(0)
                open('home/f', 'w').close()
                os.chown('home/f', 7, 8)
                os.chmod('home/f', 0o640)
                os.utime('home/f', (1, 1))
                os.setxattr('home/f', 'user.a', b'b')
                open('home/tool', 'w').close()
                os.chown('home/tool', 0, 42)
                os.chmod('home/tool', 0o2755)
                open('home/tmp/g', 'w').close()
                os.chown('home/tmp/g', 7, 7)
                os.rename('home/tmp/g', 'home/tmp/h')
                os.remove('home/tmp/h')
                try:
                    os.chown('home/foreign', 7, 7)
                except PermissionError:
                    os._exit(0)
                os._exit(1)
            os.read(ready[0], 1)
            for kind in 'uid', 'gid':
                with open(f'/proc/{child}/{kind}_map', 'w') as file:
                    file.write('0 1000 1\\n1 100000 65536\\n')
            os.write(mapped[1], b'.')
            assert os.waitpid(child, 0)[1] == 0
            made = os.stat('home/f')
            print(made.st_uid, made.st_gid, oct(made.st_mode), made.st_mtime, os.listdir('home/tmp'))
            tool = os.stat('home/tool')
            print(tool.st_uid, tool.st_gid, oct(tool.st_mode))
            END
            python3 '%1$s/../namespace.py' '%1$s'
            """
                .formatted(directory));
    assertThat(output).isEqualTo("100006 100007 0o100640 1.0 []\n1000 100041 0o102755\n");
  }
}
