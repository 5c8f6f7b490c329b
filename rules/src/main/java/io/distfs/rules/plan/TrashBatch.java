package io.distfs.rules.plan;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.TrashChange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A planned command for the trash as a list of items, of which any part can be sent. Immutable. */
public record TrashBatch(TrashChange whole) {
  /**
   * One item.
   *
   * @param inode what it moves or purges; for a hard link, the directory that held it
   */
  public record Item(int index, InodeId inode) {}

  /** In the order of the command. */
  public List<Item> items() {
    List<InodeId> inodes =
        switch (whole) {
          case TrashChange.Arrive arrive ->
              arrive.steps().stream().map(TrashBatch::subject).toList();
          case TrashChange.Move move -> move.removed();
          case TrashChange.Purge purge ->
              purge.items().stream().map(TrashChange.Item::inode).toList();
          default -> throw new IllegalStateException("no batch: " + whole);
        };
    return IntStream.range(0, inodes.size())
        .mapToObj(index -> new Item(index, inodes.get(index)))
        .toList();
  }

  private static InodeId subject(TrashChange.Step step) {
    return step.kind() == TrashChange.Step.Kind.GATHER ? new InodeId(step.number()) : step.inode();
  }

  /**
   * The command for some of the items, which recalls no lease for the sake of the others; null if
   * none of them can be done now. A {@link TrashChange.Move} keeps all its directories.
   */
  public @Nullable TrashChange part(MetaReader reader, List<Item> items) {
    return switch (whole) {
      case TrashChange.Arrive arrive -> {
        ArrivalPlan plan = new ArrivalPlan(reader, _ -> false);
        for (TrashChange.Step step : select(arrive.steps(), items)) {
          if (!plan.isFull()) {
            plan.offer(step);
          }
        }
        yield plan.command();
      }
      case TrashChange.Move move ->
          new TrashChange.Move(select(move.removed(), items), move.directories());
      case TrashChange.Purge purge ->
          purge(new Records(reader), select(purge.items(), items), purge.directories());
      default -> throw new IllegalStateException("no batch: " + whole);
    };
  }

  private static <T> List<T> select(List<T> all, List<Item> items) {
    return items.stream().map(item -> all.get(item.index())).toList();
  }

  private static TrashChange purge(
      Records records, List<TrashChange.Item> items, List<InodeId> directories) {
    Set<InodeId> unneeded = new HashSet<>(directories);
    for (TrashChange.Item item : items) {
      Inode above = records.inode(item.directory());
      while (above != null && unneeded.remove(above.id)) {
        above = records.inode(new InodeId(above.parent));
      }
    }
    return new TrashChange.Purge(
        items, directories.stream().filter(id -> !unneeded.contains(id)).toList());
  }
}
