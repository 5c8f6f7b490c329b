package io.distfs.server.command;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.recovery.OtherServers;
import io.distfs.server.recovery.Recovery;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.runtime.RetryPolicy;
import java.io.Console;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code distfs-server recover}: when most servers of a cluster are lost for good. */
@Command(
    name = "recover",
    description = {
      "Recover from a permanent loss of quorum, or accept rolled-back metadata.",
      "By default, only prints the end of this server's log. Run it on each surviving"
          + " server, then add --as-new-cluster on the one with the newest log."
    },
    mixinStandardHelpOptions = true)
final class RecoverCommand implements Callable<Integer> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
          .withZone(ZoneId.systemDefault());

  /** The recovered server may just be starting. */
  private static final Duration START_WAIT = Duration.ofSeconds(15);

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration file (default: ${DEFAULT-VALUE}).")
  private Path config = Path.of("/etc/distfs/server.yaml");

  @Option(
      names = "--as-new-cluster",
      description = "Create a new cluster from this server alone. Keep the lost servers off.")
  private boolean asNewCluster;

  @Option(
      names = "--join",
      paramLabel = "HOST:PORT",
      description =
          "Join the recovered cluster at this address, keeping this server's ID and blocks.")
  private @Nullable String join;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  public Integer call() throws InterruptedException {
    ServerSettings settings = ServerKeys.settings(ServerKeys.load(config));
    if (join != null && asNewCluster) {
      throw new FsException(Errno.EINVAL, "--join cannot be combined with --as-new-cluster");
    }
    DataFolder.Purpose purpose =
        join == null ? DataFolder.Purpose.RECOVER : DataFolder.Purpose.JOIN;
    try (DataFolder folder = DataFolder.open(settings.data(), purpose)) {
      Recovery recovery = new Recovery(folder, settings.store(), settings.live().get().disks());
      if (join != null) {
        join(recovery, folder, HostPort.parse(join));
      } else if (asNewCluster) {
        goOn(recovery, folder, ServerKeys.announced(settings).address());
      } else {
        print("Server %s has %s.", folder.self().id(), text(recovery.reach()));
        print(
            "Run this on each surviving server, then add --as-new-cluster on the one with"
                + " the highest term and, among equals, the highest entry.");
      }
      return ExitCodes.OK;
    }
  }

  private void goOn(Recovery recovery, DataFolder folder, HostPort address)
      throws InterruptedException {
    ServerInfo self = folder.self();
    Recovery.Reach reach = recovery.reach();
    print("Server %s has %s.", self.id(), text(reach));
    recovery
        .rollback(reach)
        .ifPresent(
            evidence ->
                print(
                    "Warning: %s. The new cluster deletes the blocks that were written, packed or moved to another class since.",
                    evidence));
    for (ServerInfo silent : OtherServers.requireMinority(folder, recovery.members())) {
      print("Server %s at %s does not respond.", silent.id(), silent.address());
    }
    requireConsent("The other servers must never run the old cluster again.");
    ClusterMap map = recovery.asNewCluster();
    print(
        "Server %s now forms the new cluster %s. Start it, and remount all clients.",
        self.id(), map.cluster());
    if (map.servers().size() > 1) {
      print(
          "On other surviving servers: distfs-server recover --config FILE --join"
              + " %s%nFor each lost server N: distfs-server join --replace N%nKeep the old"
              + " servers off until then: a majority of them would keep serving the old"
              + " files.",
          address);
    }
  }

  private void join(Recovery recovery, DataFolder folder, HostPort server)
      throws InterruptedException {
    ServerInfo self = folder.self();
    ClusterState state =
        RetryPolicy.whileDown(START_WAIT).call(() -> OtherServers.successor(folder, server));
    warnIfAhead(recovery, state);
    requireConsent("Changes that only this server has will be lost. Its blocks are kept.");
    recovery.join(state);
    print(
        "Server %s has joined cluster %s. Start it; it then counts towards the quorum%s.",
        self.id(),
        state.map().cluster(),
        state.map().servers().size() + state.local().waiting().size() > MemberChange.VOTERS_MAX
            ? " or is a learner"
            : "");
  }

  /** The recovered cluster's index only grows, so this misses a lead that it has since made up. */
  private void warnIfAhead(Recovery recovery, ClusterState recovered) {
    long theirs =
        recovered.reports().stream()
            .mapToLong(member -> member.report().appliedIndex())
            .max()
            .orElse(Long.MAX_VALUE);
    try {
      long own = recovery.reach().index();
      if (own > theirs) {
        print(
            "Warning: this server's log (entry %,d) is longer than the recovered cluster's (%,d)."
                + " Joining loses those changes, and older data that compaction moved in them."
                + " Consider --as-new-cluster on this server instead.",
            own, theirs);
      }
    } catch (FsException e) {
      print("This server's log cannot be compared with the recovered cluster's: %s", e.detail());
    }
  }

  private static String text(Recovery.Reach reach) {
    String end = "entry %,d (%s)".formatted(reach.index(), time(reach.time()));
    return reach.isWithoutLog()
        ? "lost its log; its metadata goes up to " + end + ", and may lack the last changes"
        : "the log up to " + end + " of term " + reach.term();
  }

  private static String time(Timestamp time) {
    return TIME.format(Instant.ofEpochSecond(time.seconds(), time.nanos()));
  }

  @SuppressWarnings("SystemConsoleNull") // it is null again since JDK 25
  private void requireConsent(String what) {
    if (yes) {
      return;
    }
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw new FsException(
          Errno.EINVAL, "this cannot be undone, and there is no terminal to ask on: add --yes");
    }
    String answer = console.readLine("%s This cannot be undone. Type 'yes' to continue: ", what);
    if (answer == null || !answer.strip().equalsIgnoreCase("yes")) {
      throw new FsException(Errno.EINVAL, "nothing was changed");
    }
  }

  private void print(String format, Object... values) {
    if (spec != null) {
      PrintWriter out = spec.commandLine().getOut();
      out.printf(format + "%n", values);
      out.flush();
    }
  }
}
