package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.view.DiffWriter;
import io.distfs.cli.view.Units;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.tree.RestorePlan;
import io.distfs.client.tree.TreeAccess;
import io.distfs.client.tree.TreeRestore;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code distfs snapshot restore}: returns a tree to a snapshot. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Make DIR, or one path in it, equal to a snapshot. Stop programs that write there first.",
      "The present state is kept as the snapshot before-restore-TIME."
    })
final class SnapshotRestoreCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "DIR", description = "A directory on a DistFS mount.")
  private Path path = Path.of(".");

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      converter = SnapshotCommand.NameConverter.class,
      description = "The snapshot.")
  private FileName name = SnapshotInfo.DIRECTORY_NAME;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "RELATIVE-PATH",
      description = "Restore only this file or directory below DIR.")
  private String part = ".";

  @Option(
      names = {"-n", "--dry-run"},
      description = "Only list what would come back (+), go (-) or change (M), and check quotas.")
  private boolean isDryRun;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    List<String> names =
        Stream.of(part.split("/", -1)).filter(one -> !one.isEmpty() && !one.equals(".")).toList();
    if (part.isEmpty()
        || part.startsWith("/")
        || names.contains("..")) { // an unset variable must not mean everything
      options.tell("distfs: RELATIVE-PATH must be a path below DIR, without a leading slash or ..");
      return ExitCodes.USAGE;
    }
    MountedDirectory directory = MountedDirectory.of(path);
    try (AdminSession session = options.sessionForChanges(directory, "distfs snapshot restore")) {
      return restore(session, directory.inode(), names.stream().map(FileName::of).toList());
    } catch (UncheckedIOException e) {
      throw new IOException("cannot write the list: " + Reasons.of(e), e);
    } catch (FsException e) {
      throw new IOException(
          "cannot restore "
              + Printable.of(directory.path().resolve(part).normalize().toString())
              + ": "
              + e.detail(),
          e);
    }
  }

  private int restore(AdminSession session, InodeId directory, List<FileName> names)
      throws IOException {
    session.requireRoot();
    SnapshotClient snapshots = new SnapshotClient(session);
    TreeAccess access = TreeAccess.of(session.metadata());
    InodeId wanted = snapshots.root(directory, name);
    TreeRestore.requirePath(access, wanted, names);
    TreeProgress progress = new TreeProgress(options);
    if (isDryRun) {
      list(new RestorePlan(access, wanted, progress.snapshot(snapshots, directory, null)), names);
      return progress.exitCode();
    }
    FileName undo = undoName(snapshots.list(directory, false));
    InodeId current = progress.snapshot(snapshots, directory, undo);
    try {
      RestorePlan plan = new RestorePlan(access, wanted, current);
      if (plan.hasQuotas()) {
        plan.check(names, _ -> {});
      }
      TreeRestore.passQuotas(access);
    } catch (FsException e) {
      Scope scope = session.metadata().scope();
      if (MetadataClient.isRefusal(e)
          && (scope == null || scope.rights().contains(Right.SNAPSHOT_DELETE))) {
        snapshots.delete(directory, undo);
      }
      throw new FsException(e.errno(), e.detail() + "; nothing was changed", e);
    }
    TreeRestore.Counts counts;
    try {
      counts =
          progress.stoppable(() -> new TreeRestore(access, wanted, current, progress).run(names));
    } catch (FsException e) {
      throw new FsException(
          e.errno(),
          e.detail() + "; run it again, or restore the snapshot " + undo + " to go back",
          e);
    }
    print(counts, undo);
    return counts.failed() > 0 ? ExitCodes.FAILED : progress.exitCode();
  }

  private void list(RestorePlan plan, List<FileName> names) throws IOException {
    DiffWriter out =
        DiffWriter.toStandardOutput(
            options.isJson() ? DiffWriter.Format.JSON : DiffWriter.Format.TEXT);
    try {
      plan.check(names, out::write);
    } finally {
      out.finish();
    }
  }

  private void print(TreeRestore.Counts counts, FileName undo) {
    options.print(
        () ->
            new TreeMap<>(
                Map.of(
                    "restored",
                    counts.restored(),
                    "removed",
                    counts.removed(),
                    "failed",
                    counts.failed(),
                    "undoSnapshot",
                    undo.toString())),
        () ->
            "%s entries restored, %s removed%s. The previous state is the snapshot %s.%n"
                .formatted(
                    Units.count(counts.restored()),
                    Units.count(counts.removed()),
                    counts.failed() > 0 ? ", " + counts.failed() + " failed" : "",
                    undo));
  }

  private static FileName undoName(List<SnapshotInfo> existing) {
    Set<FileName> taken = existing.stream().map(SnapshotInfo::name).collect(Collectors.toSet());
    return Stream.iterate(Instant.now(), time -> time.plusSeconds(1))
        .map(time -> FileName.of("before-restore-" + SnapshotInfo.NAME_TIME.format(time)))
        .filter(name -> !taken.contains(name))
        .findFirst()
        .orElseThrow();
  }
}
