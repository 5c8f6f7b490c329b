package io.distfs.client.call;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.setting.EffectiveSettings;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Internal: sends each query in the form that the leader understands, without knowing its version.
 * Thread-safe.
 */
public final class QueryNegotiation {
  /** An older leader may have been upgraded by then. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Function<Query, Answer> leader;
  private volatile boolean hasCompressed;
  private volatile long unlocatedUntilNanos = Scheduler.current().nanos();
  private volatile long oldUntilNanos = Scheduler.current().nanos();

  /** Over a way to the leader that throws refusals. */
  public QueryNegotiation(Function<Query, Answer> leader) {
    this.leader = leader;
  }

  /** The response. Refusals are thrown. */
  public Answer ask(Query query) {
    return switch (query) {
      case Query.GetFileMap map -> askMap(map);
      case Query.RoomFor room -> askRoom(room);
      case Query.GetSavings _ ->
          Objects.requireNonNullElse(askUnless(Errno.EBADMSG, query), Answer.Savings.NONE);
      case Query.GetSettings _ ->
          Objects.requireNonNullElse(
              askUnless(Errno.EBADMSG, query), new Answer.Settings(EffectiveSettings.DEFAULTS));
      default -> leader.apply(query);
    };
  }

  /** One compressed block proves that all servers know the new form, for good. */
  private Answer askMap(Query.GetFileMap query) {
    if (Scheduler.current().nanos() - unlocatedUntilNanos >= 0) {
      Answer located = askUnless(Errno.EBADMSG, query.includingLocations());
      if (located != null) {
        return located;
      }
      unlocatedUntilNanos = Scheduler.current().nanos() + RETRY_NANOS;
    }
    Answer answer = hasCompressed ? null : askUnless(Errno.EOPNOTSUPP, query);
    if (answer == null) {
      answer = leader.apply(query.includingCompressed());
      hasCompressed = true;
    }
    return answer;
  }

  private Answer askRoom(Query.RoomFor query) {
    if (Scheduler.current().nanos() - oldUntilNanos >= 0) {
      Answer answer =
          askUnless(Errno.EBADMSG, new Query.RoomFor(query.inode(), query.ranges(), true));
      if (answer != null) {
        return answer;
      }
      oldUntilNanos = Scheduler.current().nanos() + RETRY_NANOS;
    }
    return leader.apply(query);
  }

  private @Nullable Answer askUnless(Errno refusal, Query query) {
    try {
      return leader.apply(query);
    } catch (FsException e) {
      if (e.errno() != refusal) {
        throw e;
      }
      return null;
    }
  }
}
