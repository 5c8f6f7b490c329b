package io.distfs.client.replay;

import io.distfs.client.journal.Backlog;
import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.DirtyFile;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.InodeVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The versions that inodes have on the servers unless another client has changed them. Each change
 * adds one, so that is the last predicted version less the changes that are not applied. The order
 * does not matter, which differs from that of the predictions at a barrier. An error can only make
 * a version too low, and so causes a conflict instead of hiding one. Not thread-safe.
 */
final class ExpectedVersions {
  private final Map<InodeId, Long> versions = new HashMap<>();

  ExpectedVersions(Backlog backlog) {
    List<Attributes> predicted =
        backlog.all(Change.class).stream().flatMap(change -> change.after().stream()).toList();
    backlog.all(DirtyFile.class).forEach(file -> versions.put(file.inode(), file.version()));
    predicted.forEach(after -> versions.merge(after.inode(), after.version(), Math::max));
    predicted.forEach(after -> versions.merge(after.inode(), -1L, Long::sum));
  }

  /** What must be unchanged for the next step, which is counted from now on. */
  List<InodeVersion> advance(Step step) {
    Set<InodeId> unchecked = new HashSet<>();
    if (step instanceof Step.Queued(Change change)) {
      // Of a parent directory only the names matter, and the servers check those.
      Footprint footprint = Footprint.of(change.mutation());
      footprint.entries().forEach(entry -> unchecked.add(entry.directory()));
      unchecked.addAll(footprint.created());
    }
    List<InodeVersion> unchanged =
        touchedBy(step).stream()
            .filter(inode -> !unchecked.contains(inode))
            .map(inode -> new InodeVersion(inode, Math.max(0, versions.getOrDefault(inode, 0L))))
            .toList();
    count(step, 1);
    return unchanged;
  }

  /** Undoes {@link #advance} for a step that was not applied. */
  void retreat(Step step) {
    count(step, -1);
  }

  private void count(Step step, long changes) {
    touchedBy(step).forEach(inode -> versions.merge(inode, changes, Long::sum));
  }

  private static List<InodeId> touchedBy(Step step) {
    return step instanceof Step.Queued(Change change)
        ? change.after().stream().map(Attributes::inode).toList()
        : List.of(step.inode());
  }
}
