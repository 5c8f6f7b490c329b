package io.distfs.client.vfs;

import io.distfs.shared.Supported;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.wire.ServiceAttribute;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A mounted filesystem, as a front end (FUSE, or later others) calls it. Thread-safe; every call
 * blocks until it has its result and ends within the configured deadline. Errors are {@link
 * FsException}s with the errno the system call shall return.
 *
 * <p>Permission bits are not checked here (the kernel does, with default_permissions); what the
 * kernel leaves to the filesystem is judged by the server with the credentials given.
 */
@Supported
public interface Vfs extends AutoCloseable {
  /** SEEK_DATA of lseek(2). */
  int SEEK_DATA = 3;

  /** As the offset of a write: wherever the file ends. */
  long AT_END = -1;

  /** SEEK_HOLE of lseek(2). */
  int SEEK_HOLE = 4;

  /** The directory that paths start at: the filesystem's root, or that of a scoped key's tree. */
  default InodeId root() {
    return InodeId.ROOT;
  }

  /** The inode a name leads to. ENOENT, ENOTDIR. */
  Attributes lookup(InodeId parent, FileName name);

  /**
   * Whether {@link #lookup} would say ENOENT, as far as that is known without asking. Most lookups
   * of a program that makes files end so, and an exception costs more than the answer.
   */
  default boolean isKnownAbsent(InodeId parent, FileName name) {
    return false;
  }

  /**
   * Internal: the directory that an entry certainly leads to, if the leader has just withheld its
   * lease; else null. Sends no query. The attributes may be stale by up to the given age, so the
   * caller must not cache them, and calls {@link #getAttributes} where they matter.
   */
  default @Nullable Attributes unleasedDirectory(InodeId parent, FileName name, long ageNanosMax) {
    return null;
  }

  /**
   * What a name led to when a server was last heard, for who cannot wait for one; null if that is
   * not remembered. Asks nobody.
   */
  @Nullable Attributes lastKnown(InodeId parent, FileName name);

  /**
   * Whether a name may have led somewhere that is not remembered any more, or still is: false where
   * nobody can have heard of it.
   */
  default boolean mayHaveForgotten(InodeId parent, FileName name) {
    return true;
  }

  /** The inode at the end of a chain of names, symlinks not followed; empty is the base itself. */
  Attributes lookupPath(InodeId base, List<FileName> names);

  /** Attributes, with what this mount has written and not yet flushed counted in. */
  Attributes getAttributes(InodeId inode);

  /** The directory that holds a directory, the root itself for the root. ENOTDIR, ESTALE. */
  Attributes parentOf(InodeId directory);

  /** chmod, chown, truncate, utimensat. */
  default Attributes setAttributes(InodeId inode, AttributeChange change, Credentials credentials) {
    return setAttributes(inode, null, change, credentials);
  }

  /**
   * As {@link #setAttributes(InodeId, AttributeChange, Credentials)}, or ftruncate(2).
   *
   * @param through the open file it comes through: EIO if a lock was lost that this may rely on. If
   *     null, a name led here: ESTALE if the inode is to be cut and has none any more.
   */
  Attributes setAttributes(
      InodeId inode, @Nullable OpenFile through, AttributeChange change, Credentials credentials);

  /** lsattr(1): the inode's flags as they are now, as who sets some keeps the others. */
  default int getFlags(InodeId inode) {
    return getAttributes(inode).flags();
  }

  /**
   * chattr(1) of a regular file or a folder. EOPNOTSUPP for a flag there is not, EPERM where only
   * the superuser may.
   *
   * @param flags of {@link io.distfs.shared.fs.InodeFlags}, all that it is to have
   */
  default void setFlags(InodeId inode, int flags, Credentials credentials) {
    throw unsupported("inode flags");
  }

  /** readlink(2): the target's bytes. */
  ByteString readLink(InodeId inode);

  /** mknod(2), mkdir(2): mode holds the type. */
  Attributes makeNode(
      InodeId parent, FileName name, NewMode mode, long rdev, Credentials credentials);

  /** symlink(2). */
  Attributes makeSymlink(InodeId parent, FileName name, ByteString target, Credentials credentials);

  /** unlink(2). */
  void unlink(InodeId parent, FileName name, Credentials credentials);

  /** rmdir(2). */
  void removeDirectory(InodeId parent, FileName name, Credentials credentials);

  /**
   * Internal: unlink(2) by a process, so that the trash keeps together what one command removes.
   */
  default void unlink(InodeId parent, FileName name, Credentials credentials, int process) {
    unlink(parent, name, credentials);
  }

  /** Internal: rmdir(2) by a process; see {@link #unlink(InodeId, FileName, Credentials, int)}. */
  default void removeDirectory(
      InodeId parent, FileName name, Credentials credentials, int process) {
    removeDirectory(parent, name, credentials);
  }

  /** Internal: a process begins to read a directory; its ID is asked for only if it matters. */
  default void beginListing(InodeId directory, IntSupplier process) {}

  /** Internal: the st_ino to show, which in a snapshot is not the inode's ID. */
  default long inodeNumber(Attributes attributes) {
    return attributes.inode().value();
  }

  /** Internal: reads a {@link ServiceAttribute} for a user whom the kernel has not judged. */
  default ByteString getServiceAttribute(InodeId inode, ByteString name, Credentials user) {
    throw unsupported("service attributes");
  }

  /** Internal: sets a {@link ServiceAttribute} for a user whom the kernel has not judged. */
  default void setServiceAttribute(
      InodeId inode, ByteString name, ByteString value, Credentials user) {
    throw unsupported("service attributes");
  }

  /** renameat2(2) with its flags: NOREPLACE, EXCHANGE, WHITEOUT. */
  void rename(
      InodeId parent,
      FileName name,
      InodeId newParent,
      FileName newName,
      int flags,
      Credentials credentials);

  /** link(2). */
  Attributes link(InodeId inode, InodeId newParent, FileName newName, Credentials credentials);

  /**
   * open(2) with O_CREAT: makes the file unless it exists (EEXIST with O_EXCL), and opens it.
   *
   * <p>ESTALE where it exists and the caller is not the superuser: it looked for the name before
   * and found none, so nobody has judged whether it may open what is there now. Linux then looks
   * again, judges, and opens it or not.
   */
  OpenFile create(
      InodeId parent, FileName name, NewMode mode, int openFlags, Credentials credentials);

  /**
   * open(2) with O_TMPFILE: makes a regular file without a name, and opens it. It is gone with the
   * last close unless {@link #link} gives it a name before, which O_EXCL forbids.
   */
  default OpenFile createUnnamed(
      InodeId directory, NewMode mode, int openFlags, Credentials credentials) {
    throw unsupported("O_TMPFILE");
  }

  /**
   * open(2) of an existing regular file; O_TRUNC is carried out here. EPERM for writing where the
   * inode's flags forbid it.
   */
  OpenFile open(InodeId inode, int openFlags, Credentials credentials);

  /** pread(2): fills the buffer's remaining bytes; returns how many, 0 at the end of the file. */
  int read(OpenFile file, long offset, ByteBuffer destination);

  /**
   * pwrite(2): takes all remaining bytes. With O_APPEND the offset does not count: the bytes lie
   * behind the end of the file as it is when they are committed, those of one call (up to 1 MiB) in
   * one piece.
   */
  int write(OpenFile file, long offset, ByteBuffer source);

  /**
   * As {@link #write(OpenFile, long, ByteBuffer)}.
   *
   * @param taken called when reads through this client find the bytes; the call may go on waiting
   *     for other clients
   */
  default int write(OpenFile file, long offset, ByteBuffer source, Runnable taken) {
    int count = write(file, offset, source);
    taken.run();
    return count;
  }

  /**
   * As {@link #write(OpenFile, long, ByteBuffer, Runnable)} for dirty pages of a shared mapping.
   * Bytes that equal what was read there do not undo another client's change.
   */
  default int writePages(OpenFile file, long offset, ByteBuffer source, Runnable taken) {
    return write(file, offset, source, taken);
  }

  /**
   * Buffers dirty pages of a shared mapping. Unlike {@link #writePages} it waits only for memory,
   * so it works during an outage or a recall; {@link #flushWriteBack} must follow. Repeat it after
   * ETIMEDOUT.
   */
  default void writeBack(OpenFile file, long offset, ByteBuffer source) {
    int _ = write(file, offset, source);
  }

  /**
   * Sends what {@link #writeBack} has buffered, and waits up to the limit until other clients see
   * it. Sending goes on after that; a failure is reported by {@link #sync}.
   */
  default void flushWriteBack(InodeId inode, Duration limit) {}

  /**
   * Somebody without CAP_FSETID writes to or truncates the file: the set-user-id bit goes, the
   * set-group-id bit where the group may execute or the writer is not in it, and file capabilities.
   * Cheap where there are none.
   *
   * @param writer with supplementary groups; asked for where they matter
   * @return whether the attributes may be others now than they were
   */
  default boolean dropPrivileges(InodeId inode, Supplier<Credentials> writer) {
    return false;
  }

  /** Takes a file's capabilities, if it has any, before a write that leaves its set-id bits. */
  default void dropCapability(InodeId inode) {}

  /**
   * lseek(2) with SEEK_DATA or SEEK_HOLE: where the next data, or the next hole, begins. ENXIO
   * behind the end of the file.
   *
   * @param whence {@link #SEEK_DATA} or {@link #SEEK_HOLE}
   */
  default long seek(OpenFile file, long offset, int whence) {
    throw unsupported("SEEK_DATA and SEEK_HOLE");
  }

  /** copy_file_range(2) within this filesystem; returns how many bytes, 0 at the source's end. */
  default long copyRange(
      OpenFile source, long sourceOffset, OpenFile target, long targetOffset, long length) {
    throw unsupported("copy_file_range");
  }

  /**
   * flock(2), fcntl(2) F_SETLK: sets, changes or gives up a lock. EAGAIN if another's is in the way
   * and {@code wait} is false. With {@code wait} (F_SETLKW) until it is free: EDEADLK where that
   * would be never; EINTR if the calling thread is interrupted meanwhile.
   */
  default void lock(OpenFile file, FileLock lock, boolean wait) {
    throw unsupported("locks");
  }

  /** fcntl(2) F_GETLK: a lock that stands in the way of this one, or null. */
  default @Nullable FileLock conflictingLock(OpenFile file, FileLock lock) {
    throw unsupported("locks");
  }

  /** This owner's POSIX locks on the file are given up. */
  default void unlockAll(OpenFile file, long lockOwner) {}

  /**
   * Whether the next read of the file moves its time of access, so that a front end with a cache of
   * its own should not answer it.
   */
  default boolean awaitsRead(OpenFile file) {
    return false;
  }

  /** Whether the mount has asked for exact atimes, with strictatime. */
  default boolean hasStrictAccessTimes() {
    return false;
  }

  /** Whether that is so of a file after each write: not with noatime. */
  default boolean awaitsReadsOfWritten() {
    return false;
  }

  /**
   * A file's size as this client last saw it, without a request; 0 if that is not known. Right
   * after a change through this client, it is the size that the change has left.
   */
  default long lastKnownSize(OpenFile file) {
    return 0;
  }

  /**
   * Whether a front end's own cache may hold written bytes of a file that were lost; true once, so
   * who asks drops them.
   */
  default boolean takeLostPages(OpenFile file) {
    return false;
  }

  /**
   * As {@link #open} for who has not come by a name, but by a reference from before the file lost
   * its last one; ESTALE if it is not kept for this mount.
   */
  default OpenFile openNameless(InodeId inode, int openFlags, Credentials credentials) {
    return open(inode, openFlags, credentials);
  }

  /** Whom to ask from now on about inodes that have lost their last name. */
  default void onNameless(NamelessReferences references) {}

  /** An inode that {@link NamelessReferences} told of is referred to no more. */
  default void forgotten(InodeId inode) {}

  /**
   * Whether a file's content came from one version to another by this mount's changes alone: what a
   * front end has cached of it is still right then.
   */
  default boolean isOwnContent(InodeId inode, long after, long upTo) {
    return after == upTo;
  }

  /**
   * For how many nanoseconds a front end may answer by itself with attributes that it was told, and
   * with a name that led to them; 0 if not at all, {@link Long#MAX_VALUE} if that is its own
   * affair.
   */
  default long believedNanos(Attributes told) {
    return Long.MAX_VALUE;
  }

  /**
   * Whether what is told holds until it is taken back, and no longer: then a front end must not
   * believe that a name does not exist.
   */
  default boolean hasLeases() {
    return false;
  }

  /**
   * Whether a front end may keep what it has read of a file since a moment, in {@link
   * System#nanoTime}: it is told when not any more.
   */
  default boolean mayKeepContent(InodeId inode, long sinceNanos) {
    return true;
  }

  /**
   * Tells a front end from now on what to drop from its own caches; a lock that is granted brings
   * what others wrote. One listener.
   */
  default void onInvalidate(InvalidationListener listener) {}

  /** fallocate(2): EOPNOTSUPP for what is not supported. */
  void allocate(OpenFile file, int mode, long offset, long length);

  /**
   * close(2) of one descriptor by this owner: flushes and reports earlier write errors, and gives
   * up the owner's POSIX locks. In this order: who waits for a lock reads what was written under
   * it.
   */
  default void closeDescriptor(OpenFile file, long lockOwner) {
    try {
      flush(file);
    } finally {
      unlockAll(file, lockOwner);
    }
  }

  /** Flushes and reports earlier write errors; the file stays open. */
  void flush(OpenFile file);

  /**
   * fsync(2): returns when everything written before is durable. With {@code dataOnly}, as
   * fdatasync(2), that excludes the buffered data of other open files.
   */
  void sync(OpenFile file, boolean dataOnly);

  /** The last descriptor is gone. */
  void release(OpenFile file);

  /** opendir(3). ENOTDIR. */
  OpenDirectory openDirectory(InodeId inode);

  /**
   * Gives entries behind the cookie to the sink until it refuses one or none are left. "." and ".."
   * come first, with cookies 1 and 2.
   */
  void readDirectory(OpenDirectory directory, long cookie, EntrySink sink);

  /**
   * As {@link #readDirectory(OpenDirectory, long, EntrySink)}, but any entry may go to {@code
   * names} instead. Under leases that is cheaper, unless the caller then looks up every entry.
   */
  default void readDirectory(OpenDirectory directory, long cookie, EntrySink sink, NameSink names) {
    readDirectory(directory, cookie, sink);
  }

  /** syncfs(2): returns when everything written through this mount before is durable. */
  default void syncAll() {
    throw unsupported("syncfs");
  }

  /** fsync(2) of a directory: returns when every change in it before is durable. */
  void syncDirectory(InodeId inode);

  /** closedir(3). */
  void releaseDirectory(OpenDirectory directory);

  /** getxattr(2). ENODATA. */
  ByteString getXattr(InodeId inode, ByteString name);

  /** listxattr(2). */
  List<ByteString> listXattrs(InodeId inode);

  /**
   * setxattr(2). Of POSIX ACLs ({@code system.posix_acl_*}) the mode follows; the credentials need
   * the supplementary groups where the file is set-group-id, which others than members lose.
   */
  void setXattr(
      InodeId inode, ByteString name, ByteString value, int flags, Credentials credentials);

  /** removexattr(2). ENODATA. */
  void removeXattr(InodeId inode, ByteString name, Credentials credentials);

  /**
   * statfs(2). Commits the changes of names and of closed files first: they are to count, and
   * umount(8) asks this before it unmounts, which by itself waits for nothing.
   */
  FilesystemStatistics statistics();

  /**
   * statfs(2) of an inode: as {@link #statistics()} of the top folder, and of any other without the
   * commit. {@code rm -r} and {@code find} ask it of a tree, only to hear of its type.
   */
  default FilesystemStatistics statistics(InodeId asked) {
    return statistics();
  }

  /**
   * Flushes everything and ends the session; waits as long as something is saved, and the time
   * given after that. Then {@link #unsavedFiles} names what could not be saved.
   */
  void close(Duration within);

  /** What could not be flushed, a line each with inode, byte count and reason; empty if nothing. */
  List<String> unsavedFiles();

  /** As {@link #close(Duration)} with the operation deadline. */
  @Override
  void close();

  private static FsException unsupported(String what) {
    return new FsException(Errno.EOPNOTSUPP, what + " are not supported by this filesystem");
  }

  /** An open regular file: one per open(2). Made by the Vfs; opaque to front ends. */
  @Supported
  interface OpenFile {
    /** The inode. */
    InodeId inode();

    /** The flags of open(2). */
    int openFlags();
  }

  /** An open directory. Made by the Vfs; opaque to front ends. */
  @Supported
  interface OpenDirectory {
    /** The inode. */
    InodeId inode();
  }

  /** Takes entries of a listing. */
  @FunctionalInterface
  @Supported
  interface EntrySink {
    /**
     * One entry.
     *
     * @param name bytes of the name, which may be "." or ".."
     * @param cookie where a listing continues after it
     * @return false if there is no room: the entry was not taken
     */
    boolean accept(byte[] name, long cookie, Attributes attributes);
  }

  /** Takes entries of a listing without their attributes. */
  @FunctionalInterface
  @Supported
  interface NameSink {
    /** As {@link EntrySink#accept}. */
    boolean accept(byte[] name, long cookie, InodeId inode, FileType type);
  }
}
