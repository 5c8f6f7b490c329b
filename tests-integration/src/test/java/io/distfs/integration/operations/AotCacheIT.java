package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which AOT cache a launcher uses. {@link PackageIT} trains real ones. */
class AotCacheIT {
  @TempDir private Path checkout;

  /** A checkout of links to the jars, whose server has a damaged cache. */
  @BeforeEach
  void makeCheckout() {
    Shell.bash(
        """
        cd '%s'
        cp -r '%s' .
        mkdir -p target
        cp -rs '%s' target/
        """
            .formatted(checkout, Checkout.file("bin"), Checkout.file("target/distfs")));
    run("mkdir target/aot; echo damaged >\"$cache\"");
  }

  private String run(String script) {
    return Shell.bash(
        """
        cd '%s'
        umask 022
        source bin/lib/launch.bash
        java=$(find_java_home java)
        cache=$(aot_cache_path distfs-server "$PWD/target/distfs" "$java")
        %s
        """
            .formatted(checkout, script));
  }

  /** The server's flags and version, after a command. */
  private String startAfter(String command) {
    return run(
        command
            + "\nDISTFS_JAVA_OPTS=\"-XX:+PrintCommandLineFlags ${options-}\" bin/distfs-server -V");
  }

  @Test
  void aDamagedCacheCostsOnlyTime() {
    String output = startAfter("");

    assertThat(output).contains("-XX:AOTCache=" + checkout.resolve("target/aot"));
    assertThat(output.lines().skip(1)).singleElement().asString().startsWith("distfs-server ");
  }

  @Test
  void damageBehindAnIntactHeaderCostsOnlyTime() {
    String output =
        startAfter(
            """
            rm "$cache"
            DISTFS_JAVA_OPTS="-XX:AOTMode=record -XX:AOTConfiguration=profile ${aot_options[*]}" bin/distfs-server -V >log
            DISTFS_JAVA_OPTS="-XX:AOTMode=create -XX:AOTConfiguration=profile -XX:AOTCache=$cache ${aot_options[*]}" bin/distfs-server -V >log
            dd if=/dev/zero of="$cache" bs=1M seek=1 count=4 conv=notrunc status=none
            """);

    assertThat(output).contains("-XX:AOTCache=", "distfs-server ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "chmod g+w \"$cache\"",
        "chmod o+w target/aot",
        "chown nobody \"$cache\"",
        "chown nobody target/aot"
      })
  void aCacheThatOthersCanReplaceIsNotUsed(String command) {
    assertThat(startAfter(command)).doesNotContain("AOTCache").contains("distfs-server ");
  }

  @Test
  void theCacheOfAnotherBuildIsNotUsed() {
    String rebuild =
        "jar=$(echo target/distfs/lib/distfs-server-*.jar); cp -L $jar new; mv new $jar";

    assertThat(startAfter(rebuild)).doesNotContain("AOTCache").contains("distfs-server ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-Xshare:off", "-XX:SharedArchiveFile=none.jsa", "-XX:AOTMode=off"})
  void anOptionThatExcludesACacheStillWorks(String option) {
    assertThat(startAfter("options=" + option))
        .doesNotContain("AOTCache")
        .contains("distfs-server ");
  }
}
