package io.distfs.integration.nemesis;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Something that goes wrong with servers from one moment to another: a line of a scenario.
 * Immutable.
 *
 * @param servers their numbers, from 1 on
 * @param beginMillis since the round began
 * @param endMillis when the cause is over; the servers may need some time to be back
 */
record Fault(Kind kind, List<Integer> servers, int beginMillis, int endMillis) {
  private static final double MILLIS_PER_SECOND = 1e3;

  /** What can go wrong. */
  enum Kind {
    KILL("kill -9"),
    POWER_CUT("power cut"),
    PAUSE("SIGSTOP"),
    CUT_OFF("no wire to the other servers, though to clients"),
    DEAF("nothing reaches it"),
    MUTE("nothing of it reaches anybody"),
    FULL_DISK("full disk"),
    BIT_ROT("bits flip in its block files"),
    CLONE("a clone of its folder is started on another host"),

    /** The last one of a round, and once: until its blocks have been copied, others must not go. */
    NEW_DISK("its disk is lost, and it begins anew on an empty one"),

    /** Like {@link #NEW_DISK}, which it then gets: nobody lets such a folder vote. */
    OLD_FOLDER("in the end its folder is put back as it was at the beginning");

    private final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  Fault {
    servers = List.copyOf(servers);
  }

  @Override
  public String toString() {
    return "%5.1f s to %4.1f s  server %s: %s"
        .formatted(
            beginMillis / MILLIS_PER_SECOND,
            endMillis / MILLIS_PER_SECOND,
            servers.stream().map(String::valueOf).collect(Collectors.joining(", ")),
            kind.words);
  }
}
