package io.distfs.client.clock;

import io.distfs.shared.fs.Timestamp;
import java.time.Duration;
import java.time.Instant;

/**
 * This machine's clock, set by the leader's: times of files fit together whoever stamps them.
 * Thread-safe, if one at a time tells it what was heard.
 *
 * <p>An answer was made between the sending of its question and now, which leaves a range for the
 * difference of the clocks. It moves only as far as it must to be in that range: so it stays 0
 * where both are right, and a slow answer changes nothing.
 */
public final class LeaderClock implements ClientClock {
  private final ClientClock machine;
  private volatile Duration ahead = Duration.ZERO;

  /** As the machine's until the leader is heard. */
  public LeaderClock(ClientClock machine) {
    this.machine = machine;
  }

  @Override
  public long nanos() {
    return machine.nanos();
  }

  @Override
  public long bootNanos() {
    return machine.bootNanos();
  }

  @Override
  public long runningNanos() {
    return machine.runningNanos();
  }

  @Override
  public Timestamp now() {
    Duration more = ahead;
    if (more.isZero()) {
      return machine.now();
    }
    Instant now = instant(machine.now()).plus(more);
    return new Timestamp(now.getEpochSecond(), now.getNano());
  }

  /** How far the leader's clock is ahead of the machine's; negative if it is behind. */
  public Duration ahead() {
    return ahead;
  }

  /** The leader has just told its time, in answer to what was sent then. */
  public void heard(Timestamp leaders, long sentNanos) {
    Duration least = Duration.between(instant(machine.now()), instant(leaders));
    Duration most = least.plusNanos(machine.nanos() - sentNanos);
    Duration before = ahead;
    if (before.compareTo(least) < 0) {
      ahead = least;
    } else if (before.compareTo(most) > 0) {
      ahead = most;
    }
  }

  private static Instant instant(Timestamp time) {
    return Instant.ofEpochSecond(time.seconds(), time.nanos());
  }
}
