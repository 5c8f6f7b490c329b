package io.distfs.server.membership;

import io.distfs.rules.row.LogEnds;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader notes in the state up to where each server had the log one period ago. By then that is
 * on its disk, so that only an older copy of its folder ends before it. For one thread.
 */
public final class LogNotes implements Task {
  /** How long a copy of a folder may be taken for the folder, at most twice. */
  public static final Duration PERIOD = Duration.ofMinutes(10);

  private static final Logger LOG = LoggerFactory.getLogger(LogNotes.class);

  /** The note itself is an entry: where nothing else happens, it is not made again. */
  private static final long ENTRIES_OF_A_NOTE = 1;

  private final Parts parts;
  private List<MemberChange.LogEnd> heard = List.of();
  private long heardNanos;

  /**
   * What this works with.
   *
   * @param period between two notes
   * @param nanoClock of {@link System#nanoTime}'s kind
   */
  public record Parts(
      MetadataState state,
      SystemCommands commands,
      ReportBoard board,
      Duration period,
      LongSupplier nanoClock) {}

  /** Over what the servers report. */
  public LogNotes(Parts parts) {
    this.parts = parts;
    this.heardNanos = parts.nanoClock().getAsLong();
  }

  /** A look at the time, about once a second on the leader. */
  @Override
  public Step step() {
    long now = parts.nanoClock().getAsLong();
    if (!heard.isEmpty() && now - heardNanos < parts.period().toNanos()) {
      return Step.IDLE;
    }
    List<MemberChange.LogEnd> due = due(heard, parts.state().logEnds());
    heard =
        parts.board().members().stream()
            .map(ClusterState.Member::report)
            .map(report -> new MemberChange.LogEnd(report.server(), report.appliedIndex()))
            .toList();
    heardNanos = now;
    if (!due.isEmpty()) {
      var _ =
          parts
              .commands()
              .propose(new Mutation.Members(new MemberChange.NoteLogs(due)))
              .whenComplete(
                  (_, error) -> {
                    if (error != null) { // the next one says more
                      LOG.debug("the ends of the logs are not noted: {}", error.toString());
                    }
                  });
    }
    return Step.IDLE;
  }

  @Override
  public void reset() {
    heard = List.of();
  }

  private static List<MemberChange.LogEnd> due(List<MemberChange.LogEnd> heard, LogEnds noted) {
    return heard.stream()
        .filter(end -> end.index() > noted.of(end.server()) + ENTRIES_OF_A_NOTE)
        .toList();
  }
}
