package io.distfs.cli.command;

import io.distfs.cli.place.MountedTrash;
import io.distfs.cli.view.TrashView;
import io.distfs.cli.view.Units;
import io.distfs.shared.message.TrashEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.PriorityQueue;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code distfs trash list}. */
@Command(
    name = "list",
    mixinStandardHelpOptions = true,
    description = {
      "List what was removed at or below PATH and can be restored, oldest first.",
      "A directory stands for all that one command removed with it."
    })
final class TrashListCommand implements Callable<Integer> {
  /** Bounds the memory. */
  private static final int ITEMS_MAX = 100_000;

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      description = "A present or former path on a DistFS mount (default: the current directory).")
  private Path path = Path.of(".");

  @Mixin private ClusterOptions options = new ClusterOptions();

  private boolean isCut;

  @Override
  public Integer call() throws IOException, InterruptedException {
    MountedTrash trash = MountedTrash.of(path);
    long pending = TrashCommand.awaitArrivals(trash);
    PriorityQueue<MountedTrash.Item> newest = new PriorityQueue<>(MountedTrash.Item.ORDER);
    trash.forEach(
        item -> {
          if (item.entry().kind() != TrashEntry.Kind.PATH) {
            newest.add(item);
          }
          if (newest.size() > ITEMS_MAX) {
            newest.remove();
            isCut = true;
          }
        });
    TrashView view =
        new TrashView(
            newest.stream()
                .sorted(MountedTrash.Item.ORDER)
                .map(
                    item ->
                        new TrashView.Row(
                            trash.text(item.path()), item.entry(), item.removal().seconds()))
                .toList(),
            pending);
    options.print(view::json, () -> view.table(ZoneId.systemDefault()));
    if (pending > 0) {
      options.tell("distfs: removed files that are still open or on their way are not listed");
    }
    if (isCut) {
      options.tell(
          "distfs: only the newest " + Units.count(ITEMS_MAX) + " are listed; name a deeper PATH");
    }
    return isCut ? ExitCodes.PROBLEMS : ExitCodes.OK;
  }
}
