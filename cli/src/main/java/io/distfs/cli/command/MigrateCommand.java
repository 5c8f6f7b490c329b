package io.distfs.cli.command;

import io.distfs.cli.place.MountServices;
import io.distfs.cli.place.Mounts;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code distfs migrate}: packs and moves cold data now. */
@Command(
    name = "migrate",
    mixinStandardHelpOptions = true,
    description = {
      "Pack cold files and move them to their storage class now.",
      "The cluster also does this by itself, more slowly. Run it as root on the host of a server."
    })
final class MigrateCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();
  @Mixin private MaintenanceOptions maintenance = new MaintenanceOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      description = "A file or directory on a DistFS mount. Default: all files.")
  private @Nullable Path path;

  @Option(names = "--now", description = "Include files that are younger than class-after.")
  private boolean now;

  @Override
  public Integer call() throws IOException {
    Path real = path == null ? null : path.toRealPath();
    List<HostPort> servers = real == null ? options.servers() : options.servers(real);
    var request =
        new JobRequest(
            now ? Operation.MIGRATE_NOW : Operation.MIGRATE,
            ThreadLocalRandom.current().nextLong(),
            real == null ? 0 : inode(real).value());
    return maintenance.run(options, servers, Operation.MIGRATE, client -> client.poll(request));
  }

  private static InodeId inode(Path file) throws IOException {
    Mounts.Mount _ = Mounts.read().require(file);
    InodeId inode = MountServices.inode(file);
    if (SnapshotIds.isVirtual(inode)) {
      throw new IOException(
          file
              + " is in a snapshot; give its live directory, which includes the data of its snapshots");
    }
    return inode;
  }
}
