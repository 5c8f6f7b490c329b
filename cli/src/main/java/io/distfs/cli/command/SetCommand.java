package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.view.SettingsView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingText;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.StoreRequest;
import io.distfs.shared.wire.DirectoryAttribute;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code distfs set DIR KEY=VALUE...}: changes the settings of a directory. */
@Command(
    name = "set",
    mixinStandardHelpOptions = true,
    description =
        "Change a directory's compression, deduplication, snapshots, quota, trash, storage class or backups.",
    footerHeading = "%nKeys (each also takes off, and inherit to remove the setting):%n",
    footer = {
      "  compression=zstd|lz4|on    Compress new data. Inherited.",
      "  dedup=on                   Deduplicate new data. Inherited.",
      "  snapshots=PERIOD:N,...     Keep N minutely, hourly, daily, weekly, monthly.",
      "  quota=SIZE                 Limit the bytes in this tree.",
      "  quota-files=COUNT          Limit the inodes in this tree.",
      "  quota-soft=SIZE            A limit that may be passed for the grace period.",
      "  quota-files-soft=COUNT     The same for inodes.",
      "  quota-grace=TIME           That period (default: 7d).",
      "  trash=DAYSd                Keep removed files in /.trash. Inherited.",
      "  class=CLASS                replicas, ec:K+M or s3:STORE. Inherited.",
      "  pack=on                    Pack small, cold files into blocks. Inherited.",
      "  class-after=TIME           When a file is cold (default: 1d). Inherited.",
      "  backup=STORE               Back up by a schedule. Run it as root on a server.",
      "  backup-keep=PERIOD:N,...   As snapshots (default: daily:7,weekly:4,monthly:12).",
      "  backup-exclude=nodump      Leave out what has the flag of chattr +d."
    })
final class SetCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "A directory on a DistFS mount; for backups also distfs:/PATH.")
  private Path path = Path.of(".");

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "KEY=VALUE",
      completionCandidates = SettingKeys.class,
      description = "Settings.")
  private List<String> assignments = new ArrayList<>();

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Map<Setting, Long> values;
    try {
      values = SettingText.parseAssignments(assignments);
    } catch (FsException e) {
      options.tell("distfs: " + e.detail());
      return ExitCodes.USAGE;
    }
    if (values.keySet().stream().anyMatch(Setting::isOfBackups)) {
      return schedule(values);
    }
    MountedDirectory directory = MountedDirectory.of(path);
    SettingsView view;
    long changedNanos;
    try (AdminSession session = options.session(directory, "distfs set")) {
      change(
          session,
          directory,
          new Mutation.ChangeSettings(SettingsOwner.of(directory.inode()), values));
      changedNanos = System.nanoTime();
      new UsageRequests(session, options).awaitEnforced(values);
      view =
          new SettingsView(
              DirectoryAttribute.describe(directory.inode(), session.metadata()::query));
    }
    if (values.keySet().stream().anyMatch(Setting::isCachedByMounts)) {
      Thread.sleep(Setting.CACHE_TIME.minusNanos(System.nanoTime() - changedNanos));
    }
    if (values.getOrDefault(Setting.CLASS, Setting.OFF) > Setting.OFF) {
      advice(directory, values).warnings().forEach(options::tell);
    }
    options.print(view::json, () -> "");
    return ExitCodes.OK;
  }

  /** By the admin socket, and so also without a mount. */
  private int schedule(Map<Setting, Long> values) throws IOException {
    if (!values.keySet().stream().allMatch(Setting::isOfBackups)) {
      options.tell("distfs: set the keys of backups in a command of their own");
      return ExitCodes.USAGE;
    }
    ClusterDirectory directory = ClusterDirectory.find(options, path, true);
    try (AdminClient client = options.client(directory.servers())) {
      if (!new MaintenanceClient(client).hasAdminSocket()) {
        throw new IOException(
            "only an administrator may change backups; run this as root on the host of a running server");
      }
      options.tell(
          StoresCommand.await(
              options, directory.servers(), new StoreRequest.Schedule(directory.inode(), values)));
      options.print(() -> new SettingsView(client.settings(directory.inode())).json(), () -> "");
      return ExitCodes.OK;
    }
  }

  private void change(
      AdminSession session, MountedDirectory directory, Mutation.ChangeSettings change)
      throws IOException {
    try {
      Result _ = session.change(change);
    } catch (FsException e) {
      String reason =
          switch (e.errno()) {
            case EROFS -> session.metadata().isReadOnly() ? e.detail() : "snapshots are read-only";
            case ESTALE -> "the directory was removed";
            case ENODEV -> throw new IOException(advice(directory, change.values()).refusal(), e);
            default -> throw e;
          };
      throw new IOException("cannot change the settings of " + path + ": " + reason, e);
    }
  }

  private ClassAdvice advice(MountedDirectory directory, Map<Setting, Long> values)
      throws IOException {
    try (AdminClient client = options.client(options.servers(directory.path()))) {
      return new ClassAdvice(
          StorageClass.of(values.getOrDefault(Setting.CLASS, Setting.OFF)), client.clusterState());
    }
  }
}
