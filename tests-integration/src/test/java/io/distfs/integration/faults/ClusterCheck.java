package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Cli;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import java.time.Duration;
import java.util.List;

/** Runs the product's own verifier on a running cluster. */
public final class ClusterCheck {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration CATCH_UP_MAX = Duration.ofMinutes(2);

  private ClusterCheck() {}

  /**
   * Fails unless the structure gets sound on every server and the same on all: servers that have
   * just started catch up first.
   */
  public static void assertClean(TestCluster cluster) {
    assertClean(cluster.addresses());
  }

  /** As {@link #assertClean(TestCluster)}, for a list as {@code --servers} takes it. */
  public static void assertClean(String servers) {
    // In this thread: else the timeout would interrupt the last run, and hide what it said.
    await()
        .atMost(CATCH_UP_MAX)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .pollInSameThread()
        .untilAsserted(() -> verify(servers));
  }

  private static void verify(String servers) {
    Shell.Output output = Cli.run(LIMIT, List.of("verify", "--servers", servers));
    assertThat(output.status()).as("distfs verify said: %s", output.text()).isZero();
  }
}
