package io.distfs.integration.nemesis;

import io.distfs.integration.history.Call;
import io.distfs.integration.history.History;
import io.distfs.integration.history.Operation;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** What clients asked and were answered, and what of it is wrong by itself. Thread-safe. */
final class Transcript {
  /** An operation's deadline, and what a busy machine may add. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(45);

  /** What tells of the files, and so belongs to the order. */
  private static final Set<Errno> ANSWERS = Set.of(Errno.ENOENT, Errno.EEXIST);

  private final long beganNanos = System.nanoTime();
  private final Set<Errno> excused;
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();

  /**
   * @param excused errors that clients may be told: nobody knows then whether a call was carried
   *     out
   */
  Transcript(Set<Errno> excused) {
    this.excused = Set.copyOf(excused);
  }

  /**
   * Makes a call and records it.
   *
   * @throws FsException if nobody knows whether it was carried out
   */
  void call(int client, Operation operation, Supplier<String> call) {
    long begun = now();
    try {
      String answer = call.get();
      calls.add(new Call(client, operation, answer, begun, now()));
    } catch (FsException e) {
      if (ANSWERS.contains(e.errno())) {
        calls.add(new Call(client, operation, e.errno().name(), begun, now()));
        return;
      }
      // A read that failed says nothing, and a change of names that timed out is never applied.
      boolean changesOnlyNames =
          operation instanceof Operation.Move || operation instanceof Operation.Remove;
      if (!(operation instanceof Operation.Read)
          && !(changesOnlyNames && e.errno() == Errno.ETIMEDOUT)) {
        calls.add(new Call(client, operation, null, begun, now()));
      }
      failed(client, operation, e);
      throw e;
    } finally {
      long took = now() - begun;
      if (took > ANSWER_MAX.toNanos()) {
        wrong.add(
            "client %d waited %d s for %s".formatted(client, took / 1_000_000_000, operation));
      }
    }
  }

  /** Records a read from one server, unless that server declines it. */
  void probe(int client, Operation.Read read, Supplier<Optional<String>> call) {
    long begun = now();
    call.get().ifPresent(answer -> calls.add(new Call(client, read, answer, begun, now())));
  }

  /** An error that is no answer. */
  void failed(int client, Object what, FsException error) {
    if (!excused.contains(error.errno())) {
      wrong.add(
          "at %.3f s client %d was told %s at %s"
              .formatted(now() / 1e9, client, error.getMessage(), what));
    }
  }

  private long now() {
    return System.nanoTime() - beganNanos;
  }

  History history() {
    return new History(List.copyOf(calls));
  }

  List<String> wrong() {
    return List.copyOf(wrong);
  }
}
