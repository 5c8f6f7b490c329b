package io.distfs.rules.inode;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;

/** What becomes of inodes when names are taken from them or lead elsewhere. Stateless. */
public final class TakenName {
  /** Greatest number of links of what is no directory, as in ext4. */
  public static final int LINKS_MAX = 65_000;

  private TakenName() {}

  /** Whether somebody who may write to a directory may take this inode's name in it. */
  public static boolean isAllowed(Attributes directory, Attributes victim, Credentials who) {
    return Protection.isChangeable(directory.flags())
        && Protection.isChangeable(victim.flags())
        && Protection.stickyBitAllows(directory.mode(), directory.uid(), victim.uid(), who);
  }

  /** An inode that has lost a name: an empty directory has none left. */
  public static Attributes victim(Attributes known, Timestamp now) {
    int links = known.type() == FileType.DIRECTORY ? 0 : known.nlink() - 1;
    Attributes.Times times = known.times();
    return known.next(
        links, new Attributes.Times(times.atime(), times.mtime(), now, times.btime()));
  }

  /** An inode that has got one more name. */
  public static Attributes linked(Attributes known, Timestamp now) {
    return known.next(known.nlink() + 1, moved(known, now).times());
  }

  /** Whether an inode certainly gets one more name where that is free. */
  public static boolean isLinkable(Attributes known) {
    return known.type() != FileType.DIRECTORY
        && Protection.isChangeable(known.flags())
        && known.nlink() > 0
        && known.nlink() < LINKS_MAX;
  }

  /** An inode whose name leads elsewhere, or is another. */
  public static Attributes moved(Attributes known, Timestamp now) {
    Attributes.Times times = known.times();
    return known.next(
        known.nlink(), new Attributes.Times(times.atime(), times.mtime(), now, times.btime()));
  }

  /**
   * A directory in which names have changed.
   *
   * @param lost how many directories it has lost; negative if it has got some
   */
  public static Attributes directory(Attributes known, int lost, Timestamp now) {
    Attributes.Times times = known.times();
    return known.next(
        known.nlink() - lost, new Attributes.Times(times.atime(), now, now, times.btime()));
  }
}
