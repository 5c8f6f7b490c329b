package io.distfs.client.journal;

import io.distfs.client.journal.ReplayRecord.Applied;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The kernel's requests that have taken effect and have no response yet. The kernel resends them to
 * a successor, which must not execute them again. Thread-safe.
 */
public final class AppliedRequests {
  private final StateJournal journal;

  /** Empty while the request's command has no outcome. */
  private final Map<Long, Optional<Applied>> unanswered = new ConcurrentHashMap<>();

  AppliedRequests(StateJournal journal) {
    this.journal = journal;
  }

  /** What to record if a request makes this mutation; null if repeating that does no harm. */
  static @Nullable Applied of(long request, Mutation mutation) {
    if (request == 0) {
      return null;
    }
    return switch (mutation) {
      case Mutation.MakeNode make -> new Applied(request, make.inode());
      case Mutation.Link _,
          Mutation.Unlink _,
          Mutation.RemoveDirectory _,
          Mutation.Rename _,
          Mutation.RenameWithWhiteout _,
          Mutation.SetXattr _,
          Mutation.RemoveXattr _,
          Mutation.TakeSnapshot _,
          Mutation.DeleteSnapshot _ ->
          new Applied(request, null);
      default -> null;
    };
  }

  /** Null unless the request has taken effect. */
  public @Nullable Applied find(long request) {
    return unanswered.getOrDefault(request, Optional.empty()).orElse(null);
  }

  /** The kernel has the response to a request. Cheap if nothing is recorded. */
  public void answered(long request) {
    var _ =
        unanswered.computeIfPresent(
            request,
            (_, _) -> {
              journal.remove(Applied.key(request));
              return null;
            });
  }

  /** A command is sent for a request. */
  void expect(long request) {
    unanswered.putIfAbsent(request, Optional.empty());
  }

  /** Records what became of that command, unless its request has timed out before. */
  void confirm(Applied applied) {
    var _ =
        unanswered.computeIfPresent(
            applied.request(),
            (_, _) -> {
              journal.put(applied);
              return Optional.of(applied);
            });
  }

  void add(Applied applied) {
    expect(applied.request());
    confirm(applied);
  }

  void inherit(Applied applied) {
    unanswered.put(applied.request(), Optional.of(applied));
  }

  /** Appended bytes are given up. The kernel runs one append to a file at a time. */
  void retract(InodeId file) {
    unanswered.values().stream()
        .flatMap(Optional::stream)
        .filter(applied -> file.equals(applied.inode()))
        .forEach(applied -> answered(applied.request()));
  }
}
