package io.distfs.integration.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount as the volume of a container with users of its own. Needs Linux 6.12. */
@Tag("full")
final class IdmappedIT {
  @TempDir private Path folder;

  @Test
  void ownersAreMappedBothWaysAndRightsHold() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = TestMount.of(cluster, folder.resolve("one"))) {
      String output =
          Shell.bash(
              """
              cd '%s'; mkdir -m 1777 volume; touch volume/of-root
              python3 - <<'END'
              import ctypes, os, struct, subprocess
              libc = ctypes.CDLL(None, use_errno=True)
              with subprocess.Popen(['unshare', '-U', 'sh', '-c', 'echo; cat'],
                                    stdin=subprocess.PIPE, stdout=subprocess.PIPE) as container:
                  container.stdout.readline()
                  for ids in 'uid_map', 'gid_map':
                      os.write(os.open(f'/proc/{container.pid}/{ids}', os.O_WRONLY), b'0 100000 65536')
                  users = os.open(f'/proc/{container.pid}/ns/user', os.O_RDONLY)
              tree = libc.syscall(428, -100, b'volume', 1)      # open_tree, OPEN_TREE_CLONE
              idmap = struct.pack('4Q', 0x100000, 0, 0, users)  # for mount_setattr: MOUNT_ATTR_IDMAP
              assert libc.syscall(442, tree, b'', 0x1000, idmap, 32) == 0, ctypes.get_errno()
              os.fchdir(tree)
              os.setgroups([]); os.setgid(100034); os.setuid(100033)
              print(os.stat('of-root').st_uid)
              with open('new', 'w') as new: new.write('text')
              os.chmod('new', 0o640); os.rename('new', 'own')
              try:
                  os.remove('of-root')
              except PermissionError:
                  print('refused')
              END
              stat -c '%%u:%%g %%a %%s' volume/own
              """
                  .formatted(mount.point()));
      assertThat(output).isEqualTo("100000\nrefused\n33:34 640 4\n");
    }
  }
}
