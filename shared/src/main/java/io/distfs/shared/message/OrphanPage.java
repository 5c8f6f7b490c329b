package io.distfs.shared.message;

import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The orphans that follow a session's position, in the reply to its keep-alive. It may include
 * inodes that have been freed or linked since. Immutable.
 *
 * @param after the position that the session sent
 * @param upTo the page is complete up to this orphan; {@link Query.OrphansAfter} gives the rest
 * @param reported the session's last report in the replicated state. If the client has sent none
 *     that far, {@link Mutation.MarkStale} has, and may hold orphans on its behalf
 */
public record OrphanPage(long after, long upTo, long reported, List<Run> runs) {
  /** 40 KiB on the wire. */
  public static final int RUNS_MAX = 4096;

  /** In all runs together. */
  public static final int INODES_MAX = 65_535;

  /** Consecutive inode IDs. */
  public record Run(InodeId first, int count) {}

  public OrphanPage {
    runs = List.copyOf(runs);
  }

  /** These inodes as runs, in the same order. */
  public static List<Run> runsOf(List<InodeId> inodes) {
    List<Run> runs = new ArrayList<>();
    for (InodeId inode : inodes) {
      Run last = runs.isEmpty() ? null : runs.getLast();
      if (last != null && last.first.value() + last.count == inode.value()) {
        runs.set(runs.size() - 1, new Run(last.first, last.count + 1));
      } else {
        runs.add(new Run(inode, 1));
      }
    }
    return runs;
  }

  /** Those of all runs. */
  public List<InodeId> inodes() {
    return runs.stream()
        .flatMap(
            run -> IntStream.range(0, run.count).mapToObj(i -> new InodeId(run.first.value() + i)))
        .toList();
  }
}
