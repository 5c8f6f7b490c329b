package io.distfs.cli.command;

import io.distfs.cli.place.MountServices;
import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.view.QuotaView;
import io.distfs.client.admin.AdminSession;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.SettingText;
import io.distfs.shared.setting.SettingsOwner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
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
        description =
            "quota=SIZE, quota-files=COUNT, quota-soft=SIZE, quota-files-soft=COUNT or quota-grace=TIME; off removes one.")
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
          throw new FsException(
              Errno.EINVAL,
              "users and groups have only quota and quota-files, their -soft forms, and quota-grace");
        }
      } catch (FsException e) {
        options.tell("distfs: " + e.detail());
        return ExitCodes.USAGE;
      }
      try (AdminSession session = options.session(MountedDirectory.of(path), "distfs quota set")) {
        UsageRequests requests = new UsageRequests(session, options);
        requests.change(change);
        requests.awaitEnforced(change.values());
        QuotaView view =
            view(
                requests.quotas().stream()
                    .filter(status -> status.quota().owner().equals(change.owner()))
                    .toList());
        options.print(view::json, () -> "");
      }
      return ExitCodes.OK;
    }

    private SettingsOwner account() {
      if (user != null && group == null) {
        return Accounts.parse(SettingsOwner.Kind.USER, user);
      }
      if (group != null && user == null) {
        return Accounts.parse(SettingsOwner.Kind.GROUP, group);
      }
      throw new FsException(
          Errno.EINVAL,
          "give either --user or --group; for a directory, run 'distfs set DIR quota=SIZE'");
    }
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = {
        "Show all quotas of directories, users and groups, with their usage.",
        "An ordinary user sees their own and their groups', those above the given directory, and those of their own directories below it."
      })
  static final class Listing implements Callable<Integer> {
    @Parameters(paramLabel = "MOUNTPOINT", description = "A DistFS mount.")
    private Path path = Path.of(".");

    @Mixin private ClusterOptions options = new ClusterOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
      MountedDirectory directory = MountedDirectory.of(path);
      if (options.isOrdinaryUser(directory)) {
        return listOwn(directory);
      }
      try (AdminSession session = options.session(directory, "distfs quota list")) {
        if (session.metadata().scope() != null) {
          return listOwn(directory);
        }
        UsageRequests requests = new UsageRequests(session, options);
        int status = ExitCodes.OK;
        if (!requests.quotas().isEmpty()) { // listing alone must not start the count
          status = requests.flushMounts();
          Answer.Usage _ = requests.counted(InodeId.ROOT);
        }
        QuotaView view = view(requests.quotas());
        options.print(view::json, view::table);
        return status;
      }
    }

    private int listOwn(MountedDirectory directory) throws IOException {
      QuotaView view = view(MountServices.quotas(directory.path()));
      options.print(view::json, view::table);
      return ExitCodes.OK;
    }
  }

  private static QuotaView view(List<QuotaStatus> quotas) {
    Map<QuotaStatus, String> names = new LinkedHashMap<>();
    for (QuotaStatus status : quotas) {
      SettingsOwner owner = status.quota().owner();
      names.put(
          status,
          owner.kind() == SettingsOwner.Kind.DIRECTORY
              ? Printable.of(status.path())
              : Accounts.name(owner));
    }
    return new QuotaView(names, Instant.now().getEpochSecond());
  }
}
