package io.distfs.integration.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Looks for an order of calls that explains all answers, in which no call comes before one that had
 * ended when it began (linearizability), after Wing and Gong, <i>Testing and Verifying Concurrent
 * Objects</i>, 1993; with Lowe's memory of what was tried. Used once, by one thread.
 *
 * <pre>
 *   moments:  a begins, b begins, b ends, c begins, a ends, ...
 *             Any call that has begun before the first end may be next. It is taken out, and the
 *             search goes on from the front. Where the first end is reached, its call had to come
 *             earlier: the last one taken is put back, and the next one tried.
 * </pre>
 */
final class OrderSearch {
  /** Some hundred megabytes; usual histories take some thousand. */
  private static final int TRIED_MAX = 2_000_000;

  private static final int TRIED_BRIEFLY = 100_000;

  private final Moment front = new Moment(-1, null);
  private final Set<Tried> tried = new HashSet<>();
  private final Deque<Taken> order = new ArrayDeque<>();
  private final BitSet taken = new BitSet();
  private int endsLeft;

  /** How many more calls without an answer the order may take. */
  private int unansweredLeft;

  /** The call at whose end the longest order got stuck. */
  private @Nullable Call obstacle;

  private int longest = -1;

  /** Begin or end of a call, in a list from which calls are taken out and put back. */
  private static final class Moment {
    private final int number;
    private final @Nullable Call call;

    /** Of a begin; null where the call has no end. */
    private @Nullable Moment end;

    private boolean isEnd;
    private @Nullable Moment before;
    private @Nullable Moment after;

    private Moment(int number, @Nullable Call call) {
      this.number = number;
      this.call = call;
    }

    private void takeOut() {
      if (before != null) {
        before.after = after;
      }
      if (after != null) {
        after.before = before;
      }
    }

    private void putBack() {
      if (before != null) {
        before.after = this;
      }
      if (after != null) {
        after.before = this;
      }
    }
  }

  /**
   * @param unanswered the last call if it has no answer, which keeps some from being next; else -1
   */
  private record Tried(BitSet calls, int unanswered, Map<String, String> files) {}

  private record Taken(Moment begin, Map<String, String> filesBefore) {}

  private record At(long nanos, Moment moment) {}

  private OrderSearch(List<Call> calls, int unansweredMax) {
    unansweredLeft = unansweredMax;
    List<At> moments = new ArrayList<>();
    for (int number = 0; number < calls.size(); number++) {
      Call call = calls.get(number);
      Moment begin = new Moment(number, call);
      moments.add(new At(call.begunNanos(), begin));
      if (call.answer() != null) {
        Moment end = new Moment(number, call);
        end.isEnd = true;
        begin.end = end;
        moments.add(new At(call.endedNanos(), end));
        endsLeft++;
      }
    }
    // Where the clock tells no difference the two may have been under way together.
    moments.sort(Comparator.comparingLong(At::nanos).thenComparing(at -> at.moment().isEnd));
    Moment last = front;
    for (At at : moments) {
      at.moment().before = last;
      last.after = at.moment();
      last = at.moment();
    }
  }

  /**
   * The call that no order explains, or null if there is an order.
   *
   * @param files before the first call
   * @throws IllegalStateException if the calls are too many, or too many of them at a time, to tell
   */
  static @Nullable Call unexplained(List<Call> calls, Map<String, String> files) {
    // An outage leaves many calls without an answer, of which few have happened.
    if (IntStream.of(Integer.MAX_VALUE, 0, 1, 2, 4)
        .anyMatch(unanswered -> new OrderSearch(calls, unanswered).finds(files, TRIED_BRIEFLY))) {
      return null;
    }
    OrderSearch search = new OrderSearch(calls, Integer.MAX_VALUE);
    if (search.finds(files, TRIED_MAX)) {
      return null;
    }
    if (search.tried.size() >= TRIED_MAX) {
      throw new IllegalStateException(
          "undecided after " + TRIED_MAX + " orders were begun, at " + search.obstacle);
    }
    return search.obstacle;
  }

  private boolean finds(Map<String, String> filesAtFirst, int triedMax) {
    Map<String, String> files = filesAtFirst;
    Moment at = front.after;
    while (endsLeft > 0 && tried.size() < triedMax) {
      if (at == null || at.call == null) {
        throw new IllegalStateException("an end was lost");
      }
      if (at.isEnd) {
        noteObstacle(at.call);
        Taken last = takeBack();
        if (last == null) {
          return false;
        }
        files = last.filesBefore();
        at = last.begin().after;
        continue;
      }
      Operation.Effect effect = at.call.operation().on(files);
      boolean explained =
          at.call.answer() == null ? unansweredLeft > 0 : at.call.answer().equals(effect.answer());
      if (explained && !isBetterBeforeLast(at, effect) && isNew(at, effect.files())) {
        order.push(new Taken(at, files));
        take(at);
        files = effect.files();
        at = front.after;
      } else {
        at = at.after;
      }
    }
    return endsLeft == 0;
  }

  /**
   * Takes calls back up to one that had alternatives; null if none had. A read that was explained
   * is no better later, and trying that would double the orders for each.
   */
  private @Nullable Taken takeBack() {
    for (Taken last = order.poll(); last != null; last = order.poll()) {
      putBack(last.begin());
      Call call = Objects.requireNonNull(last.begin().call);
      if (call.answer() == null || !(call.operation() instanceof Operation.Read)) {
        return last;
      }
    }
    return null;
  }

  private void noteObstacle(Call call) {
    if (order.size() > longest) {
      longest = order.size();
      obstacle = call;
    }
  }

  /**
   * A call without an answer can wait until somebody sees what it did: each such call would double
   * the orders to try else. So this one is not next if it can do without the last one, and leaves
   * the same files with that one behind it or nowhere.
   */
  private boolean isBetterBeforeLast(Moment next, Operation.Effect effect) {
    Taken last = order.peek();
    if (last == null || last.begin().end != null || next.call == null) {
      return false;
    }
    Operation.Effect without = next.call.operation().on(last.filesBefore());
    if (next.end != null && !without.answer().equals(effect.answer())) {
      return false;
    }
    if (without.files().equals(effect.files())) {
      return true;
    }
    // Of two without an answer the first one goes first.
    boolean mayGoFirst = next.end != null || next.number < last.begin().number;
    Call waiting = last.begin().call;
    return mayGoFirst
        && waiting != null
        && waiting.operation().on(without.files()).files().equals(effect.files());
  }

  /** Another order of the same calls that led to the same files has the same future. */
  private boolean isNew(Moment next, Map<String, String> files) {
    BitSet calls = (BitSet) taken.clone();
    calls.set(next.number);
    return tried.add(new Tried(calls, next.end == null ? next.number : -1, files));
  }

  private void take(Moment begin) {
    taken.set(begin.number);
    begin.takeOut();
    if (begin.end != null) {
      begin.end.takeOut();
      endsLeft--;
    } else {
      unansweredLeft--;
    }
  }

  private void putBack(Moment begin) {
    if (begin.end != null) {
      begin.end.putBack();
      endsLeft++;
    } else {
      unansweredLeft++;
    }
    begin.putBack();
    taken.clear(begin.number);
  }
}
