package io.distfs.server.command;

import io.distfs.server.recovery.BackupManifest;
import io.distfs.shared.json.JsonText;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What {@code backup} and {@code restore} share. */
final class BackupOptions {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration file (default: ${DEFAULT-VALUE}).")
  private Path config = Path.of("/etc/distfs/server.yaml");

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Parameters(paramLabel = "DIRECTORY", description = "Directory of the backup.")
  private Path directory = Path.of("");

  /** The output of {@code --json}. */
  record Summary(String directory, String cluster, int server, long index, String lastChange) {}

  Path data() {
    return ServerKeys.settings(ServerKeys.load(config)).data();
  }

  Path directory() {
    return directory.toAbsolutePath();
  }

  /** Prints the result, as text in the form "VERB the metadata of ...REST". */
  void print(CommandSpec spec, BackupManifest backup, String verb, String rest) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        json
            ? JsonText.of(
                new Summary(
                    directory().toString(),
                    backup.cluster(),
                    backup.server(),
                    backup.index(),
                    backup.lastChange()))
            : "%s the metadata of server %d, up to entry %,d (%s)%s"
                .formatted(verb, backup.server(), backup.index(), backup.lastChange(), rest));
    out.flush();
  }
}
