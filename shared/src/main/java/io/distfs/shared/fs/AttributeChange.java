package io.distfs.shared.fs;

import io.distfs.shared.Supported;
import org.jspecify.annotations.Nullable;

/**
 * What setattr shall change; null leaves a field as it is. Immutable.
 *
 * @param mode new permission bits (07777), type bits are ignored
 * @param size new size of a regular file
 * @param ifNamed whether it is refused, with ESTALE, where the inode has no name any more
 */
@Supported
public record AttributeChange(
    @Nullable Integer mode,
    @Nullable Integer uid,
    @Nullable Integer gid,
    @Nullable Long size,
    @Nullable TimeChange atime,
    @Nullable TimeChange mtime,
    boolean ifNamed) {

  /** A change of an inode whether it has a name or not. */
  public AttributeChange(
      @Nullable Integer mode,
      @Nullable Integer uid,
      @Nullable Integer gid,
      @Nullable Long size,
      @Nullable TimeChange atime,
      @Nullable TimeChange mtime) {
    this(mode, uid, gid, size, atime, mtime, false);
  }

  /** A new time: given, or that of the command (UTIME_NOW). */
  @Supported
  public sealed interface TimeChange {
    /** The time of the command, as UTIME_NOW. */
    @Supported
    record Now() implements TimeChange {}

    /** This time. */
    @Supported
    record At(Timestamp time) implements TimeChange {}
  }

  /** chmod. */
  public static AttributeChange ofMode(int mode) {
    return new AttributeChange(mode, null, null, null, null, null);
  }

  /** chown; null leaves user or group. */
  public static AttributeChange ofOwner(@Nullable Integer uid, @Nullable Integer gid) {
    return new AttributeChange(null, uid, gid, null, null, null);
  }

  /** truncate. */
  public static AttributeChange ofSize(long size) {
    return new AttributeChange(null, null, null, size, null, null);
  }

  /** The same through a name, which may have come to lead to another inode meanwhile. */
  public AttributeChange requiringName() {
    return new AttributeChange(mode, uid, gid, size, atime, mtime, true);
  }

  /** utimensat; null leaves a time. */
  public static AttributeChange ofTimes(@Nullable TimeChange atime, @Nullable TimeChange mtime) {
    return new AttributeChange(null, null, null, null, atime, mtime);
  }
}
