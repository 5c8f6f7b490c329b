package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.view.TextTable;
import io.distfs.cli.view.Units;
import io.distfs.client.admin.AdminSession;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.message.Answer;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.wire.DirectoryAttribute;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code distfs du DIR}: the usage below a directory, from the servers' totals. */
@Command(
    name = "du",
    mixinStandardHelpOptions = true,
    description = "Show the allocated bytes and the inodes below a directory.")
final class DuCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "DIR",
      description = "A directory on a DistFS mount (default: the current one).")
  private Path path = Path.of(".");

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    MountedDirectory directory = MountedDirectory.of(path);
    if (SnapshotIds.isVirtual(directory.inode())) {
      throw new IOException("no usage is kept for snapshots; run 'du -s' on " + path);
    }
    if (Accounts.own() != Accounts.ROOT && !options.namesServers() && printFromMount(directory)) {
      return ExitCodes.OK;
    }
    try (AdminSession session = connect(directory)) {
      UsageRequests requests = new UsageRequests(session, options);
      Answer.Usage _ = requests.counted(directory.inode());
      int status = requests.flushMounts();
      Quota own =
          requests.counted(directory.inode()).quotas().stream()
              .findAny()
              .orElseThrow(() -> new IOException(path + " was removed"));
      print(own.bytes(), own.files());
      return status;
    }
  }

  private AdminSession connect(MountedDirectory directory) throws IOException {
    try {
      return options.session(directory, "distfs du");
    } catch (FsException e) {
      if (Accounts.own() != Accounts.ROOT) {
        options.tell(
            "distfs: other users can see usage once root has run 'distfs du' or set a quota");
      }
      throw e;
    }
  }

  /** The mount serves every user, but cannot start the count or flush other mounts. */
  private boolean printFromMount(MountedDirectory directory) throws IOException {
    Map<String, String> values = new HashMap<>();
    directory.attribute().forEach(line -> values.put(line.key(), line.value()));
    String bytes = values.get(DirectoryAttribute.BYTES);
    String files = values.get(DirectoryAttribute.FILES);
    if (bytes == null || files == null) {
      return false;
    }
    print(Long.parseLong(bytes), Long.parseLong(files));
    return true;
  }

  private void print(long bytes, long files) {
    options.print(
        () -> new TreeMap<>(Map.of("bytes", bytes, "files", files)),
        () -> new TextTable("SIZE", "FILES").row(Units.bytes(bytes), Units.count(files)).render());
  }
}
