package io.distfs.rules.row;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;

/**
 * The working form of an inode while one command changes it: all of its stored fields, mutable.
 * Confined to one command; {@link #attributes} gives the immutable view.
 */
public final class Inode {
  public final InodeId id;
  public int mode;

  /** Of {@link io.distfs.shared.fs.InodeFlags}. */
  public int flags;

  public int nlink;

  /** Those of the links that lie in the trash: see {@code TrashedLinks}. */
  public int trashedLinks;

  public int uid;
  public int gid;
  public long rdev;
  public long size;

  public long allocatedBytes;
  public int inlineBytes;
  public long contentVersion;

  public Timestamp atime = Timestamp.EPOCH;
  public Timestamp mtime = Timestamp.EPOCH;
  public Timestamp ctime = Timestamp.EPOCH;
  public Timestamp btime = Timestamp.EPOCH;
  public long version;

  /**
   * Directory of one of its names: for a directory always the one above (".."); for others that of
   * the primary entry ({@link Links}). Until {@link LinkIndex} is complete it may be 0 although
   * names remain. Without a name, from feature level 15: the last directory, for its quotas.
   */
  public long parent;

  /** Not stored: {@link #parent} before the command; 0 if it had no link, and -1 if it is new. */
  public long formerParent = -1;

  /** Cookie of that name in {@link #parent}. */
  public long parentCookie;

  /** Number in the order of orphans, 0 while a link exists. */
  public long orphanSequence;

  /** Bytes of names and values of its extended attributes. */
  public int xattrBytes;

  /** Bytes of their names, each with a NUL. */
  public int xattrListBytes;

  /** Of a directory: the cookie its next entry gets. */
  public long nextCookie;

  /** Of a directory: how many entries it has. */
  public long entries;

  /** Of a symlink. */
  public ByteString target = ByteString.EMPTY;

  /** Whether this command changed it; kept by {@code Transition}. */
  public boolean dirty;

  /** Whether that change leaves no history. */
  public boolean inPlace;

  /** Whether the sender of this command says that it has it open. */
  public boolean isOpen;

  public Inode(InodeId id) {
    this.id = id;
  }

  public FileType type() {
    return FileType.ofMode(mode);
  }

  public boolean isDirectory() {
    return (mode & FileType.MASK) == FileType.DIRECTORY.modeBits();
  }

  public boolean isRegular() {
    return (mode & FileType.MASK) == FileType.REGULAR.modeBits();
  }

  /** Returns this inode: EISDIR for a directory, EINVAL for any other that has no file data. */
  public Inode requireRegular() {
    Refusal.when(isDirectory(), Errno.EISDIR);
    Refusal.when(!isRegular(), Errno.EINVAL);
    return this;
  }

  public boolean isSymlink() {
    return (mode & FileType.MASK) == FileType.SYMLINK.modeBits();
  }

  public Attributes attributes() {
    Attributes.Content content =
        contentVersion == 0
            ? Attributes.Content.NONE
            : new Attributes.Content(allocatedBytes, inlineBytes, contentVersion);
    Attributes.Times times = new Attributes.Times(atime, mtime, ctime, btime);
    boolean bare = xattrBytes == 0;
    return new Attributes(
        id, mode, nlink, uid, gid, rdev, size, content, times, version, bare, flags, trashedLinks);
  }
}
