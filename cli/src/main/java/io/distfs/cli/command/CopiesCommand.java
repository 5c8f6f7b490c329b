package io.distfs.cli.command;

import io.distfs.client.admin.AccessClient;
import io.distfs.client.admin.AdminClient;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.input.Terminal;
import io.distfs.shared.message.MemberChange;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code distfs copies}: on how many servers each block is. */
@Command(
    name = "copies",
    mixinStandardHelpOptions = true,
    description = {
      "Show or set the replication factor.",
      "To set it, run this on a server, as root or the server's user."
    })
final class CopiesCommand implements Callable<Integer> {
  private static final String AUTO = "auto";

  @Mixin private ClusterOptions options = new ClusterOptions();
  @Spec private CommandSpec command = CommandSpec.create();

  @Parameters(
      arity = "0..1",
      paramLabel = "N|auto",
      description = "Replicas per block; auto is 3, or the number of servers if lower.")
  private @Nullable String wanted;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask at a terminal before lowering it, which deletes replicas.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    if (wanted != null) {
      int copies = number(wanted);
      if (!confirm(copies)) {
        options.tell("Aborted; nothing was changed.");
        return ExitCodes.PROBLEMS;
      }
      MemberChange change = new MemberChange.SetCopies(copies);
      try (AccessClient client = new AccessClient(options.servers())) {
        client.change(change);
      }
    }
    try (AdminClient client = options.client()) {
      int copies = client.clusterState().map().replicas();
      options.print(
          () -> Map.of("copies", copies),
          () ->
              copies == 1
                  ? "Each block is on one server.\n"
                  : "Each block is on " + copies + " servers.\n");
      return ExitCodes.OK;
    }
  }

  /** Warns if replicas would be deleted, and asks if there is a terminal. Scripts go ahead. */
  private boolean confirm(int copies) throws IOException {
    ClusterMap map;
    try (AdminClient client = options.client()) {
      map = client.clusterState().map();
    }
    int next = copies == 0 ? Math.min(MemberChange.COPIES_USUAL, map.servers().size()) : copies;
    if (next >= map.replicas()) {
      return true;
    }
    options.tell(
        "Lowering the replication factor from %d to %d deletes replicas of all existing data. Losing %s will then lose data."
            .formatted(map.replicas(), next, next == 1 ? "any one server" : next + " servers"));
    if (yes || !Terminal.isInput() || !Terminal.isErrors()) {
      return true;
    }
    command.commandLine().getErr().append("Continue? [y/N] ").flush();
    String answer =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    return answer != null && answer.strip().matches("(?i)y|yes");
  }

  private int number(String text) {
    if (text.equals(AUTO)) {
      return 0;
    }
    if (text.matches("[1-9]")) {
      return Integer.parseInt(text);
    }
    throw new ParameterException(command.commandLine(), "Expected a number of replicas, or auto");
  }
}
