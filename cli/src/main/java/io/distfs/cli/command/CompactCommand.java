package io.distfs.cli.command;

import io.distfs.cli.place.MountServices;
import io.distfs.cli.place.Mounts;
import io.distfs.shared.maintenance.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code distfs compact}: frees overwritten data and merges extents now. */
@Command(
    name = "compact",
    mixinStandardHelpOptions = true,
    description = {
      "Free the space of overwritten data and defragment files now.",
      "The cluster also does this by itself, less thoroughly. Run it as root on the host of a server."
    })
final class CompactCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();
  @Mixin private MaintenanceOptions maintenance = new MaintenanceOptions();
  @Spec private CommandSpec command = CommandSpec.create();

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      description = "A file on a DistFS mount. Default, or given the mount point: all files.")
  private @Nullable Path path;

  @Override
  public Integer call() throws IOException {
    if (path == null) {
      return maintenance.run(options, Operation.COMPACT, 0);
    }
    Path file = path.toRealPath();
    Mounts.Mount mount = Mounts.read().require(file);
    boolean regular = Files.isRegularFile(file);
    if (!regular && !file.equals(mount.point())) {
      throw new ParameterException(
          command.commandLine(),
          path + " is not a regular file; leave PATH out to compact all files");
    }
    long inode = regular ? MountServices.inode(file).value() : 0;
    return maintenance.run(options, options.servers(file), Operation.COMPACT, inode);
  }
}
