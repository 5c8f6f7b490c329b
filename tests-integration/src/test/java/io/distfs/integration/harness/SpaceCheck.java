package io.distfs.integration.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Answer;
import java.time.Duration;
import java.util.List;

/** Checks that a cluster gives all space back, whatever it has been through. */
public final class SpaceCheck {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** The root directory and the trash. */
  private static final int INODES_LEFT = 2;

  private SpaceCheck() {}

  /**
   * Deletes everything, and fails unless the servers end up empty. No other client may be left.
   *
   * @param sweep runs once no file is left, to hurry the search for blocks that were never
   *     committed
   */
  public static void assertAllReturns(List<HostPort> servers, Runnable sweep) {
    try (AdminClient admin = new AdminClient(servers)) {
      try (DataServices services = new DataServices(servers)) {
        services.deleteEverything();
        eventually(
            () -> {
              services.emptyTrash();
              assertThat(admin.snapshotsDeleting()).as("snapshots being deleted").isZero();
              assertThat(admin.statistics().inodesUsed())
                  .as("inodes left")
                  .isLessThanOrEqualTo(INODES_LEFT);
            });
      }
      sweep.run();
      eventually(
          () -> {
            assertThat(admin.savings()).isEqualTo(Answer.Savings.NONE);
            var state = admin.clusterState();
            assertThat(state.reports())
                .as("blocks left on each server")
                .hasSameSizeAs(state.map().servers())
                .map(member -> member.report().blocks())
                .containsOnly(0L);
          });
    }
  }

  private static void eventually(Runnable check) {
    await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(FsException.class)
        .untilAsserted(check::run);
  }
}
