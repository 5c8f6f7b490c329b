package io.distfs.cli.command;

import io.distfs.cli.place.MountControl;
import io.distfs.cli.view.TopView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.InspectClient;
import io.distfs.client.call.Waiting;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.input.Terminal;
import io.distfs.shared.inspect.FileLocks;
import io.distfs.shared.inspect.FileState;
import io.distfs.shared.inspect.Inspector;
import io.distfs.shared.inspect.LoadSample;
import io.distfs.shared.inspect.SessionInfo;
import io.distfs.shared.inspect.Traffic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code distfs top}. */
@Command(
    name = "top",
    mixinStandardHelpOptions = true,
    description = {
      "Show the load by server and mount, or of one mount by operation, process and file.",
      "Calls that the kernel answers from its cache are not seen."
    })
final class TopCommand implements Callable<Integer> {
  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
  private static final String CLEAR_SCREEN = "\033[H\033[2J";

  @Spec private CommandSpec command = CommandSpec.create();
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Parameters(arity = "0..1", paramLabel = "MOUNTPOINT", description = "A mount on this machine.")
  private @Nullable Path point;

  @Option(names = "--once", description = "Print one interval and exit.")
  private boolean once;

  private Duration interval = Duration.ofSeconds(2);

  /** A server's totals at one moment. */
  private record Reading(Traffic totals, long nanos) {}

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      description = "Time between updates (default: 2s).")
  void interval(String text) {
    Duration parsed = TimeSpan.parse(text);
    if (parsed == null
        || parsed.compareTo(INTERVAL_MIN) < 0
        || parsed.compareTo(LoadSample.INTERVAL_MAX) > 0) {
      throw new ParameterException(
          command.commandLine(), "Invalid --interval '" + text + "': want 100ms to 1m");
    }
    interval = parsed;
  }

  @Override
  public Integer call() throws IOException {
    MountControl control = point == null ? null : MountControl.of(point);
    String clear = !once && Terminal.isOutput() ? CLEAR_SCREEN : "";
    try (AdminClient admin =
        options.client(control == null ? options.servers() : options.servers(control.mount()))) {
      do {
        TopView view = control == null ? watchCluster(admin) : watchMount(control, admin);
        options.print(view::json, () -> clear + view.text() + (once ? "" : "\n"));
      } while (!once && !System.out.checkError());
    }
    return ExitCodes.OK;
  }

  private TopView watchCluster(AdminClient admin) {
    InspectClient client = new InspectClient(admin);
    List<CompletableFuture<TopView.ServerLoad>> loads = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (ServerInfo server : admin.clusterState().map().servers()) {
        loads.add(CompletableFuture.supplyAsync(() -> watchServer(client, server), threads));
      }
      Waiting.pause(interval); // even if every server fails at once
    }
    List<SessionInfo> sessions = List.of();
    try {
      sessions = client.inspector().mounts();
    } catch (FsException e) {
      if (once) {
        throw e;
      }
      options.tell("Mounts are not shown: " + e.detail());
    }
    return TopView.ofCluster(loads.stream().map(CompletableFuture::join).toList(), sessions);
  }

  private TopView.ServerLoad watchServer(InspectClient client, ServerInfo server) {
    try {
      Reading before = new Reading(client.load(server.address()), System.nanoTime());
      Waiting.pause(interval);
      Traffic after = client.load(server.address());
      return new TopView.ServerLoad(
          server, after.perSecondSince(before.totals, System.nanoTime() - before.nanos));
    } catch (FsException e) {
      options.tell("Server " + server.id() + ": " + e.detail());
      return new TopView.ServerLoad(server, null);
    }
  }

  private TopView watchMount(MountControl control, AdminClient admin) {
    LoadSample sample = control.sample(interval);
    Map<Long, String> paths = new HashMap<>();
    try {
      Inspector inspector = new InspectClient(admin).inspector();
      for (LoadSample.Row row : sample.files()) {
        FileState file = row.id() == 0 ? null : inspector.file(new InodeId(row.id()), List.of());
        if (file != null) {
          paths.put(row.id(), file.locks().label());
        }
      }
    } catch (FsException e) {
      options.tell("Paths are not shown: " + e.detail());
    }
    return TopView.ofMount(
        sample, interval, inode -> paths.getOrDefault(inode, FileLocks.label(new InodeId(inode))));
  }
}
