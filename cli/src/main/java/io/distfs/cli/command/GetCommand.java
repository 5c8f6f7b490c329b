package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.view.SettingsView;
import io.distfs.client.admin.AdminClient;
import io.distfs.shared.error.FsException;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingText;
import io.distfs.shared.wire.DirectoryAttribute;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code distfs get DIR [KEY]}: the settings in effect for a directory. */
@Command(
    name = "get",
    mixinStandardHelpOptions = true,
    description = "Show a directory's settings, and which directory sets each.")
final class GetCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "A directory on a DistFS mount, or distfs:/PATH.")
  private Path path = Path.of(".");

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "KEY",
      completionCandidates = SettingKeys.class,
      description = "Print only this value. 'distfs set --help' lists the keys.")
  private @Nullable String key;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    List<String> keys;
    try {
      keys =
          key == null
              ? Stream.of(Setting.values()).map(Setting::key).toList()
              : List.of(SettingText.parseKey(key).key());
    } catch (FsException e) {
      options.tell("distfs: " + e.detail());
      return ExitCodes.USAGE;
    }
    List<DirectoryAttribute.Line> found =
        lines().stream().filter(line -> keys.contains(line.key())).toList();
    SettingsView view =
        new SettingsView(
            found.isEmpty()
                ? List.of(
                    new DirectoryAttribute.Line(
                        keys.getFirst(),
                        SettingText.format(SettingText.parseKey(keys.getFirst()), Setting.OFF),
                        null))
                : found);
    options.print(view::json, key == null ? view::table : view::values);
    return ExitCodes.OK;
  }

  /** From the mount, which serves every user; from the servers if they are named, or it fails. */
  private List<DirectoryAttribute.Line> lines() throws IOException {
    if (ClusterDirectory.fromRoot(
            options, path, key != null && SettingText.parseKey(key).isOfBackups())
        .isPresent()) {
      ClusterDirectory unmounted = ClusterDirectory.find(options, path, true);
      try (AdminClient client = options.client(unmounted.servers())) {
        return client.settings(unmounted.inode());
      }
    }
    MountedDirectory directory = MountedDirectory.of(path);
    List<DirectoryAttribute.Line> lines =
        options.namesServers() ? List.of() : directory.attribute();
    if (!lines.isEmpty()) {
      return lines;
    }
    try (AdminClient client = options.client(options.servers(directory.path()))) {
      return client.settings(directory.inode());
    }
  }
}
