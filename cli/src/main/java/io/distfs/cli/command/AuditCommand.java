package io.distfs.cli.command;

import io.distfs.cli.view.AuditView;
import io.distfs.client.admin.AccessClient;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AuditEntry;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code distfs audit}. */
@Command(
    name = "audit",
    mixinStandardHelpOptions = true,
    description = {
      "List changes to snapshots, settings, keys, servers and stores, and refused attempts, oldest first.",
      "Run this on a server, as root or the server's user."
    })
final class AuditCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Spec private CommandSpec command = CommandSpec.create();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Only entries of this age or less, such as 30m, 12h or 2d.")
  private @Nullable String since;

  @Option(
      names = "--key",
      paramLabel = "NUMBER",
      description = "Only what this key has sent. 'distfs keys' lists the numbers.")
  private @Nullable Integer key;

  @Override
  public Integer call() throws IOException {
    long ageSecondsMax = ageSecondsMax();
    if (key != null && key < 1) {
      throw new ParameterException(command.commandLine(), "--key is " + key + ", want at least 1");
    }
    List<AuditEntry> entries = new ArrayList<>();
    AdminAnswer.Audit first;
    try (AccessClient client = new AccessClient(options.servers())) {
      first = client.audit(0);
      AdminAnswer.Audit page = first;
      while (!page.entries().isEmpty()) {
        page.entries().stream()
            .filter(entry -> first.now().seconds() - entry.seconds() <= ageSecondsMax)
            .filter(entry -> key == null || key.equals(entry.key()))
            .forEach(entries::add);
        long last = page.entries().getLast().number();
        if (last >= first.newest()) {
          break; // the log may grow as fast as it is read
        }
        page = client.audit(last);
      }
    }
    if (first.dropped() > 0) {
      options.tell("distfs: the audit log has dropped " + first.dropped() + " older entries");
    }
    AuditView view = new AuditView(entries, ZoneId.systemDefault());
    options.print(view::json, view::text);
    return ExitCodes.OK;
  }

  private long ageSecondsMax() {
    if (since == null) {
      return Long.MAX_VALUE;
    }
    Duration age = TimeSpan.parse(since);
    if (age == null) {
      throw new ParameterException(
          command.commandLine(), "--since must be a time such as 30m, 12h or 2d");
    }
    return age.toSeconds();
  }
}
