package io.distfs.shared.config;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Internal: a program's configuration file, for tools that must not depend on that program. The
 * server and the mount each register one as a service.
 */
public interface ConfiguredProgram {

  /** The programs on the class path, the server first. */
  static List<ConfiguredProgram> all() {
    return ServiceLoader.load(ConfiguredProgram.class).stream()
        .map(ServiceLoader.Provider::get)
        .sorted(Comparator.comparing(ConfiguredProgram::fileName).reversed())
        .toList();
  }

  /** The program that knows most of a file's keys. */
  static ConfiguredProgram of(Path file) {
    try {
      Set<String> given = YamlFile.read(file).keySet();
      return Collections.max(
          all(),
          Comparator.comparingLong(
              program ->
                  program.schema().keys().stream()
                      .filter(key -> given.contains(key.name()))
                      .count()));
    } catch (FsException _) {
      return all().getFirst(); // loading it reports the same error for any program
    }
  }

  /** The file's name in /etc/distfs. */
  String fileName();

  /** Its keys. */
  ConfigSchema schema();

  /** What the program would use with this configuration. */
  Resources resources(Config config);

  /**
   * What a configuration refers to.
   *
   * @param isInUse false for a file as the package installs it, on a machine that does not use it
   * @param servers the servers of a mount, or a server's own address
   * @param data a server's data directory; null for a mount
   * @param key the key file, which need not exist
   * @param disks a server's further directories for blocks
   */
  record Resources(
      boolean isInUse,
      List<HostPort> servers,
      @Nullable Path data,
      Path key,
      @Nullable Path log,
      List<Path> disks) {}
}
