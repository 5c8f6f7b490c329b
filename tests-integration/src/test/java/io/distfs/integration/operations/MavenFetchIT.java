package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which Maven {@code scripts/maven.bash} puts into PATH. Its mirror is a directory. */
@Tag("any-user")
final class MavenFetchIT {
  /** Leaves an archive in the mirror that is not the release. */
  private static final String SCRIPT =
      """
      root=$1 HOME=$2 MVNW_REPOURL=file://$2/mirror PATH=$2/system/bin:$PATH
      source "$root/scripts/setup.bash"
      release=apache-maven-$MAVEN_RELEASE
      install -D /dev/null ~/system/bin/mvn
      install -D /dev/null ~/system/lib/maven-core-$3.jar
      install -D /dev/null ~/mirror/org/apache/maven/apache-maven/$MAVEN_RELEASE/$release-bin.tar.gz
      [[ $4 == false ]] || install -D /dev/null ~/.m2/distfs/$release/bin/mvn
      ensure_maven
      command -v mvn
      """;

  @TempDir private Path home;

  @ParameterizedTest
  @ValueSource(strings = {"3.10.0", "4.0.0"})
  void recentMavenIsUsed(String installed) {
    assertThat(ensureMaven(installed, true).text()).startsWith(home + "/system/bin/mvn");
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.x", "3.9.11"})
  void olderMavenIsPassedOver(String installed) {
    assertThat(ensureMaven(installed, true).text()).startsWith(home + "/.m2/distfs/");
  }

  @Test
  void archiveWithAnotherChecksumIsRefused() {
    Shell.Output ended = ensureMaven("3.x", false);
    assertThat(ended.text()).contains("does not have the SHA-512 of the release");
    assertThat(ended.status()).isEqualTo(1);
    assertThat(home.resolve(".m2/distfs")).isEmptyDirectory();
  }

  private Shell.Output ensureMaven(String installed, boolean isFetched) {
    return Shell.run(
        Shell.LIMIT,
        List.of(
            "bash",
            "-euo",
            "pipefail",
            "-c",
            SCRIPT,
            "quickstart",
            Checkout.file("").toString(),
            home.toString(),
            installed,
            Boolean.toString(isFetched)));
  }
}
