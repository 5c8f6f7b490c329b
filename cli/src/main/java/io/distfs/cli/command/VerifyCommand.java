package io.distfs.cli.command;

import io.distfs.cli.view.VerifyView;
import io.distfs.client.admin.AdminClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.VerifyReport;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code distfs verify}: is the metadata sound on every server, and the same? */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Check and compare the metadata of all servers, online.",
      "Exits with status 1 on damage, and 3 if the servers could not be compared."
    })
final class VerifyCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (AdminClient client = options.client()) {
      ClusterState state = client.clusterState();
      Map<HostPort, HostPort> routes = routes(state);
      Function<HostPort, VerifyReport> check =
          check(client).compose(shown -> routes.getOrDefault(shown, shown));
      VerifyView view = new VerifyRounds(check, System::nanoTime).ask(List.copyOf(routes.keySet()));
      addLostFiles(client, state, view);
      options.print(view::json, view::text);
      return exitCode(view);
    }
  }

  /** It reads all extents once more, so only where the leader may have counted a lost block. */
  private void addLostFiles(AdminClient client, ClusterState state, VerifyView view) {
    RepairStatus repair = state.local().repair();
    if (state.reports().isEmpty() || (repair != null && repair.withoutCopy() == 0)) {
      return;
    }
    try {
      view.lost(client.lostFiles());
    } catch (FsException e) {
      options.tell("distfs: warning: cannot list all files with lost data: " + e.detail());
    }
  }

  /** From each server's announced address to the one that works here: they differ behind NAT. */
  private static Map<HostPort, HostPort> routes(ClusterState state) {
    Map<HostPort, HostPort> routes = new LinkedHashMap<>();
    for (ServerInfo server : state.asOthersReachIt().map().servers()) {
      routes.put(
          server.address(), Objects.requireNonNull(state.map().server(server.id())).address());
    }
    return routes;
  }

  /** All servers as of one entry; without a leader, each as it is now. */
  private static Function<HostPort, VerifyReport> check(AdminClient client) {
    try {
      long marked = client.mark().orElseThrow();
      return server -> client.verify(server, marked);
    } catch (FsException e) {
      if (e.errno() != Errno.EHOSTDOWN) {
        throw e;
      }
    }
    return client::verify;
  }

  static int exitCode(VerifyView view) {
    if (view.hasProblems()) {
      return ExitCodes.PROBLEMS;
    }
    return view.compared() ? ExitCodes.OK : ExitCodes.FAILED;
  }
}
