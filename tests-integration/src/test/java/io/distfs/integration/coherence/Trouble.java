package io.distfs.integration.coherence;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Interruption;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import java.time.Duration;
import java.util.List;

/** What happens to the leader, or to one mount, while a crowd works. */
enum Trouble {
  NONE(0, 0),
  LEADER_KILLED(4, 10),
  MOUNT_KILLED(0, 20),
  PAUSED_SHORTLY(5, 5),
  /** Its leases lapse meanwhile. */
  PAUSED(15, 15),
  /** Its session ends meanwhile, if another mount needs one of its write leases. */
  PAUSED_FOR_LONG(40, 20),
  CUT_OFF(12, 15),
  CUT_OFF_FOR_LONG(25, 20),
  /** Beyond the session timeout while the others rest: nothing may fail or be lost. */
  PAUSED_WITHOUT_CONFLICT(23, 0),
  CUT_OFF_WITHOUT_CONFLICT(23, 0),
  UNMOUNTED(0, 0),
  /** It sends 2 Mbit/s, for longer than the session timeout: nothing may fail or be lost. */
  THROTTLED(30, 4),
  LEADER_AND_MOUNT_KILLED(4, 23),
  /** An administrator ends its session while it goes on working. */
  EVICTED(0, 20);

  private final int seconds;
  private final int waitSeconds;

  Trouble(int seconds, int waitSeconds) {
    this.seconds = seconds;
    this.waitSeconds = waitSeconds;
  }

  /** A round's, so that each has its turn with both kinds of {@link Crowd}. */
  static Trouble of(long round) {
    return values()[(int) (round / 2 % values().length)];
  }

  /** How long other mounts may have to wait because of it. */
  Duration waitMax() {
    return Duration.ofSeconds(waitSeconds);
  }

  boolean killsMount() {
    return this == MOUNT_KILLED || this == LEADER_AND_MOUNT_KILLED;
  }

  /** Whether calls on the mount that it happens to may fail, and its last changes be lost. */
  boolean endsSession() {
    return killsMount() || this == PAUSED_FOR_LONG || this == CUT_OFF_FOR_LONG || this == EVICTED;
  }

  /** Whether others go on while nobody can take pages from the kernel of that mount. */
  boolean leavesPages() {
    return killsMount() || this == PAUSED || this == PAUSED_FOR_LONG;
  }

  /** Begins, and ends what begins again by itself. Needs a network that nobody else uses. */
  void happen(ServerProcess leader, TestMount mount, Roster roster) throws InterruptedException {
    if (killsMount()) {
      Shell.bash("kill -KILL " + mount.pid());
    }
    switch (this) {
      case NONE, MOUNT_KILLED -> {}
      case LEADER_KILLED, LEADER_AND_MOUNT_KILLED -> {
        leader.kill();
        Thread.sleep(Duration.ofSeconds(seconds));
        leader.start();
      }
      case PAUSED_SHORTLY, PAUSED, PAUSED_FOR_LONG -> last(Interruption.PAUSE, mount);
      case CUT_OFF, CUT_OFF_FOR_LONG -> last(Interruption.PARTITION, mount);
      case PAUSED_WITHOUT_CONFLICT ->
          roster.whileOthersRest(() -> outlast(Interruption.PAUSE, mount));
      case CUT_OFF_WITHOUT_CONFLICT ->
          roster.whileOthersRest(() -> outlast(Interruption.PARTITION, mount));
      case EVICTED -> evict(leader, mount);
      case THROTTLED -> Shell.bash(throttle());
      case UNMOUNTED -> {
        roster.vacateLastMount();
        mount.unmount();
      }
    }
  }

  private static void evict(ServerProcess leader, TestMount mount) {
    Shell.bash(
        """
        session=$('%1$s' mounts --servers %2$s | awk '$3 == "%3$s" { last = $1 } END { print last }')
        '%1$s' mounts evict "$session" --yes --servers %2$s
        """
            .formatted(Checkout.bin("distfs"), leader.address(), mount.point()));
  }

  /** A script that puts the mount's packets into a slow traffic class for a while. */
  private String throttle() {
    return """
      tc qdisc add dev lo root handle 1: htb
      tc class add dev lo parent 1: classid 1:1 htb rate 2mbit
      nft 'add table inet slow
      add chain inet slow out { type filter hook output priority 0; }
      add rule inet slow out meta skgid %d meta priority set 1:1'
      sleep %d
      tc -s class show dev lo | grep 'Sent [1-9]'
      nft delete table inet slow
      tc qdisc del dev lo root
      """
        .formatted(Interruption.GROUP, seconds);
  }

  private void last(Interruption how, TestMount mount) {
    Shell.bash("%s; sleep %d; %s".formatted(how.begin(mount), seconds, how.end(mount)));
  }

  /** Returns when the mount has resumed its session: a lock is never granted from its cache. */
  private void outlast(Interruption how, TestMount mount) {
    last(how, mount);
    Shell.ok(List.of("flock", mount.path("resumed").toString(), "true"));
  }
}
