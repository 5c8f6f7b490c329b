package io.distfs.server.lease;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import io.distfs.shared.route.Call;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends recalls as responses to the long polls (AWAIT_RECALL) that mounts keep open. Thread-safe;
 * never blocks.
 */
final class RecallSender {
  /** Of one session, which needs two. */
  private static final int POLLS_MAX = 4;

  private static final long POLL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(AwaitRecall.MILLIS_MAX);

  private final Leases leases;

  /** A lane for each session. {@link #POLLS_MAX} and {@link #expire} bound them. */
  private final WaitQueue<Poll> polls = new WaitQueue<>(Integer.MAX_VALUE);

  private record Poll(Call<AwaitRecall.Reply> call, long sinceNanos) {}

  RecallSender(Leases leases) {
    this.leases = leases;
  }

  void add(SessionId session, Call<AwaitRecall.Reply> call, long nowNanos) {
    if (polls.add(session.value(), new Poll(call, nowNanos)) > POLLS_MAX) {
      send(session, List::of);
    }
  }

  /** Sends the table's unsent recalls. */
  void sendDue(long nowNanos) {
    for (SessionId id : leases.getOr(List.<SessionId>of(), term -> term.table.outbox.due())) {
      send(id, () -> leases.getOr(List.of(), term -> term.table.outbox.send(id, nowNanos)));
    }
  }

  /** Responds to a session's oldest poll. The recalls are taken only if there is one. */
  void send(SessionId session, Supplier<List<Recall>> recalls) {
    Poll poll = polls.poll(session.value());
    if (poll != null) {
      poll.call.reply(new AwaitRecall.Reply(recalls.get()));
    }
  }

  /** Responds without recalls to the polls that have reached their time limit. */
  void expire(long nowNanos) {
    polls
        .takeIf(poll -> nowNanos - poll.sinceNanos >= POLL_NANOS_MAX)
        .forEach(poll -> poll.call.reply(new AwaitRecall.Reply(List.of())));
  }

  /** A session has ended. */
  void end(SessionId session) {
    long lane = session.value();
    for (Poll poll = polls.poll(lane); poll != null; poll = polls.poll(lane)) {
      poll.call.fail(Errno.ESTALE, "session " + session + " has ended or expired");
    }
  }

  /** This server no longer leads. */
  void redirectAll() {
    polls.takeIf(_ -> true).forEach(poll -> poll.call.redirect(null));
  }
}
