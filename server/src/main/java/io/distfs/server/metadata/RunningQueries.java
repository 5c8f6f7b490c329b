package io.distfs.server.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Responder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a query join an equal one of its connection that is running. Thread-safe; never blocks.
 *
 * <p>A repetition looks like a new query, which must see all that was applied before it arrived. It
 * therefore gets the running query's response only if that was read at such a log index. Otherwise
 * it runs afterwards, and others that have joined by then can share that run.
 */
public final class RunningQueries {
  private final ReadGate gate;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** The queries that wait for each running one. */
  @GuardedBy("lock")
  private final Map<Key, List<Attempt>> running = new HashMap<>();

  private record Key(Object connection, Query query) {}

  public RunningQueries(ReadGate gate) {
    this.gate = gate;
  }

  /**
   * A read for the gate.
   *
   * @param reader computes the response, which must depend only on the query and the connection
   * @param then gets the response, and the log index at which it was read
   */
  public Read read(
      Query query,
      Responder responder,
      Function<MetaStore.Snapshot, Answer> reader,
      ObjLongConsumer<Answer> then) {
    return new Attempt(new Key(responder.connection(), query), responder, reader, then);
  }

  /** Confined to the thread that runs it, and to the lock while it waits. */
  private final class Attempt implements Read {
    private final Key key;
    private final Responder responder;
    private final Function<MetaStore.Snapshot, Answer> reader;
    private final ObjLongConsumer<Answer> then;

    /** That of its first snapshot. */
    private long neededIndex = Long.MAX_VALUE;

    Attempt(
        Key key,
        Responder responder,
        Function<MetaStore.Snapshot, Answer> reader,
        ObjLongConsumer<Answer> then) {
      this.key = key;
      this.responder = responder;
      this.reader = reader;
      this.then = then;
    }

    @Override
    public void run(MetaStore.Snapshot snapshot, Responder to) {
      long index = new StateFacts(snapshot).appliedIndex();
      neededIndex = Math.min(neededIndex, index);
      if (key.query instanceof Query.RoomFor) { // each response promises space of its own
        then.accept(reader.apply(snapshot), index);
      } else if (beginOrJoin(this)) {
        then.accept(readForAll(snapshot, index), index);
      } else {
        gate.reportProgress(responder);
      }
    }

    private Answer readForAll(MetaStore.Snapshot snapshot, long index) {
      Answer answer = null;
      FsException overdue = null;
      try {
        answer = reader.apply(snapshot);
        return answer;
      } catch (FsException e) {
        overdue = responder.isAbandoned() ? null : e; // each repetition would take as long again
        throw e;
      } finally {
        for (Attempt joined : end(key)) {
          if (overdue == null) {
            joined.resume(answer, index);
          } else {
            joined.responder.fail(overdue.errno(), overdue.detail());
          }
        }
      }
    }

    /** Its read barrier has passed already. The response is null if the other query was stopped. */
    private void resume(@Nullable Answer answer, long index) {
      boolean isShared = answer != null && index >= neededIndex;
      gate.bypass(
          isShared ? (_, _) -> then.accept(Objects.requireNonNull(answer), index) : this,
          responder);
    }
  }

  /** Returns whether the attempt has to read. */
  private boolean beginOrJoin(Attempt attempt) {
    lock.lock();
    try {
      List<Attempt> joined = running.putIfAbsent(attempt.key, new ArrayList<>());
      if (joined != null) {
        joined.add(attempt);
      }
      return joined == null;
    } finally {
      lock.unlock();
    }
  }

  private List<Attempt> end(Key key) {
    lock.lock();
    try {
      return Objects.requireNonNull(running.remove(key));
    } finally {
      lock.unlock();
    }
  }
}
