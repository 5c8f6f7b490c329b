package io.distfs.shared.message;

import io.distfs.shared.Supported;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import org.jspecify.annotations.Nullable;

/**
 * A server that has joined, and has no blocks yet. Immutable.
 *
 * @param replaces whose place it takes, if it is another's
 */
@Supported
public record WaitingServer(
    ServerId server, HostPort address, @Nullable ServerId replaces, Reason reason) {
  /** What it waits for. */
  @Supported
  public enum Reason {
    /** It does not answer the leader. */
    START(1, "its start"),
    /** Of two servers both would always have to run. */
    THIRD_SERVER(2, "a third server"),
    /** It is on its way. */
    METADATA(3, "the metadata");

    private final int number;
    private final String words;

    Reason(int number, String words) {
      this.number = number;
      this.words = words;
    }

    /** The number on the wire. */
    public int number() {
      return number;
    }

    /** For people. */
    public String words() {
      return words;
    }

    /** Of a number; what this program does not know will end by itself. */
    public static Reason of(int number) {
      return switch (number) {
        case 1 -> START;
        case 2 -> THIRD_SERVER;
        default -> METADATA;
      };
    }
  }
}
