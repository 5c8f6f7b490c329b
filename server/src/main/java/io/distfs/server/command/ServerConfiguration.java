package io.distfs.server.command;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfigSchema;
import io.distfs.shared.config.ConfiguredProgram;
import io.distfs.shared.config.ConfiguredProgram.Resources;
import java.nio.file.Path;
import java.util.List;

/** Describes server.yaml to {@code distfs doctor} and the manual. Stateless. */
public final class ServerConfiguration implements ConfiguredProgram {

  @Override
  public String fileName() {
    return "server.yaml";
  }

  @Override
  public ConfigSchema schema() {
    return ServerKeys.SCHEMA;
  }

  @Override
  public Resources resources(Config config) {
    ServerSettings settings = ServerKeys.settings(config);
    return new Resources(
        config.isGiven(ServerKeys.LISTEN) || DataFolder.isFormatted(settings.data()),
        List.of(settings.here()),
        settings.data(),
        new FolderLayout(settings.data()).key(),
        config.get(ServerKeys.LOG_FILE).orElse(null),
        config.get(ServerKeys.DISKS));
  }

  /** The settings in a configuration file. */
  public static ServerSettings settings(Path file) {
    return ServerKeys.settings(ServerKeys.load(file));
  }
}
