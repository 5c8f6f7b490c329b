package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code scripts/build.bash} asks of Maven, and what it shows of Maven's output. */
@Tag("any-user")
class BuildScriptIT {
  private static final String MAVEN_BUILDS =
      """
      echo "$*" >arguments
      echo '[INFO] Building DistFS 0.4.0                 [1/2]'
      echo '[INFO] Building DistFS fuse mount 0.4.0      [2/2]'
      echo '[INFO] Building jar: /a/b 1.jar'
      rm -rf target/distfs
      mkdir -p target/distfs/lib target/distfs/native
      touch target/distfs/lib/distfs-cli-1.jar
      [[ $* == *-DskipCsi* ]] || touch target/distfs/lib/distfs-csi-1.jar
      """;

  @TempDir Path folder;

  private Path checkout = Path.of("");

  @BeforeEach
  void makeCheckout() throws IOException {
    checkout = Files.createDirectory(folder.resolve("a clone"));
    Shell.bash(
        """
        cd '%s'
        cp -r '%s' '%s' .
        mkdir -p shared/src/main
        touch -d 2000-01-01 pom.xml shared/pom.xml shared/src/main
        """
            .formatted(checkout, Checkout.file("bin"), Checkout.file("scripts")));
  }

  @Test
  void mountIsBuiltOnceAndAloneWithALineForEachModule() {
    assertThat(build("mount", MAVEN_BUILDS).text())
        .containsPattern("\n +\\d+ s  \\[1/2] DistFS\n +\\d+ s  \\[2/2] fuse mount\nBuilt in");
    assertThat(checkout.resolve("arguments"))
        .content()
        .contains("-DskipLint", "-DskipCsi", "-Dmaven.test.skip=true", "-pl packaging -am");
    assertThat(build("mount", MAVEN_BUILDS).text()).isEmpty();
  }

  @Test
  void packagesAddTheDriverToAPartialBuild() {
    build("mount", MAVEN_BUILDS);
    build("csi", MAVEN_BUILDS);
    assertThat(checkout.resolve("target/distfs/lib/distfs-csi-1.jar")).exists();
    assertThat(build("csi", MAVEN_BUILDS).text()).isEmpty();
  }

  @Test
  void changedSourceRebuildsAllThatWasBuilt() throws IOException {
    build("csi", MAVEN_BUILDS);
    Files.createDirectories(checkout.resolve("benchmarks/target/classes"));
    Shell.bash("touch -d tomorrow '%s/shared/src/main/A.java'".formatted(checkout));
    assertThat(build("mount", MAVEN_BUILDS).text()).contains("Built in");
    assertThat(checkout.resolve("arguments"))
        .content()
        .contains("-pl packaging,benchmarks")
        .doesNotContain("-DskipCsi");
  }

  @Test
  void failureShowsItsCauseAndTheLog() {
    Shell.Output ended =
        build(
            "mount",
            """
            echo '[ERROR] /a/A.java:[3,1] cannot find symbol'
            seq -f '[INFO] %g' 100
            echo '[ERROR] Re-run Maven using the -X switch'
            return 1
            """);
    assertThat(ended.text())
        .contains("cannot find symbol", checkout + "/target/quickstart-build.log")
        .doesNotContain("[INFO]", "Re-run", "Built in");
    assertThat(ended.status()).isEqualTo(1);
  }

  @Test
  void failureBeforeMavenStartsShowsItsCause() {
    Shell.Output ended = build("mount", "echo Could not reserve enough space; return 1");
    assertThat(ended.text()).contains("Could not reserve enough space");
    assertThat(ended.status()).isEqualTo(1);
  }

  @Test
  void driverThatIsNotBuiltSaysHowToBuildIt() throws IOException {
    Path lib = Files.createDirectories(checkout.resolve("target/distfs/lib"));
    Files.createFile(lib.resolve("distfs-shared-1.jar"));
    Shell.Output ended = Shell.run(Shell.LIMIT, List.of(checkout + "/bin/distfs-csi", "--help"));
    assertThat(ended.text()).contains("distfs-csi is not built", "mvn");
    assertThat(ended.status()).isEqualTo(1);
  }

  private Shell.Output build(String what, String maven) {
    String script =
        """
        root=$1
        source "$root/scripts/setup.bash"
        source "$root/scripts/build.bash"
        mvn() {
        %s
        }
        build_if_needed %s
        """
            .formatted(maven, what);
    return Shell.run(
        Shell.LIMIT,
        List.of("bash", "-euo", "pipefail", "-c", script, "quickstart", checkout.toString()));
  }
}
