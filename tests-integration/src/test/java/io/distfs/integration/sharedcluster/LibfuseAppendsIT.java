package io.distfs.integration.sharedcluster;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** libfuse 2 has the limits of kernels before Linux 6.6, on every kernel. */
final class LibfuseAppendsIT {
  @Test
  void aWriteOnlyAppendIsWholeAndDropsSetIdBits(SharedCluster shared, @TempDir Path folder)
      throws IOException {
    Path direct = shared.newDirectory().byOne();
    try (TestMount mount = TestMount.of(shared.servers(), folder, "--adapter", "jnr")) {
      Path seen = mount.path(direct.getFileName().toString());
      Path script = Checkout.file("tests-integration/src/test/resources/tools/whole_appends.py");
      Shell.bash("python3 '%s' '%s' '%s'".formatted(script, seen, direct));
      Shell.bash(
          """
          cd '%s'
          install -m 4777 /dev/null program
          setpriv --reuid 1000 --regid 1000 --clear-groups echo changed >>program
          test $(stat -c %%a program) = 777
          """
              .formatted(seen));
    }
  }
}
