package io.distfs.client.vfs;

import io.distfs.client.clock.ClientClock;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A filesystem that writes one line per operation: what was asked, what came of it, how many
 * microseconds it took; never the contents of files. Thread-safe.
 *
 * <pre>
 *   lookup(1, notes.txt) = 4097 &lt;312&gt;
 *   write(4097, 131072, 4096 bytes) = 4096 &lt;18&gt;
 *   open(4097, 0x8000) = ESTALE &lt;905&gt;
 * </pre>
 */
public final class AccessLoggedVfs implements Vfs {
  /** Name of the logger the lines go to unless a sink is given. */
  public static final String LOGGER_NAME = "io.distfs.access";

  private final Vfs inner;
  private final AccessLog log;

  /** Lines go to the logger {@link #LOGGER_NAME}, at level info. */
  public AccessLoggedVfs(Vfs inner) {
    this(inner, ClientClock.system(), toLogger());
  }

  /** Lines go to the sink, which is called from any thread. */
  public AccessLoggedVfs(Vfs inner, ClientClock clock, Consumer<String> sink) {
    this.inner = inner;
    this.log = new AccessLog(clock, sink);
  }

  private static Consumer<String> toLogger() {
    Logger logger = LoggerFactory.getLogger(LOGGER_NAME);
    return logger::info;
  }

  @Override
  public InodeId root() {
    return inner.root();
  }

  @Override
  public Attributes lookup(InodeId parent, FileName name) {
    return node(() -> inner.lookup(parent, name), "lookup", parent, name);
  }

  @Override
  public boolean mayHaveForgotten(InodeId parent, FileName name) {
    return inner.mayHaveForgotten(parent, name);
  }

  @Override
  public @Nullable Attributes lastKnown(InodeId parent, FileName name) {
    return inner.lastKnown(parent, name);
  }

  @Override
  public Attributes lookupPath(InodeId base, List<FileName> names) {
    return node(() -> inner.lookupPath(base, names), "lookupPath", base, names);
  }

  @Override
  public Attributes getAttributes(InodeId inode) {
    return log.logged(
        () -> inner.getAttributes(inode),
        found -> "0" + Integer.toOctalString(found.mode()) + " " + found.size() + " bytes",
        "getattr",
        inode);
  }

  @Override
  public Attributes parentOf(InodeId directory) {
    return node(() -> inner.parentOf(directory), "parentof", directory);
  }

  @Override
  public Attributes setAttributes(
      InodeId inode, @Nullable OpenFile through, AttributeChange change, Credentials credentials) {
    return node(
        () -> inner.setAttributes(inode, through, change, credentials), "setattr", inode, change);
  }

  @Override
  public int getFlags(InodeId inode) {
    return log.logged(() -> inner.getFlags(inode), AccessLog::hex, "getflags", inode);
  }

  @Override
  public void setFlags(InodeId inode, int flags, Credentials credentials) {
    log.done(
        () -> inner.setFlags(inode, flags, credentials), "setflags", inode, AccessLog.hex(flags));
  }

  @Override
  public ByteString readLink(InodeId inode) {
    return log.logged(() -> inner.readLink(inode), ByteString::toString, "readlink", inode);
  }

  @Override
  public Attributes makeNode(
      InodeId parent, FileName name, NewMode mode, long rdev, Credentials credentials) {
    return node(
        () -> inner.makeNode(parent, name, mode, rdev, credentials),
        "mknod",
        parent,
        name,
        AccessLog.octal(mode),
        rdev);
  }

  @Override
  public Attributes makeSymlink(
      InodeId parent, FileName name, ByteString target, Credentials credentials) {
    return node(
        () -> inner.makeSymlink(parent, name, target, credentials), "symlink", parent, name);
  }

  @Override
  public void unlink(InodeId parent, FileName name, Credentials credentials) {
    log.done(() -> inner.unlink(parent, name, credentials), "unlink", parent, name);
  }

  @Override
  public void removeDirectory(InodeId parent, FileName name, Credentials credentials) {
    log.done(() -> inner.removeDirectory(parent, name, credentials), "rmdir", parent, name);
  }

  @Override
  public void rename(
      InodeId parent,
      FileName name,
      InodeId newParent,
      FileName newName,
      int flags,
      Credentials credentials) {
    log.done(
        () -> inner.rename(parent, name, newParent, newName, flags, credentials),
        "rename",
        parent,
        name,
        newParent,
        newName,
        flags);
  }

  @Override
  public Attributes link(
      InodeId inode, InodeId newParent, FileName newName, Credentials credentials) {
    return node(
        () -> inner.link(inode, newParent, newName, credentials),
        "link",
        inode,
        newParent,
        newName);
  }

  @Override
  public OpenFile create(
      InodeId parent, FileName name, NewMode mode, int openFlags, Credentials credentials) {
    return log.logged(
        () -> inner.create(parent, name, mode, openFlags, credentials),
        file -> file.inode().toString(),
        "create",
        parent,
        name,
        AccessLog.octal(mode),
        AccessLog.hex(openFlags));
  }

  @Override
  public OpenFile createUnnamed(
      InodeId directory, NewMode mode, int openFlags, Credentials credentials) {
    return log.logged(
        () -> inner.createUnnamed(directory, mode, openFlags, credentials),
        file -> file.inode().toString(),
        "tmpfile",
        directory,
        AccessLog.octal(mode),
        AccessLog.hex(openFlags));
  }

  @Override
  public OpenFile openNameless(InodeId inode, int openFlags, Credentials credentials) {
    return log.logged(
        () -> inner.openNameless(inode, openFlags, credentials),
        file -> AccessLog.DONE,
        "open",
        inode,
        AccessLog.hex(openFlags),
        "unlinked");
  }

  @Override
  public OpenFile open(InodeId inode, int openFlags, Credentials credentials) {
    return log.logged(
        () -> inner.open(inode, openFlags, credentials),
        file -> AccessLog.DONE,
        "open",
        inode,
        AccessLog.hex(openFlags));
  }

  @Override
  public int read(OpenFile file, long offset, ByteBuffer destination) {
    int wanted = destination.remaining();
    return log.logged(
        () -> inner.read(file, offset, destination),
        String::valueOf,
        "read",
        file.inode(),
        offset,
        wanted + " bytes");
  }

  @Override
  public int write(OpenFile file, long offset, ByteBuffer source) {
    return write(file, offset, source, () -> {});
  }

  @Override
  public int write(OpenFile file, long offset, ByteBuffer source, Runnable taken) {
    return logWrite(file, offset, source, () -> inner.write(file, offset, source, taken));
  }

  @Override
  public int writePages(OpenFile file, long offset, ByteBuffer source, Runnable taken) {
    return logWrite(file, offset, source, () -> inner.writePages(file, offset, source, taken));
  }

  private int logWrite(OpenFile file, long offset, ByteBuffer source, Supplier<Integer> write) {
    return log.logged(
        write, String::valueOf, "write", file.inode(), offset, source.remaining() + " bytes");
  }

  @Override
  public void writeBack(OpenFile file, long offset, ByteBuffer source) {
    int given = source.remaining();
    int _ =
        logWrite(
            file,
            offset,
            source,
            () -> {
              inner.writeBack(file, offset, source);
              return given;
            });
  }

  @Override
  public void flushWriteBack(InodeId inode, Duration limit) {
    inner.flushWriteBack(inode, limit);
  }

  @Override
  public boolean dropPrivileges(InodeId inode, Supplier<Credentials> writer) {
    return log.logged(
        () -> inner.dropPrivileges(inode, writer), String::valueOf, "dropprivileges", inode);
  }

  @Override
  public long seek(OpenFile file, long offset, int whence) {
    return log.logged(
        () -> inner.seek(file, offset, whence),
        String::valueOf,
        "lseek",
        file.inode(),
        offset,
        whence == SEEK_DATA ? "SEEK_DATA" : "SEEK_HOLE");
  }

  @Override
  public long copyRange(
      OpenFile source, long sourceOffset, OpenFile target, long targetOffset, long length) {
    return log.logged(
        () -> inner.copyRange(source, sourceOffset, target, targetOffset, length),
        String::valueOf,
        "copy_file_range",
        source.inode(),
        sourceOffset,
        target.inode(),
        targetOffset,
        length + " bytes");
  }

  @Override
  public void lock(OpenFile file, FileLock lock, boolean wait) {
    log.done(() -> inner.lock(file, lock, wait), wait ? "setlkw" : "setlk", file.inode(), lock);
  }

  @Override
  public @Nullable FileLock conflictingLock(OpenFile file, FileLock lock) {
    AtomicReference<@Nullable FileLock> found = new AtomicReference<>();
    String _ =
        log.logged(
            () -> {
              found.set(inner.conflictingLock(file, lock));
              return String.valueOf(found.get());
            },
            result -> result,
            "getlk",
            file.inode(),
            lock);
    return found.get();
  }

  @Override
  public void dropCapability(InodeId inode) {
    inner.dropCapability(inode);
  }

  @Override
  public boolean awaitsRead(OpenFile file) {
    return inner.awaitsRead(file);
  }

  @Override
  public boolean hasStrictAccessTimes() {
    return inner.hasStrictAccessTimes();
  }

  @Override
  public boolean awaitsReadsOfWritten() {
    return inner.awaitsReadsOfWritten();
  }

  @Override
  public long lastKnownSize(OpenFile file) {
    return inner.lastKnownSize(file);
  }

  @Override
  public boolean takeLostPages(OpenFile file) {
    return inner.takeLostPages(file);
  }

  @Override
  public void onNameless(NamelessReferences references) {
    inner.onNameless(references);
  }

  @Override
  public void forgotten(InodeId inode) {
    inner.forgotten(inode);
  }

  @Override
  public boolean isOwnContent(InodeId inode, long after, long upTo) {
    return inner.isOwnContent(inode, after, upTo);
  }

  @Override
  public long believedNanos(Attributes told) {
    return inner.believedNanos(told);
  }

  @Override
  public boolean hasLeases() {
    return inner.hasLeases();
  }

  @Override
  public boolean mayKeepContent(InodeId inode, long sinceNanos) {
    return inner.mayKeepContent(inode, sinceNanos);
  }

  @Override
  public void onInvalidate(InvalidationListener listener) {
    inner.onInvalidate(listener);
  }

  @Override
  public void unlockAll(OpenFile file, long lockOwner) {
    log.done(
        () -> inner.unlockAll(file, lockOwner),
        "unlock",
        file.inode(),
        Long.toHexString(lockOwner));
  }

  @Override
  public void allocate(OpenFile file, int mode, long offset, long length) {
    log.done(
        () -> inner.allocate(file, mode, offset, length),
        "fallocate",
        file.inode(),
        AccessLog.hex(mode),
        offset,
        length);
  }

  @Override
  public void flush(OpenFile file) {
    log.done(() -> inner.flush(file), "flush", file.inode());
  }

  @Override
  public void sync(OpenFile file, boolean dataOnly) {
    log.done(() -> inner.sync(file, dataOnly), dataOnly ? "fdatasync" : "fsync", file.inode());
  }

  @Override
  public void release(OpenFile file) {
    log.done(() -> inner.release(file), "release", file.inode());
  }

  @Override
  public OpenDirectory openDirectory(InodeId inode) {
    return log.logged(
        () -> inner.openDirectory(inode), directory -> AccessLog.DONE, "opendir", inode);
  }

  @Override
  public void readDirectory(OpenDirectory directory, long cookie, EntrySink entries) {
    logListing(
        directory,
        cookie,
        count ->
            inner.readDirectory(
                directory,
                cookie,
                (name, at, attributes) -> count.test(entries.accept(name, at, attributes))));
  }

  @Override
  public void readDirectory(
      OpenDirectory directory, long cookie, EntrySink entries, NameSink names) {
    logListing(
        directory,
        cookie,
        count ->
            inner.readDirectory(
                directory,
                cookie,
                (name, at, attributes) -> count.test(entries.accept(name, at, attributes)),
                (name, at, inode, type) -> count.test(names.accept(name, at, inode, type))));
  }

  /** The listing passes each result of a sink through the predicate, which counts the entries. */
  private void logListing(
      OpenDirectory directory, long cookie, Consumer<Predicate<Boolean>> listing) {
    AtomicInteger taken = new AtomicInteger();
    String _ =
        log.logged(
            () -> {
              listing.accept(isTaken -> isTaken && taken.incrementAndGet() > 0);
              return taken + " entries";
            },
            result -> result,
            "readdir",
            directory.inode(),
            cookie);
  }

  @Override
  public void syncAll() {
    log.done(inner::syncAll, "syncfs");
  }

  @Override
  public void syncDirectory(InodeId inode) {
    log.done(() -> inner.syncDirectory(inode), "fsyncdir", inode);
  }

  @Override
  public void releaseDirectory(OpenDirectory directory) {
    log.done(() -> inner.releaseDirectory(directory), "releasedir", directory.inode());
  }

  @Override
  public ByteString getXattr(InodeId inode, ByteString name) {
    return log.logged(
        () -> inner.getXattr(inode, name),
        ByteString::toString,
        "getxattr",
        inode,
        AccessLog.text(name));
  }

  @Override
  public List<ByteString> listXattrs(InodeId inode) {
    return log.logged(
        () -> inner.listXattrs(inode), names -> names.size() + " names", "listxattr", inode);
  }

  @Override
  public void setXattr(
      InodeId inode, ByteString name, ByteString value, int flags, Credentials credentials) {
    log.done(
        () -> inner.setXattr(inode, name, value, flags, credentials),
        "setxattr",
        inode,
        AccessLog.text(name),
        value,
        flags);
  }

  @Override
  public void removeXattr(InodeId inode, ByteString name, Credentials credentials) {
    log.done(
        () -> inner.removeXattr(inode, name, credentials),
        "removexattr",
        inode,
        AccessLog.text(name));
  }

  @Override
  public FilesystemStatistics statistics() {
    return log.logged(inner::statistics, FilesystemStatistics::toString, "statfs");
  }

  @Override
  public FilesystemStatistics statistics(InodeId asked) {
    return log.logged(() -> inner.statistics(asked), FilesystemStatistics::toString, "statfs");
  }

  @Override
  public void close(Duration within) {
    log.done(() -> inner.close(within), "close", within);
  }

  @Override
  public List<String> unsavedFiles() {
    return inner.unsavedFiles();
  }

  @Override
  public void close() {
    log.done(inner::close, "close");
  }

  private Attributes node(Supplier<Attributes> call, String name, Object... arguments) {
    return log.logged(call, found -> found.inode().toString(), name, arguments);
  }

  @Override
  public void unlink(InodeId parent, FileName name, Credentials credentials, int process) {
    log.done(() -> inner.unlink(parent, name, credentials, process), "unlink", parent, name);
  }

  @Override
  public void removeDirectory(InodeId parent, FileName name, Credentials credentials, int process) {
    log.done(
        () -> inner.removeDirectory(parent, name, credentials, process), "rmdir", parent, name);
  }

  @Override
  public void beginListing(InodeId directory, IntSupplier process) {
    inner.beginListing(directory, process);
  }

  @Override
  public long inodeNumber(Attributes attributes) {
    return inner.inodeNumber(attributes);
  }

  @Override
  public ByteString getServiceAttribute(InodeId inode, ByteString name, Credentials user) {
    return log.logged(
        () -> inner.getServiceAttribute(inode, name, user),
        value -> value.length() + " bytes",
        "getxattr",
        inode,
        name);
  }

  @Override
  public void setServiceAttribute(
      InodeId inode, ByteString name, ByteString value, Credentials user) {
    log.done(() -> inner.setServiceAttribute(inode, name, value, user), "setxattr", inode, name);
  }
}
