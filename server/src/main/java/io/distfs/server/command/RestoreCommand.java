package io.distfs.server.command;

import io.distfs.server.recovery.BackupManifest;
import io.distfs.server.recovery.Restore;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code distfs-server restore}. */
@Command(
    name = "restore",
    description = {
      "Restore a stopped server's metadata from a backup.",
      "The data directory must have no meta/ and raft/. Changes no block; continue with recover --as-new-cluster."
    },
    mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Mixin private BackupOptions options = new BackupOptions();

  @Override
  public Integer call() {
    BackupManifest backup = Restore.into(options.data(), options.directory());
    options.print(
        Objects.requireNonNull(spec),
        backup,
        "Restored",
        ". To use it and give up all later changes, run 'distfs-server recover --as-new-cluster'.");
    return ExitCodes.OK;
  }
}
