package io.distfs.integration.harness;

import java.nio.file.Path;
import java.time.Duration;

/**
 * A released version, built from this repository's history, for tests of mixed versions. The build
 * takes minutes, so it is kept in {@code target/released}, and its tests are tagged {@code full}.
 * Immutable.
 *
 * @param root its checkout, with the launchers in {@code bin/}
 */
public record ReleasedBuild(Path root) {
  /** The highest feature level of {@link #previous}. */
  public static final int LEVEL = 6;

  private static final String COMMIT = "0a000d2a";
  private static final Duration BUILD_MAX = Duration.ofMinutes(30);

  /** The release before this one; built at the first call, once for all test processes. */
  public static ReleasedBuild previous() {
    Path root = Checkout.file("target/released/" + COMMIT);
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
        mvn -B -q -Dmaven.test.skip=true -pl packaging -am package
        touch built
        """
            .formatted(root, Checkout.file(""), COMMIT));
    return new ReleasedBuild(root);
  }

  /** One of its launchers. */
  public String bin(String name) {
    return root.resolve("bin").resolve(name).toString();
  }
}
