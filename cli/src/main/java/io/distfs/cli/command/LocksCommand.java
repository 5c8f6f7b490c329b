package io.distfs.cli.command;

import io.distfs.cli.view.SessionTables;
import io.distfs.cli.view.Units;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.InspectClient;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.FileState;
import io.distfs.shared.inspect.Inspector;
import io.distfs.shared.inspect.LockInfo;
import io.distfs.shared.mount.LocalMount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code distfs locks}. */
@Command(
    name = "locks",
    mixinStandardHelpOptions = true,
    description = "List the holders of file locks, and the processes that wait for them.")
final class LocksCommand implements Callable<Integer> {
  private static final int LISTED_MAX = 100_000;
  private static final int RECALL_ROUNDS = 10;
  private static final Duration RECALL_PAUSE = Duration.ofMillis(100);

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      description = "Only this file, or the files below this directory.")
  private @Nullable Path path;

  @Override
  public Integer call() throws IOException, InterruptedException {
    LocalMount mount = path == null ? null : LocalMount.of(path);
    try (AdminClient admin =
        options.client(mount == null ? options.servers() : options.servers(mount))) {
      Inspector inspector = new InspectClient(admin).inspector();
      List<LockInfo> locks = recalled(mount, inspector);
      options.print(
          () -> locks.stream().map(LockInfo::json).toList(), () -> SessionTables.locks(locks));
      return ExitCodes.OK;
    }
  }

  /** The locks, with delegations resolved into processes unless their mounts do not respond. */
  private List<LockInfo> recalled(@Nullable LocalMount mount, Inspector inspector)
      throws IOException, InterruptedException {
    for (int round = 0; ; round++) {
      List<LockInfo> locks = at(mount, inspector);
      List<LockInfo> delegations = locks.stream().filter(LockInfo::isDelegation).toList();
      if (delegations.isEmpty() || round == RECALL_ROUNDS || locks.size() == LISTED_MAX) {
        return locks;
      }
      delegations.forEach(delegation -> inspector.recallDelegation(delegation.file().inode()));
      Thread.sleep(RECALL_PAUSE);
    }
  }

  private List<LockInfo> at(@Nullable LocalMount mount, Inspector inspector) throws IOException {
    if (mount == null || (mount.base().equals(InodeId.ROOT) && mount.entries().isEmpty())) {
      return all(inspector);
    }
    FileState file = inspector.file(mount.base(), mount.entries());
    if (file == null) {
      throw new IOException(path + ": no such file; symlinks on the mount are not followed");
    }
    if (file.locks().count() > 0) {
      return Inspector.named(List.of(file.locks()), inspector.mounts());
    }
    String directory = file.locks().label() + "/";
    return all(inspector).stream()
        .filter(lock -> lock.file().label().startsWith(directory))
        .toList();
  }

  private List<LockInfo> all(Inspector inspector) {
    List<LockInfo> locks = inspector.locks(LISTED_MAX);
    if (locks.size() == LISTED_MAX) {
      options.tell(
          "Only the first "
              + Units.count(LISTED_MAX)
              + " locks were read; name a file to see its locks.");
    }
    return locks;
  }
}
