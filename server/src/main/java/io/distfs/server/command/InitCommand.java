package io.distfs.server.command;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.setup.FurtherServers;
import io.distfs.server.setup.Unit;
import io.distfs.shared.error.FsException;
import io.distfs.shared.http.HttpSettings;
import io.distfs.shared.input.Terminal;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code distfs-server init}: a server that other machines reach, in one command. */
@Command(
    name = "init",
    description = {
      "Set up the first server of a cluster.",
      "Completes server.yaml, creates the data directory and key, and starts the"
          + " service. Keeps an existing filesystem; safe to repeat."
    },
    mixinStandardHelpOptions = true)
final class InitCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Mixin private MachineOptions machine = new MachineOptions();

  @Override
  public Integer call() throws InterruptedException {
    MachineOptions.Machine made = machine.prepare();
    made.disks().warnings().forEach(warning -> say("Warning: " + warning + "."));
    ServerSettings settings = made.settings();
    if (!machine.isNotToStart()) {
      Unit.run(made.isChanged());
    } else if (!DataFolder.isFormatted(settings.data())) {
      FirstStart.format(settings);
    }
    String arrival = Arrival.text(settings, null);
    say(arrival == null ? made.toRun() : arrival);
    HttpSettings http = ServerKeys.http(ServerKeys.load(made.config()));
    if (http != null) {
      say("Dashboard: " + http.url());
    }
    if (arrival != null) {
      say(invitation(settings));
    }
    return ExitCodes.OK;
  }

  /** A token is for people only: what is not shown to one may be kept for others to read. */
  private static String invitation(ServerSettings settings) throws InterruptedException {
    if (Terminal.isOutput()) {
      try {
        return "Within an hour, run 'distfs-server join' on each further server and paste this line:%n  %s"
            .formatted(FurtherServers.token(settings.data()).text());
      } catch (FsException e) {
        return "Cannot create a token for further servers: " + e.detail();
      }
    }
    return "Next, create a token: 'distfs token server' for further servers, 'distfs"
        + " token mount' for clients.";
  }

  private void say(String what) {
    if (spec != null) {
      spec.commandLine().getOut().println(what);
      spec.commandLine().getOut().flush();
    }
  }
}
