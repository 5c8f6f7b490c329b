package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.EmbeddedSystem;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The client as a library of a project outside the checkout, as docs/guide/java-client.md describes
 * it.
 */
@Tag("any-user")
@Tag("full")
class ClientLibraryIT {
  private static final String CONSUMER =
      """
      <project xmlns="http://maven.apache.org/POM/4.0.0">
        <modelVersion>4.0.0</modelVersion>
        <groupId>org.example</groupId>
        <artifactId>example</artifactId>
        <version>1</version>
        <dependencies>
          DEPENDENCY
        </dependencies>
      </project>
      """;

  @TempDir Path folder;

  /**
   * Installed by Maven from a copy of what is compiled already, into a repository of its own: links
   * to the files of the usual one, which stays as it is.
   */
  @Test
  void theExampleOfTheManualRunsOutsideTheCheckout() throws IOException {
    String manual = Files.readString(Checkout.file("docs/guide/java-client.md"));
    Path consumer = Files.createDirectory(folder.resolve("consumer"));
    Files.writeString(
        consumer.resolve("pom.xml"), CONSUMER.replace("DEPENDENCY", block(manual, "xml")));
    try (EmbeddedSystem system = EmbeddedSystem.start(folder)) {
      String example = block(manual, "java");
      assertThat(example).contains("127.0.0.1:7400");
      Files.writeString(
          consumer.resolve("Example.java"), example.replace("127.0.0.1:7400", system.address()));
      String said =
          Shell.bash(
              """
              cd '%1$s'
              mkdir repository checkout
              trap "rm -rf '%1$s/repository'" EXIT
              cp -rs ~/.m2/repository/. repository
              rm -rf repository/io/distfs
              (cd '%2$s' && cp -a --parents pom.xml */pom.xml {shared,rules,client}/target/classes \
                '%1$s/checkout')
              cd checkout
              mvn="mvn -B -q -Dmaven.repo.local=%1$s/repository"
              $mvn -Dmaven.test.skip=true -Dmaven.main.skip=true -pl client -am install >&2
              cd ../consumer
              $mvn dependency:build-classpath -Dmdep.outputFile=classpath >&2
              grep -F '%2$s' classpath && exit 1
              "$JAVA_HOME/bin/java" -cp "$(cat classpath)" Example.java
              """
                  .formatted(folder, Checkout.file("")));
      assertThat(said).contains("/reports/today.txt: all is well\n");
    }
  }

  /** The first block of code in that language. */
  private static String block(String manual, String language) {
    Matcher block =
        Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL).matcher(manual);
    assertThat(block.find()).isTrue();
    return block.group(1);
  }
}
