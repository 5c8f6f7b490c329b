package io.distfs.integration.harness;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The previous release, built from this repository's history, for tests of mixed versions. The
 * build takes a minute, so it is kept in {@code target/released}, and its tests are tagged {@code
 * full}.
 */
public enum ReleasedBuild {
  V0_4_0("40d6a3be", 16);

  private static final Duration BUILD_MAX = Duration.ofMinutes(30);

  private final String commit;
  private final int level;

  ReleasedBuild(String commit, int level) {
    this.commit = commit;
    this.level = level;
  }

  /** Its highest feature level. */
  public int level() {
    return level;
  }

  /** One of its launchers. */
  public String bin(String name) {
    return root().resolve("bin").resolve(name).toString();
  }

  /** Its source tree. The first call builds it, once for all test processes. */
  public Path root() {
    Path root = Checkout.file("target/released/" + commit);
    Shell.bash(
        BUILD_MAX,
        """
        mkdir -p '%1$s'; cd '%1$s'
        exec 9>lock; flock 9
        [[ ! -e built ]] || exit 0
        git -C '%2$s' archive %3$s | tar -x || {
          echo 'commit %3$s is not in this clone; fetch it with: git fetch --unshallow'
          exit 1
        }
        # The linter has seen this code, and takes most of the time.
        sed -i '/-Xplugin:ErrorProne/d' pom.xml
        mvn -B -q -Dmaven.test.skip=true -pl packaging -am package
        touch built
        """
            .formatted(root, Checkout.file(""), commit));
    return root;
  }
}
