package io.distfs.server.command;

import io.distfs.server.recovery.Backup;
import io.distfs.server.recovery.BackupManifest;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code distfs-server backup}. */
@Command(
    name = "backup",
    description = {
      "Back up the metadata of this machine's running server.",
      "DIRECTORY must not exist. The backup is consistent and verified, and holds no blocks."
    },
    mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Mixin private BackupOptions options = new BackupOptions();

  @Override
  public Integer call() {
    BackupManifest backup = Backup.create(options.data(), options.directory());
    options.print(
        Objects.requireNonNull(spec), backup, "Saved", ", in " + options.directory() + ".");
    return ExitCodes.OK;
  }
}
