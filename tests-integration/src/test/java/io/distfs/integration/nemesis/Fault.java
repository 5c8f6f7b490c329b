package io.distfs.integration.nemesis;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Something that goes wrong with servers from one moment to another: a line of a scenario.
 * Immutable.
 *
 * @param servers their numbers, from 1 on; none where the role picks the server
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
    /** On the one server that has ext4, which can be made so while it is in use. */
    READ_ONLY("its disk turns read-only"),
    LEADER_METADATA("a metadata file of whichever server leads is damaged"),
    FOLLOWER_METADATA("a metadata file of a follower is damaged"),
    CLONE("a clone of its folder is started on another host"),

    /** The last one of a round, and once: until its blocks have been copied, others must not go. */
    NEW_DISK("its disk is lost, and it begins anew on an empty one"),

    /** The last one too: the server must not vote until it has rebuilt its metadata. */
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
    return "%5.1f s to %4.1f s  %s%s"
        .formatted(
            beginMillis / MILLIS_PER_SECOND,
            endMillis / MILLIS_PER_SECOND,
            servers.isEmpty()
                ? ""
                : servers.stream()
                    .map(String::valueOf)
                    .collect(Collectors.joining(", ", "server ", ": ")),
            kind.words);
  }
}
