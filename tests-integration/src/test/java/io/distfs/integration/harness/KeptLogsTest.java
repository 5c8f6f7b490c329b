package io.distfs.integration.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

final class KeptLogsTest {
  private static final String LOG = "started\nleading in term 3\nstopped\n";

  /** Only the test below runs it: Maven passes over nested classes. */
  static final class Failing {
    @Test
    void fails(@TempDir Path directory) throws IOException {
      KeptLogs.watch(Files.writeString(directory.resolve("server.log"), LOG));
      throw new AssertionError("no leader");
    }
  }

  @Test
  void aFailureNamesLogsThatOutliveTheTest() throws IOException {
    var results = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(Failing.class))
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .build(),
            results);

    Throwable failure = results.getSummary().getFailures().getFirst().getException();
    assertThat(failure).hasMessage("no leader");
    String evidence = String.valueOf(failure.getSuppressed()[0].getMessage());
    assertThat(evidence).contains("; load: ", "server.log: leading in term 3");
    Path kept = Path.of(evidence.substring("logs: ".length(), evidence.indexOf("; load: ")));
    try (var copies = Files.newDirectoryStream(kept)) {
      Path copy = copies.iterator().next();
      assertThat(copy).hasContent(LOG);
      Files.delete(copy);
    }
    Files.delete(kept);
  }
}
