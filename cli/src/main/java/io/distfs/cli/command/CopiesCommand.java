package io.distfs.cli.command;

import io.distfs.client.admin.AccessClient;
import io.distfs.client.admin.AdminClient;
import io.distfs.shared.message.MemberChange;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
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

  @Override
  public Integer call() throws IOException {
    if (wanted != null) {
      MemberChange change = new MemberChange.SetCopies(number(wanted));
      try (AccessClient client = new AccessClient(options.servers())) {
        client.change(change);
      }
    }
    try (AdminClient client = new AdminClient(options.servers())) {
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
