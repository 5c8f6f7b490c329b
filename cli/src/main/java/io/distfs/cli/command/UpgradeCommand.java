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
          + " server still runs an older version."
    })
final class UpgradeCommand implements Callable<Integer> {
  private static final Duration BEGIN_MAX = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(100);

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--now", description = "Enable them now; rollback is then impossible.")
  private boolean now;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (AdminClient client = options.client()) {
      LevelPlan plan = client.upgrade(now);
      ClusterState state = now ? begun(client, plan.level()) : client.clusterState();
      UpgradeView view = new UpgradeView(state, plan, ZoneId.systemDefault());
      options.print(view::json, view::text);
      return view.laggards().isEmpty() ? ExitCodes.OK : ExitCodes.PROBLEMS;
    }
  }

  private static ClusterState begun(AdminClient client, int level) throws InterruptedException {
    long until = System.nanoTime() + BEGIN_MAX.toNanos();
    ClusterState state = client.clusterState();
    while (state.local().level() < level) {
      if (System.nanoTime() - until > 0) {
        throw new FsException(
            Errno.ETIMEDOUT,
            "the feature level was requested, but is not enabled after "
                + BEGIN_MAX.toSeconds()
                + " s");
      }
      Thread.sleep(PAUSE);
      state = client.clusterState();
    }
    return state;
  }
}
