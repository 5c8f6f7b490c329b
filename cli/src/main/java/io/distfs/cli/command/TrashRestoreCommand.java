package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.place.MountedTrash;
import io.distfs.cli.view.Units;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.TrashEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code distfs trash restore}. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = "Move the newest removed version of PATH back. Nothing is overwritten.")
final class TrashRestoreCommand implements Callable<Integer> {
  /** Longer than the kernel caches that a name does not exist. */
  private static final Duration VISIBLE_MAX = Duration.ofSeconds(3);

  private static final Duration POLL_PAUSE = Duration.ofMillis(20);

  /**
   * A directory that only collects single removals is no version of its path, but better than none.
   */
  private static final Comparator<MountedTrash.Item> PREFERENCE =
      Comparator.comparing((MountedTrash.Item item) -> item.entry().kind() != TrashEntry.Kind.PATH)
          .thenComparing(MountedTrash.Item.ORDER);

  @Parameters(paramLabel = "PATH", description = "The former path of a file or directory.")
  private Path path = Path.of(".");

  @Option(
      names = "--to",
      paramLabel = "DIR",
      description = "Restore into this directory of the same mount instead.")
  private @Nullable Path directory;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "The version to restore, as 'distfs trash list' shows it.")
  private long id;

  @Option(
      names = "--partial",
      description = "Restore a directory even if some of its files are still open.")
  private boolean mayBePartial;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    MountedTrash trash = MountedTrash.of(path);
    if (trash.wanted().isEmpty() && id == 0) {
      throw failure("it is the mount point; name what was removed");
    }
    if (id == 0) {
      requireFree(trash.text(target(trash, trash.wanted()))); // before any waiting
    }
    long pending = TrashCommand.awaitArrivals(trash);
    MountedTrash.Item item = choose(trash, pending);
    List<FileName> target = target(trash, item.path());
    Path restored = requireFree(trash.text(target));
    try {
      trash.restore(item, target);
    } catch (FsException e) {
      throw failure(reason(e));
    }
    if (pending > 0 && id == 0) {
      options.tell(
          "This is the version removed at %s. If a program has a newer one open, that arrives later."
              .formatted(Units.time(item.removal().seconds(), ZoneId.systemDefault())));
    }
    long since = System.nanoTime();
    while (!Files.exists(restored, LinkOption.NOFOLLOW_LINKS)
        && System.nanoTime() - since < VISIBLE_MAX.toNanos()) {
      Thread.sleep(POLL_PAUSE);
    }
    options.print(
        () ->
            new TreeMap<>(
                Map.of(
                    "path",
                    restored.toString(),
                    "id",
                    item.id(),
                    "removed",
                    item.removal().seconds())),
        () -> Printable.of(restored.toString()) + "\n");
    return ExitCodes.OK;
  }

  private Path requireFree(String target) throws IOException {
    if (Files.exists(Path.of(target), LinkOption.NOFOLLOW_LINKS)) {
      throw failure(target + " exists; move it away, or use --to DIR");
    }
    return Path.of(target);
  }

  private List<FileName> target(MountedTrash trash, List<FileName> former) throws IOException {
    if (directory == null) {
      return former;
    }
    MountedTrash place = MountedTrash.of(MountedDirectory.of(directory).path());
    if (!place.point().equals(trash.point())) {
      throw failure(directory + " is on another mount");
    }
    return Stream.concat(place.wanted().stream(), Stream.of(former.getLast())).toList();
  }

  private MountedTrash.Item choose(MountedTrash trash, long pending) throws IOException {
    List<MountedTrash.Item> versions = new ArrayList<>();
    trash.forEach(
        item -> {
          if (id == 0 ? item.path().equals(trash.wanted()) : item.id() == id) {
            versions.add(item);
          }
        });
    MountedTrash.Item item =
        versions.stream()
            .max(PREFERENCE)
            .orElseThrow(
                () ->
                    failure(
                        "it is not in the trash, or you may not read it; see 'distfs trash list'"
                            + (pending > 0 ? ". A file arrives once no program has it open" : "")));
    if (item.entry().kind() == TrashEntry.Kind.PARTIAL_TREE && !mayBePartial) {
      throw failure(
          "some of its files are still open, or on their way. Stop the programs that use them, or"
              + " use --partial");
    }
    return item;
  }

  private static String reason(FsException e) {
    return switch (e.errno()) {
      case ENOENT, ENOTDIR -> "its directory is gone; restore that, or use --to DIR";
      case EEXIST -> "the name exists; move that away, or use --to DIR";
      case EACCES ->
          "permission denied: you must own it or have been able to remove it, and be able to write to the target directory";
      case EPERM -> "the target is in the trash, or a file or directory is immutable";
      case EDQUOT -> "it does not fit the quota of the target directory; see 'distfs quota list'";
      case EXDEV ->
          "it has too many entries or hard links for another quota; move it out of /.trash with mv, which copies it";
      case ESTALE -> "it was restored or purged meanwhile";
      default -> e.detail();
    };
  }

  private IOException failure(String reason) {
    return new IOException(Printable.of("cannot restore " + path + ": " + reason));
  }
}
