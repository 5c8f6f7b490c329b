package io.distfs.mount.config;

import io.distfs.client.machine.Machine;
import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfigSchema;
import io.distfs.shared.config.ConfiguredProgram;
import io.distfs.shared.config.ConfiguredProgram.Resources;
import java.util.List;

/** Describes mount.yaml to {@code distfs doctor} and the manual. Stateless. */
public final class MountConfiguration implements ConfiguredProgram {

  @Override
  public String fileName() {
    return "mount.yaml";
  }

  @Override
  public ConfigSchema schema() {
    return MountKeys.SCHEMA;
  }

  @Override
  public Resources resources(Config config) {
    return new Resources(
        config.isGiven(MountKeys.SERVERS),
        config.get(MountKeys.SERVERS),
        null,
        config.get(MountKeys.KEY).orElseGet(Machine::usualKey),
        config.get(MountKeys.LOG_FILE).orElse(null),
        List.of());
  }
}
