package io.distfs.cli.command;

import io.distfs.cli.view.UpgradeView;
import io.distfs.client.admin.AdminClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.LevelPlan;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code distfs upgrade}: all servers run the new version, so let its functions begin. */
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = {
      "Enable the features of a new version, after one day in which you can roll back.",
      "Run this on a server, as root or the server's user. Exits with status 1 if a"
          + " server still runs an older version.",
      "The features wait for clients of an older version on the servers' machines, which this command names."
    })
final class UpgradeCommand implements Callable<Integer> {
  private static final Duration BEGIN_MAX = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(100);

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--now", description = "Enable them now; rollback is then impossible.")
  private boolean now;

  @Option(
      names = "--force",
      description =
          "As --now, even if the servers will then refuse older clients on their machines.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (AdminClient client = options.client()) {
      LevelPlan plan = request(client);
      ClusterState state = now || force ? begun(client, plan) : client.clusterState();
      UpgradeView view = new UpgradeView(state, plan, ZoneId.systemDefault());
      options.print(view::json, view::text);
      return view.laggards().isEmpty() ? ExitCodes.OK : ExitCodes.PROBLEMS;
    }
  }

  private LevelPlan request(AdminClient client) {
    return force ? client.forceUpgrade() : client.upgrade(now);
  }

  /** Waits until a leader has enabled the level, and returns that leader's state. */
  private ClusterState begun(AdminClient client, LevelPlan plan) throws InterruptedException {
    long until = System.nanoTime() + BEGIN_MAX.toNanos();
    String obstacle = "";
    while (System.nanoTime() - until < 0) {
      try {
        ClusterState state = client.clusterState();
        if (state.local().level() < plan.level()) {
          if (state.hasLeader()) {
            // A plan is lost with its leader, and a new one has yet to hear from the local clients.
            LevelPlan _ = request(client);
          }
        } else if (!state.reports().isEmpty()) { // they name the version, and only a leader has any
          return state;
        }
      } catch (FsException e) {
        if (!LeaderRetry.isTransient(e)) {
          throw e;
        }
        obstacle = ": " + e.detail();
      }
      Thread.sleep(PAUSE);
    }
    throw new FsException(
        Errno.ETIMEDOUT,
        "the feature level was requested, but no leader has enabled it after "
            + BEGIN_MAX.toSeconds()
            + " s"
            + obstacle);
  }
}
