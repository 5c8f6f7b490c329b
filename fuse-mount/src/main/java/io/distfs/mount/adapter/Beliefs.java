package io.distfs.mount.adapter;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;

/**
 * How long the kernel may answer by itself with what it is told: for its time-outs, and under
 * leases never for longer than the mount itself may. Thread-safe.
 */
public final class Beliefs {
  private final Vfs vfs;
  private final long attributeNanos;
  private final long entryNanos;
  private final boolean unshared;
  private final BelievedNames names;
  private final ToldNames told;

  Beliefs(Vfs vfs, FuseSettings settings, BelievedNames names, ToldNames told) {
    this.vfs = vfs;
    this.attributeNanos = settings.attributeTimeout().toNanos();
    this.entryNanos = settings.entryTimeout().toNanos();
    this.unshared = settings.unshared();
    this.names = names;
    this.told = told;
  }

  /** Attributes. */
  public long attributeNanos(Attributes attributes) {
    return attributeNanos(believedNanos(attributes));
  }

  /** Attributes that may be believed for so long. */
  public long attributeNanos(long believedNanos) {
    return Math.min(attributeNanos, believedNanos);
  }

  /**
   * Whether the name of something of that type may be believed at all.
   *
   * @param isListed whether it comes with others: who lists files asks for each of them next
   */
  public boolean isNamed(FileType type, boolean isListed) {
    return (isListed || names.isBelieved(type) || vfs.hasLeases()) && told.isBelieved(type);
  }

  /**
   * For how long attributes that come with a name may be believed, and the name if it may. Whoever
   * gives the lease back meanwhile finds this among what was told, or is noticed here.
   */
  public long nanosWithName(Attributes attributes, boolean isNamed) {
    long believed = believedNanos(attributes);
    if (believed == 0 || believed == Long.MAX_VALUE) {
      return believed;
    }
    told.add(attributes.inode(), isNamed);
    return believedNanos(attributes);
  }

  /** A name of what may be believed for so long. */
  public long entryNanos(long believedNanos) {
    return Math.min(entryNanos, believedNanos);
  }

  /** That a name does not exist. */
  public long absenceNanos() {
    return names.isAbsenceBelieved() && (unshared || !vfs.hasLeases()) ? entryNanos : 0;
  }

  private long believedNanos(Attributes attributes) {
    return unshared ? Long.MAX_VALUE : vfs.believedNanos(attributes);
  }
}
