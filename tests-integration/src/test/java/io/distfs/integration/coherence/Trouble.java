package io.distfs.integration.coherence;

import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import java.time.Duration;

/** What happens to the leader, or to one mount, while a crowd works. */
enum Trouble {
  NONE(0, 0),
  LEADER_KILLED(4, 10),
  MOUNT_KILLED(0, 20),
  PAUSED_SHORTLY(5, 5),
  /** Its leases lapse meanwhile. */
  PAUSED(15, 15),
  /** Its session ends meanwhile. */
  PAUSED_FOR_LONG(40, 20),
  CUT_OFF(12, 15),
  CUT_OFF_FOR_LONG(25, 20),
  LEADER_AND_MOUNT_KILLED(4, 23);

  /** Of the process of the mount that it happens to. */
  static final int GROUP = 4242;

  private static final String CUT =
      """
      nft 'add table inet cut
      add chain inet cut out { type filter hook output priority 0; }
      add rule inet cut out meta skgid %d drop'\
      """
          .formatted(GROUP);

  private final int seconds;
  private final int waitSeconds;

  Trouble(int seconds, int waitSeconds) {
    this.seconds = seconds;
    this.waitSeconds = waitSeconds;
  }

  /** A round's, so that each has its turn. */
  static Trouble of(long round) {
    return values()[(int) (round % values().length)];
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
    return killsMount() || this == PAUSED_FOR_LONG || this == CUT_OFF_FOR_LONG;
  }

  /** Whether others go on while nobody can take pages from the kernel of that mount. */
  boolean leavesPages() {
    return killsMount() || this == PAUSED || this == PAUSED_FOR_LONG;
  }

  /** Begins, and ends what begins again by itself. Needs a network that nobody else uses. */
  void happen(ServerProcess leader, TestMount mount) throws InterruptedException {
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
      case PAUSED_SHORTLY, PAUSED, PAUSED_FOR_LONG ->
          last("kill -STOP " + mount.pid(), "kill -CONT " + mount.pid());
      case CUT_OFF, CUT_OFF_FOR_LONG -> last(CUT, "nft delete table inet cut");
    }
  }

  /** By one process: a new one closes the crowd's files first, and would wait for the mount. */
  private void last(String begin, String end) {
    Shell.bash("%s; sleep %d; %s".formatted(begin, seconds, end));
  }
}
