package io.distfs.shared.message;

import java.util.UUID;

/**
 * What a server says of itself in its HELLO, to servers and commands on its machine.
 *
 * @param log what its folder remembers
 * @param folder identity of its data folder
 * @param level of the rules by which it applies the log
 * @param adminSocket where it takes what changes the cluster; empty if nowhere
 * @param isReplaced whether the server that connects has been replaced by another, for good
 * @param logEnd up to which entry it has the log
 * @param logEndThere up to which entry its state says that the server that connects had it
 * @param incarnation drawn at each start, which tells a server from its clone; 0 if not sent
 */
public record Introduction(
    Log log,
    UUID folder,
    int level,
    String adminSocket,
    boolean isReplaced,
    long logEnd,
    long logEndThere,
    long incarnation) {

  /** Of a server without a log. */
  public Introduction(Log log, UUID folder, int level, String adminSocket, boolean isReplaced) {
    this(log, folder, level, adminSocket, isReplaced, 0, 0, 0);
  }

  /** What a server's folder remembers of the cluster's log. */
  public enum Log {
    /** Nothing: it was formatted, and has not begun. */
    NONE(0),
    /** Nothing, and it has heard from all others that they have nothing either. */
    NONE_ANYWHERE(1),
    /** It has taken part, and may have voted. */
    BEGUN(2);

    private final int number;

    Log(int number) {
      this.number = number;
    }

    /** The number on the wire. */
    public int number() {
      return number;
    }

    /** Of a number; what this program does not know has begun somehow. */
    public static Log of(int number) {
      return switch (number) {
        case 0 -> NONE;
        case 1 -> NONE_ANYWHERE;
        default -> BEGUN;
      };
    }
  }
}
