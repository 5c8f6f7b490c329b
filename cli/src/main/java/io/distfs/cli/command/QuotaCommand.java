package io.distfs.cli.command;

import io.distfs.cli.place.AccountNames;
import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.view.QuotaView;
import io.distfs.client.admin.AdminSession;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.SettingText;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.wire.DirectoryAttribute;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code distfs quota}: limits of users and groups, and the list of all quotas. */
@Command(
    name = "quota",
    mixinStandardHelpOptions = true,
    description = "Set and list quotas.",
    subcommands = {QuotaCommand.Change.class, QuotaCommand.Listing.class})
final class QuotaCommand {
  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description =
          "Limit a user or group in the whole filesystem. For a directory, use 'distfs set'.")
  static final class Change implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "MOUNTPOINT", description = "A DistFS mount.")
    private Path path = Path.of(".");

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "KEY=VALUE",
        description = "quota=SIZE or quota-files=COUNT; off removes a limit.")
    private List<String> assignments = new ArrayList<>();

    @Option(names = "--user", paramLabel = "USER", description = "Name or ID of a user.")
    private @Nullable String user;

    @Option(names = "--group", paramLabel = "GROUP", description = "Name or ID of a group.")
    private @Nullable String group;

    @Mixin private ClusterOptions options = new ClusterOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
      Mutation.ChangeSettings change;
      try {
        change = new Mutation.ChangeSettings(account(), SettingText.parseAssignments(assignments));
        if (!change.values().keySet().stream().allMatch(change.owner()::supports)) {
          throw new FsException(Errno.EINVAL, "users and groups have only quota and quota-files");
        }
      } catch (FsException e) {
        options.tell("distfs: " + e.detail());
        return ExitCodes.USAGE;
      }
      try (AdminSession session =
          AdminSession.forChanges(
              options.servers(MountedDirectory.of(path).path()), "distfs quota set")) {
        UsageRequests requests = new UsageRequests(session, options);
        requests.change(change);
        requests.awaitEnforced(change.values());
        QuotaView view =
            view(
                session,
                requests.quotas().stream()
                    .filter(quota -> quota.owner().equals(change.owner()))
                    .toList());
        options.print(view::json, () -> "");
      }
      return ExitCodes.OK;
    }

    private SettingsOwner account() throws IOException {
      if (user != null && group == null) {
        return AccountNames.parse(SettingsOwner.Kind.USER, user);
      }
      if (group != null && user == null) {
        return AccountNames.parse(SettingsOwner.Kind.GROUP, group);
      }
      throw new FsException(
          Errno.EINVAL,
          "give either --user or --group; for a directory, run 'distfs set DIR quota=SIZE'");
    }
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Show all quotas of directories, users and groups, with their usage.")
  static final class Listing implements Callable<Integer> {
    @Parameters(paramLabel = "MOUNTPOINT", description = "A DistFS mount.")
    private Path path = Path.of(".");

    @Mixin private ClusterOptions options = new ClusterOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
      try (AdminSession session =
          new AdminSession(
              options.servers(MountedDirectory.of(path).path()), "distfs quota list")) {
        UsageRequests requests = new UsageRequests(session, options);
        int status = ExitCodes.OK;
        if (!requests.quotas().isEmpty()) { // listing alone must not start the count
          status = requests.flushMounts();
          Answer.Usage _ = requests.counted(InodeId.ROOT);
        }
        QuotaView view = view(session, requests.quotas());
        options.print(view::json, view::table);
        return status;
      }
    }
  }

  private static QuotaView view(AdminSession session, List<Quota> quotas) throws IOException {
    Map<Quota, String> names = new LinkedHashMap<>();
    for (Quota quota : quotas) {
      SettingsOwner owner = quota.owner();
      String name =
          owner.kind() == SettingsOwner.Kind.DIRECTORY
              ? path(session, new InodeId(owner.id()))
              : AccountNames.name(owner);
      if (name != null) {
        names.put(quota, name);
      }
    }
    return new QuotaView(names);
  }

  /** Null for a removed directory, which keeps its settings until it is freed. */
  private static @Nullable String path(AdminSession session, InodeId directory) {
    try {
      return DirectoryAttribute.path(directory, session.metadata()::query);
    } catch (FsException e) {
      return switch (e.errno()) {
        case ENOENT, ESTALE -> null;
        case ENAMETOOLONG -> "(inode " + directory + ")";
        default -> throw e;
      };
    }
  }
}
