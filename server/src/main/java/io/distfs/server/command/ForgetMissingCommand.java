package io.distfs.server.command;

import io.distfs.server.block.medium.MappedDirectory;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.json.JsonText;
import io.distfs.shared.libc.Accounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code distfs-server forget-missing}. */
@Command(
    name = "forget-missing",
    description = {
      "Give up block files that are permanently lost.",
      "The server can then use the directory again, and restores their blocks from other replicas. Deletes nothing."
    },
    mixinStandardHelpOptions = true)
final class ForgetMissingCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "DIRECTORY", description = "The blocks directory that the error names.")
  private Path directory = Path.of("");

  @Option(names = "--all", description = "Continue even if no block file is left there.")
  private boolean all;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() {
    Path blocks = directory.toAbsolutePath().normalize();
    FolderLayout layout = new FolderLayout(Objects.requireNonNullElse(blocks.getParent(), blocks));
    if (!blocks.equals(layout.blocks()) || Files.notExists(layout.blockRecord())) {
      throw new FsException(
          Errno.EINVAL,
          blocks + " is not the blocks directory of a data directory or of a mounted disk");
    }
    requireOwner(layout.blockRecord());
    List<String> forgotten = MappedDirectory.forgetMissing(blocks, layout.blockRecord(), all);
    String text =
        forgotten.isEmpty()
            ? "No block file is missing."
            : "Forgot "
                + String.join(", ", forgotten)
                + ". Start the server, then run 'distfs heal --wait' and 'distfs verify'.";
    spec.commandLine().getOut().println(json ? JsonText.of(Map.of("forgotten", forgotten)) : text);
    return ExitCodes.OK;
  }

  /** The server could not open what another user leaves there. */
  private static void requireOwner(Path record) {
    try {
      if (!Files.getAttribute(record, "unix:uid").equals(Accounts.own())) {
        throw new FsException(
            Errno.EACCES,
            "%s belongs to %s: run this as that user (sudo -u %2$s)"
                .formatted(record, Files.getOwner(record).getName()));
      }
    } catch (IOException e) {
      throw new FsException(
          Errno.EACCES,
          "cannot read " + record + "; run this as the server's user: " + Reasons.of(e),
          e);
    }
  }
}
