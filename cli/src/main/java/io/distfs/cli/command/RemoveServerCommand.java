package io.distfs.cli.command;

import io.distfs.client.admin.AccessClient;
import io.distfs.client.admin.AdminClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.ServerRequest;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code distfs servers remove}: retires a server, or cancels a join that never completed. */
@Command(
    name = "remove",
    mixinStandardHelpOptions = true,
    description = {
      "Remove a server from the cluster permanently, or cancel its pending join.",
      "A running server must be drained first, and a dead one healed. The server then exits"
          + " with status 7."
    })
final class RemoveServerCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Parameters(
      index = "0",
      paramLabel = "N",
      description = "The server ID, as 'distfs servers' shows it.")
  private int server;

  @Option(
      names = "--lost",
      description =
          "Give up the replicas of a dead server now. Blocks with no other replica are lost.")
  private boolean lost;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ServerId id = ServerId.typed(server);
    try (AdminClient client = options.client()) {
      String result =
          client.clusterState().map().server(id) == null ? cancelJoin(id) : retire(client, id);
      options.print(() -> Map.of("removed", server), () -> result);
      return ExitCodes.OK;
    }
  }

  private String cancelJoin(ServerId id) throws IOException {
    try (AccessClient client = new AccessClient(options.servers())) {
      client.change(new MemberChange.Remove(id));
    }
    return "The join of server " + server + " is cancelled.\n";
  }

  private String retire(AdminClient client, ServerId id) throws InterruptedException {
    try {
      LeaderRetry.send(client, new ServerRequest.Remove(id, lost));
    } catch (FsException e) {
      // It was a member just before, so a leader that failed before its response has removed it.
      if (e.errno() != Errno.ENODEV) {
        throw e;
      }
    }
    return LeaderRetry.get(() -> outcome(client, id));
  }

  private static String outcome(AdminClient client, ServerId id) {
    ClusterState state;
    try {
      state = client.clusterState();
    } catch (FsException e) {
      // Expected on the removed machine itself, whose server stops and whose keys are revoked.
      return "The removal of server %s is committed. The cluster no longer responds here (%s); 'distfs servers' on another server shows the result.%n"
          .formatted(id, e.detail());
    }
    if (state.map().server(id) != null) {
      throw new FsException(
          Errno.EAGAIN,
          "server " + id + " is still leaving; that goes on by itself, see 'distfs status'");
    }
    return "Server " + id + " is removed.\n";
  }
}
