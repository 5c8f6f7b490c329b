package io.distfs.shared.message;

import io.distfs.shared.Supported;
import io.distfs.shared.id.ServerId;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The leader's view of a server in the cluster map. */
@Supported
public record ServerStatus(ServerId server, State state, boolean voter) {
  /** Whether it is neither silent nor out. */
  public boolean isUp() {
    return state != State.SILENT && state != State.OUT;
  }

  /** Whether a server's replicas count, and whether it receives new ones. */
  @Supported
  public enum State {
    /** Responsive. */
    UP(1),
    /** Unresponsive; its replicas still count. */
    SILENT(2),
    /** Unresponsive for longer than {@code heal-after}; its replicas are replaced. */
    OUT(3),
    /** Its blocks are being moved to other servers. */
    DRAINING(4),
    /** It holds no block and accepts none. */
    DRAINED(5);

    private final int number;

    State(int number) {
      this.number = number;
    }

    /** The number on the wire. */
    public int number() {
      return number;
    }

    /** The state with that number; null for one of a later version. */
    public static @Nullable State of(int number) {
      return Stream.of(values()).filter(state -> state.number == number).findFirst().orElse(null);
    }
  }
}
