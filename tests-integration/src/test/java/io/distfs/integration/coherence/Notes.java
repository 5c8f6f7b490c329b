package io.distfs.integration.coherence;

import io.distfs.integration.syscall.FailedCall;
import io.distfs.integration.syscall.LinuxError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What one process did and saw. Confined to its thread; read when that has ended. */
final class Notes {
  private final String where;
  private final List<Event> changes = new ArrayList<>();
  private final List<Event> looks = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private boolean gone;

  /**
   * @param where it calls from
   */
  Notes(String where) {
    this.where = where;
  }

  List<Event> changes() {
    return changes;
  }

  List<Event> looks() {
    return looks;
  }

  /** Calls that answered what no filesystem should. */
  List<String> failures() {
    return failures;
  }

  /** Whether the mount that was called was killed. */
  boolean isGone() {
    return gone;
  }

  boolean isOf(String mount) {
    return where.equals(mount);
  }

  /** Changes that returned in this time may be lost with their mount: they replace nothing. */
  void mayHaveLost(long fromNanos, long toNanos) {
    changes.replaceAll(
        one ->
            one.endedNanos() >= fromNanos && one.begunNanos() <= toNanos
                ? new Event(one.thing(), one.value(), one.call(), one.begunNanos(), Event.NEVER)
                : one);
  }

  /** How long the slowest call took that has returned. */
  long slowestNanos() {
    return Stream.concat(changes.stream(), looks.stream())
        .filter(one -> one.endedNanos() != Event.NEVER)
        .mapToLong(one -> one.endedNanos() - one.begunNanos())
        .max()
        .orElse(0);
  }

  /**
   * Gives a thing a value.
   *
   * @param refusal the error that says something about the thing too
   * @param meaning the value it has then
   * @param body makes the call and tells the new value
   */
  void change(
      String call, String thing, LinuxError refusal, String meaning, Supplier<String> body) {
    long begun = System.nanoTime();
    try {
      String value = body.get();
      changes.add(event(call, thing, value, begun, System.nanoTime()));
    } catch (FailedCall e) {
      if (e.errno() != refusal.number()) {
        String value = meaning.equals(Event.PRESENT) ? Event.UNKNOWN : Event.ABSENT;
        changes.add(event(call, thing, value, begun, Event.NEVER));
      }
      refused(call, thing, refusal, meaning, begun, e);
    }
  }

  /** Gives a thing a value that is known before; whether it has it is not where the call fails. */
  void change(String call, String thing, String value, Runnable body) {
    long begun = System.nanoTime();
    try {
      body.run();
      changes.add(event(call, thing, value, begun, System.nanoTime()));
    } catch (FailedCall e) {
      changes.add(event(call, thing, value, begun, Event.NEVER));
      failed(call + " of " + thing, e);
    }
  }

  /** Looks at a thing that may not be there. */
  void look(String call, String thing, Supplier<String> body) {
    long begun = System.nanoTime();
    try {
      String value = body.get();
      saw(call, thing, value, begun, System.nanoTime());
    } catch (FailedCall e) {
      refused(call, thing, LinuxError.ENOENT, Event.ABSENT, begun, e);
    }
  }

  /** One of the things that a call has told. */
  void saw(String call, String thing, String value, long begun, long ended) {
    looks.add(event(call, thing, value, begun, ended));
  }

  private void refused(
      String call, String thing, LinuxError refusal, String meaning, long begun, FailedCall e) {
    if (e.errno() == refusal.number()) {
      saw(call, thing, meaning, begun, System.nanoTime());
    } else {
      failed(call + " of " + thing, e);
    }
  }

  /** Makes calls that always have to succeed. */
  void with(String what, Runnable calls) {
    try {
      calls.run();
    } catch (FailedCall e) {
      failed(what, e);
    }
  }

  /** A call has failed in a way that says nothing. */
  private void failed(String what, FailedCall e) {
    failures.add(what + " " + where + ": " + e.getMessage());
    gone |= e.errno() == LinuxError.ENOTCONN.number();
  }

  private Event event(String call, String thing, String value, long begun, long ended) {
    return new Event(thing, value, call + " " + where, begun, ended);
  }
}
