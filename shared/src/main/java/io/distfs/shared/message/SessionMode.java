package io.distfs.shared.message;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How quotas and the trash treat a session. Internal. */
public enum SessionMode {
  /**
   * It waits for the servers at least once in {@link #CREATES_AHEAD_MAX} creations, and so may
   * write behind closer to a limit of files.
   */
  BOUNDED_CREATES(1),
  /**
   * It restores a snapshot whose result fits. Its drafts pass quotas, and what it removes skips the
   * trash, since another snapshot has it.
   */
  RESTORING(2),
  /**
   * As {@link #BOUNDED_CREATES}. It also acknowledges at most {@link #CREDIT_BYTES} before it
   * leaves this mode and releases its write leases, and so may write behind closer to a limit of
   * bytes.
   */
  ON_CREDIT(3);

  /** See {@link #ON_CREDIT}. */
  public static final long CREDIT_BYTES = 4L << 20;

  /** See {@link #BOUNDED_CREATES}. */
  public static final int CREATES_AHEAD_MAX = 1_024;

  private final int tag;

  SessionMode(int tag) {
    this.tag = tag;
  }

  /** The number in rows and messages. */
  public int tag() {
    return tag;
  }

  /** The mode with this tag, or null. */
  public static @Nullable SessionMode ofTag(long tag) {
    return Stream.of(values()).filter(mode -> mode.tag == tag).findAny().orElse(null);
  }
}
