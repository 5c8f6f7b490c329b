package io.distfs.cli.command;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.InspectClient;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.SessionInfo;
import java.io.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code distfs mounts evict}. */
@Command(
    name = "evict",
    mixinStandardHelpOptions = true,
    description = {
      "End a session, releasing its locks and leases.",
      "Run it on a server. Returns when the session has ended, within the session timeout."
    })
final class EvictCommand implements Callable<Integer> {
  private static final Duration POLL_PAUSE = Duration.ofMillis(400);

  @ParentCommand private MountsCommand parent = new MountsCommand();
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Parameters(paramLabel = "SESSION", description = "Its number in distfs mounts.")
  private long number;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (AdminClient admin =
        options.client((options.namesServers() ? options : parent.options()).servers())) {
      InspectClient client = new InspectClient(admin);
      SessionId session = new SessionId(number);
      Optional<Holder> listed =
          client.inspector().mounts().stream()
              .map(SessionInfo::holder)
              .filter(one -> one.session().equals(session))
              .findFirst();
      // An expired session is not listed, but its mount could still redo its unsent changes.
      if (listed.isEmpty() && (!yes || client.evict(session))) {
        throw new IOException("there is no session " + number + "; see distfs mounts");
      }
      Holder holder = listed.orElse(new Holder(session, ByteString.of("an ended mount")));
      if (!yes && !confirm(holder)) {
        return ExitCodes.USAGE;
      }
      if (listed.isEmpty()) {
        awaitEnd(client, session);
      } else if (!client.evict(session)) {
        options.tell("Waiting for " + holder + " to time out...");
        awaitEnd(client, session);
      }
      options.print(() -> Map.of("evicted", number), () -> "Evicted " + holder + ".\n");
      return ExitCodes.OK;
    }
  }

  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null again
  private boolean confirm(Holder holder) {
    String warning = holder + " will lose its locks and unsent changes.";
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      options.tell(warning + " Add --yes to evict it.");
      return false;
    }
    String answer = console.readLine("%s Evict it? [y/N] ", warning);
    return answer != null && answer.strip().matches("(?i)y|yes");
  }

  private static void awaitEnd(InspectClient client, SessionId session)
      throws InterruptedException {
    do {
      Thread.sleep(POLL_PAUSE);
    } while (!LeaderRetry.acrossFailover(() -> client.evict(session)));
  }
}
