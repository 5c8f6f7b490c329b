package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.view.DiffWriter;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.tree.TreeAccess;
import io.distfs.client.tree.TreeDiff;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code distfs snapshot diff}: the paths that differ between a snapshot and another, or the live
 * tree.
 */
@Command(
    name = "diff",
    mixinStandardHelpOptions = true,
    description =
        "List the paths that were added (+), removed (-) or modified (M) since a snapshot.")
final class SnapshotDiffCommand implements Callable<Integer> {
  private static final String SESSION_NAME = "distfs snapshot diff";

  @Parameters(index = "0", paramLabel = "DIR", description = "A directory on a DistFS mount.")
  private Path path = Path.of(".");

  @Parameters(
      index = "1",
      paramLabel = "OLD",
      converter = SnapshotCommand.NameConverter.class,
      description = "The snapshot to compare from.")
  private FileName before = SnapshotInfo.DIRECTORY_NAME;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "NEW",
      converter = SnapshotCommand.NameConverter.class,
      description = "The snapshot to compare to (default: the live tree).")
  private @Nullable FileName after;

  @Option(
      names = "--print0",
      description = "Print only the paths, NUL-terminated, for rsync --from0 --files-from.")
  private boolean print0;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    if (print0 && options.isJson()) {
      options.tell("distfs: give either --print0 or --json");
      return ExitCodes.USAGE;
    }
    MountedDirectory directory = MountedDirectory.of(path);
    try (AdminSession session =
        after == null
            ? options.sessionForChanges(directory, SESSION_NAME)
            : options.session(directory, SESSION_NAME)) {
      SnapshotClient snapshots = new SnapshotClient(session);
      TreeProgress progress = new TreeProgress(options);
      TreeDiff diff =
          new TreeDiff(
              TreeAccess.of(session.metadata()),
              snapshots.root(directory.inode(), before),
              after == null
                  ? progress.snapshot(snapshots, directory.inode(), null)
                  : snapshots.root(directory.inode(), after));
      DiffWriter out = DiffWriter.toStandardOutput(format());
      diff.forEach(out::write);
      out.finish();
      return progress.exitCode();
    } catch (UncheckedIOException e) {
      throw new IOException("cannot write the list: " + Reasons.of(e), e);
    }
  }

  private DiffWriter.Format format() {
    if (print0) {
      return DiffWriter.Format.PRINT0;
    }
    return options.isJson() ? DiffWriter.Format.JSON : DiffWriter.Format.TEXT;
  }
}
