package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The version that {@code ./package} gives a package, as dpkg orders it. */
@Tag("any-user")
class PackageVersionIT {
  @TempDir Path directory;

  @Test
  void laterCommitsSortHigherAlsoWithinASecondAndInAShallowClone() {
    List<String> versions =
        Shell.bash(
                """
                source '%2$s/scripts/version.bash'
                root='%1$s/whole'
                mkdir "$root"; cd "$root"; cp '%2$s/pom.xml' .
                commit() {
                  GIT_COMMITTER_DATE=$1 git -c user.name=test -c user.email=test@localhost \\
                    commit -q --allow-empty -m change
                }
                echo 0.1.0
                package_version
                git init -q -b main; git add pom.xml
                commit 2027-01-01T09:00:00+0900; package_version
                commit 2027-01-01T09:00:00+0900; package_version
                commit 2026-12-31T23:00:00-0500
                git clone -q --depth 1 "file://$root" ../shallow
                root='%1$s/shallow' package_version
                """
                    .formatted(directory, Checkout.file("")))
            .lines()
            .toList();
    assertThat(versions).hasSize(5);
    for (int i = 1; i < versions.size(); i++) {
      Shell.ok(List.of("dpkg", "--compare-versions", versions.get(i - 1), "lt", versions.get(i)));
    }
    assertThat(Shell.bash("'%s' --version".formatted(Checkout.file("bin/distfs"))))
        .isEqualTo("distfs " + versions.get(1) + "\n");
  }
}
