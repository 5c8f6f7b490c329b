package io.distfs.shared.setting;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import java.util.concurrent.TimeUnit;

/**
 * A quota with its soft limits. Internal. Immutable.
 *
 * @param removed the part of the usage that is removed, but still open
 * @param path of a directory, from the root of the filesystem; empty if it was not asked for
 */
public record QuotaStatus(Quota quota, Soft bytes, Soft files, Removed removed, ByteString path) {
  /** How long usage may stay above a soft limit unless {@code quota-grace} is set, as on XFS. */
  public static final long GRACE_SECONDS_DEFAULT = TimeUnit.DAYS.toSeconds(7);

  private static final double NEAR_SHARE = 0.9;

  /**
   * A soft limit.
   *
   * @param limit {@link Setting#OFF} if there is none
   * @param graceEndSeconds Unix time from which it is enforced; 0 unless it is exceeded
   */
  public record Soft(long limit, long graceEndSeconds) {
    /** No soft limit. */
    public static final Soft NONE = new Soft(Setting.OFF, 0);

    private long left(long used, long nowSeconds) {
      return graceEndSeconds != 0 && nowSeconds >= graceEndSeconds ? limit - used : Long.MAX_VALUE;
    }
  }

  /** The usage of files without a name. */
  public record Removed(long bytes, long files) {
    /** There are none. */
    public static final Removed NONE = new Removed(0, 0);
  }

  /** What may be added at that time; negative if a limit is exceeded. */
  public long bytesLeft(long nowSeconds) {
    return Math.min(quota.bytesLeft(), bytes.left(quota.bytes(), nowSeconds));
  }

  /** As {@link #bytesLeft}. */
  public long filesLeft(long nowSeconds) {
    return Math.min(quota.filesLeft(), files.left(quota.files(), nowSeconds));
  }

  /** Whether the bytes are above the soft limit, or at nine tenths of the hard one. */
  public boolean isNearBytes() {
    return isNear(quota.bytes(), quota.bytesLimit(), bytes);
  }

  /** As {@link #isNearBytes}. */
  public boolean isNearFiles() {
    return isNear(quota.files(), quota.filesLimit(), files);
  }

  private static boolean isNear(long used, long hard, Soft soft) {
    return soft.graceEndSeconds != 0 || (hard != Setting.OFF && used >= NEAR_SHARE * hard);
  }

  /** Whose quota it is, on one line. */
  public String ownerName() {
    return switch (quota.owner().kind()) {
      case DIRECTORY -> FileName.printable(path.toByteArray());
      case USER -> "user " + quota.owner().id();
      case GROUP -> "group " + quota.owner().id();
    };
  }

  /** The same with the path of its directory. */
  public QuotaStatus at(ByteString directory) {
    return new QuotaStatus(quota, bytes, files, removed, directory);
  }
}
