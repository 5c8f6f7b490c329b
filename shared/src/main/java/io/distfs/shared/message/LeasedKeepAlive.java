package io.distfs.shared.message;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.SessionId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A session with leases says that it is alive, each second; to the leader. Errno ESTALE if the
 * session is gone.
 *
 * @param generation in which the session is: it believes nothing of an older one, and neither does
 *     its kernel
 * @param clean neither a write lease nor anything dirty is left of its commands up to this sequence
 * @param takesContentLeases a mount of 0.4.0 sets it only after a reply has offered them
 * @param orphanPosition as in {@link KeepAlive}
 * @param deliversLate the mount supports {@link Mutation.LateDelivery}
 * @param takesRecallReasons the mount can decode {@link AwaitRecall.Recall#losesName}
 */
public record LeasedKeepAlive(
    SessionId session,
    Generation generation,
    long clean,
    boolean takesContentLeases,
    long orphanPosition,
    boolean deliversLate,
    boolean takesRecallReasons) {

  /** What a client adapts its changes to. */
  public enum Hint {
    /** Always given: mounts of 0.4.0 send removal runs and block batches only with it. */
    RESILIENCE,
    /** Some quota is set. */
    QUOTAS,
    /** Some quota limits files, and the servers know {@link SessionMode#BOUNDED_CREATES}. */
    FILE_LIMITS,

    /** Feature level 17 is enabled: writes may carry a condition, and queries ask for maps. */
    SAFE_DEFAULTS
  }

  /**
   * The leader's reply.
   *
   * @param alive as without leases
   * @param generation that counts from now on
   * @param believedMillis how long leases may be believed, counted from the sending of the request
   * @param hasRoom whether the servers have room for changes that they cannot refuse any more
   * @param time by the leader's clock, or null if it does not say
   * @param offersContentLeases whether it can send {@link AwaitRecall.Kind#DROP_ATTRIBUTES}
   * @param isInlineFull only the cap on inline data denies {@code hasRoom}: a client that puts all
   *     data into blocks may write behind
   * @param hints about the filesystem
   */
  public record Reply(
      KeepAlive.Reply alive,
      Generation generation,
      int believedMillis,
      boolean hasRoom,
      @Nullable Timestamp time,
      boolean offersContentLeases,
      boolean isInlineFull,
      Set<Hint> hints) {}
}
