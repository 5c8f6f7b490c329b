package io.distfs.server.damage;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import org.jspecify.annotations.Nullable;

/**
 * Marks an error that a peer's copy of the metadata would cure. It travels as a cause, so that it
 * survives the wrapping of JRaft and of futures.
 */
public final class MetadataDamage extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isOutdated;

  private MetadataDamage(String finding, boolean isOutdated, @Nullable Throwable cause) {
    super(finding, cause, false, false);
    this.isOutdated = isOutdated;
  }

  /** A file of the state, the log or a snapshot is corrupt, missing or unreadable. */
  public static MetadataDamage corrupt(String finding, @Nullable Throwable cause) {
    return new MetadataDamage(finding, false, cause);
  }

  /** The files are readable, but lack entries and votes that this server has acknowledged. */
  public static MetadataDamage outdated(String finding) {
    return new MetadataDamage(finding, true, null);
  }

  /** The damage among the causes of an error, or null. */
  public static @Nullable MetadataDamage in(@Nullable Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof MetadataDamage damage) {
        return damage;
      }
    }
    return null;
  }

  /** What was found, and in which file. */
  public String finding() {
    return String.valueOf(getMessage());
  }

  /** See {@link #outdated}. */
  public boolean isOutdated() {
    return isOutdated;
  }

  /** An operating error with this cause. */
  public FsException asError(Errno errno) {
    return new FsException(errno, finding(), this);
  }
}
