package io.distfs.shared.fs;

import io.distfs.shared.Supported;
import io.distfs.shared.id.InodeId;

/**
 * Attributes of an inode, as stat(2) reports them. Immutable.
 *
 * @param mode type and permission bits, as {@code st_mode}
 * @param nlink number of hard links; 0 for an orphan that is still open somewhere
 * @param rdev device number as the kernel encodes it, 0 for all but device nodes
 * @param size bytes; for a symlink the length of its target
 * @param content where the size comes from and what it takes
 * @param version counts every change of this inode (attributes, data, or entries of a directory);
 *     what caches compare
 * @param bare it is known to have no extended attributes; false says nothing about them
 * @param flags of {@link InodeFlags}
 * @param trashedLinks how many of the links lie in the trash; may be 0 for a file with only one
 */
@Supported
public record Attributes(
    InodeId inode,
    int mode,
    int nlink,
    int uid,
    int gid,
    long rdev,
    long size,
    Content content,
    Times times,
    long version,
    boolean bare,
    int flags,
    int trashedLinks) {
  private static final int MODE_MASK = 0xFFFF;
  private static final int BARE_BIT = 1 << 16;
  private static final int FLAGS_SHIFT = 16;

  /** Attributes without flags that say nothing about extended attributes. */
  public Attributes(
      InodeId inode,
      int mode,
      int nlink,
      int uid,
      int gid,
      long rdev,
      long size,
      Content content,
      Times times,
      long version) {
    this(inode, mode, nlink, uid, gid, rdev, size, content, times, version, false, 0);
  }

  /** Attributes of an inode without links in the trash. */
  public Attributes(
      InodeId inode,
      int mode,
      int nlink,
      int uid,
      int gid,
      long rdev,
      long size,
      Content content,
      Times times,
      long version,
      boolean bare,
      int flags) {
    this(inode, mode, nlink, uid, gid, rdev, size, content, times, version, bare, flags, 0);
  }

  /** The four times of an inode. */
  @Supported
  public record Times(Timestamp atime, Timestamp mtime, Timestamp ctime, Timestamp btime) {}

  /**
   * The state of a regular file's content; all zero for other types.
   *
   * @param allocatedBytes bytes that really hold data (inline data and extents), for {@code
   *     st_blocks}
   * @param inlineBytes how many of them lie inline in the metadata
   * @param version counts every change of the data or its placement; what a relocation compares
   */
  @Supported
  public record Content(long allocatedBytes, int inlineBytes, long version) {
    /** No data. */
    public static final Content NONE = new Content(0, 0, 0);
  }

  /** Mode, flags and {@link #bare} in one word, as it travels: bit 16 stands for bare. */
  public int modeWord() {
    return modeWord(mode, flags) | (bare ? BARE_BIT : 0);
  }

  /** Mode and flags in one word, as it is stored: the flags above the 16 bits of the mode. */
  public static int modeWord(int mode, int flags) {
    return mode | flags << FLAGS_SHIFT;
  }

  /** The mode in such a word. */
  public static int modeOf(int modeWord) {
    return modeWord & MODE_MASK;
  }

  /** The flags in such a word. */
  public static int flagsOf(int modeWord) {
    return modeWord >>> FLAGS_SHIFT & InodeFlags.ALL;
  }

  /** Whether such a word says bare. */
  public static boolean bareOf(int modeWord) {
    return (modeWord & BARE_BIT) != 0;
  }

  /**
   * The device number as it is stored and travels. For other types the upper half, which no kernel
   * sees, holds the trashed links.
   */
  public static long deviceWord(long rdev, int trashedLinks) {
    return rdev | (long) trashedLinks << Integer.SIZE;
  }

  /** The device number in such a word. */
  public static long rdevOf(int modeWord, long deviceWord) {
    return FileType.ofMode(modeWord).isDevice() ? deviceWord : deviceWord & 0xFFFF_FFFFL;
  }

  /** The trashed links in such a word. */
  public static int trashedLinksOf(int modeWord, long deviceWord) {
    return FileType.ofMode(modeWord).isDevice() ? 0 : (int) (deviceWord >>> Integer.SIZE);
  }

  /** The links that are not known to lie in the trash. */
  public int liveLinks() {
    return Math.max(0, nlink - trashedLinks);
  }

  /** The same version with this link count, which includes no trashed links. */
  public Attributes withLinks(int links) {
    return new Attributes(
        inode, mode, links, uid, gid, rdev, size, content, times, version, bare, flags);
  }

  /** The same with another mode and owner. */
  public Attributes withOwner(int newMode, int newUid, int newGid) {
    return new Attributes(
        inode,
        newMode,
        nlink,
        newUid,
        newGid,
        rdev,
        size,
        content,
        times,
        version,
        bare,
        flags,
        trashedLinks);
  }

  /** The same with another content. */
  public Attributes withContent(long newSize, Content other) {
    return new Attributes(
        inode,
        mode,
        nlink,
        uid,
        gid,
        rdev,
        newSize,
        other,
        times,
        version,
        bare,
        flags,
        trashedLinks);
  }

  /** The same with other times. */
  public Attributes withTimes(Times others) {
    return new Attributes(
        inode,
        mode,
        nlink,
        uid,
        gid,
        rdev,
        size,
        content,
        others,
        version,
        bare,
        flags,
        trashedLinks);
  }

  /** Internal: the same with another version. */
  public Attributes withVersion(long other) {
    return new Attributes(
        inode, mode, nlink, uid, gid, rdev, size, content, times, other, bare, flags, trashedLinks);
  }

  /** The next version, with so many links and these times. */
  public Attributes next(int links, Times others) {
    return new Attributes(
        inode,
        mode,
        links,
        uid,
        gid,
        rdev,
        size,
        content,
        others,
        version + 1,
        bare,
        flags,
        trashedLinks);
  }

  /** The file type in the mode. */
  public FileType type() {
    return FileType.ofMode(mode);
  }

  /** The twelve permission bits. */
  public int permissions() {
    return mode & 07777;
  }

  /** Units of 512 bytes, rounded up, as {@code st_blocks}. */
  public long blocks512() {
    return (content.allocatedBytes() + 511) / 512;
  }
}
