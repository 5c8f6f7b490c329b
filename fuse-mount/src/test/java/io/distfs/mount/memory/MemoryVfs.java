package io.distfs.mount.memory;

import io.distfs.client.vfs.InvalidationListener;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.AttributeChange.TimeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A filesystem on the heap. Thread-safe: every call holds the object's monitor. */
public final class MemoryVfs implements Vfs {
  private static final int O_TRUNC = 01000;
  private static final int O_EXCL = 0200;
  private static final int PUNCH_HOLE_KEEP_SIZE = 3;
  private static final int XATTR_CREATE = 1;
  private static final int XATTR_REPLACE = 2;

  private final MemoryTree tree = new MemoryTree();
  private long lastOpen;
  private int greatestTransfer;
  private int writeCount;
  private final AtomicInteger commits = new AtomicInteger();
  private volatile InvalidationListener invalidations = (_, _) -> {};
  private volatile @Nullable Runnable leaseCheck;
  private int copyCount;

  /** What goes wrong here when a test wants it to. */
  public final MemoryFaults faults = new MemoryFaults();

  private final MemoryLocks locks = new MemoryLocks();

  /** An open file; each open has a number of its own. */
  private record Opened(InodeId inode, int openFlags, long number) implements OpenFile {}

  /** An open directory. */
  private record OpenedDirectory(InodeId inode) implements OpenDirectory {}

  /** Bytes of the greatest read so far. */
  public synchronized int greatestTransfer() {
    return greatestTransfer;
  }

  /** How many times something was written. */
  public synchronized int writeCount() {
    return writeCount;
  }

  /** How many times a range was copied here, not by the kernel. */
  public synchronized int copyCount() {
    return copyCount;
  }

  /** How many files are open. */
  public synchronized int openCount() {
    return tree.opens.values().stream().mapToInt(Integer::intValue).sum();
  }

  /** How many inodes exist. */
  public synchronized int inodeCount() {
    return tree.nodes.size();
  }

  @Override
  public void onInvalidate(InvalidationListener listener) {
    invalidations = listener;
  }

  /** Has the kernel drop what it has of a file, as where a lock is granted. */
  public void invalidate(InodeId inode) {
    invalidations.invalidated(inode, true);
  }

  /** A change of a name may have happened of which the front end was told that it failed. */
  public void doubt(InodeId parent, FileName name) {
    invalidations.doubted(parent, name);
  }

  @Override
  public synchronized Attributes lookup(InodeId parent, FileName name) {
    faults.beforeLookup();
    return MemoryTree.entry(tree.directory(parent), name).attributes();
  }

  @Override
  public synchronized @Nullable Attributes lastKnown(InodeId parent, FileName name) {
    Node.Entry entry = faults.isForgetful() ? null : tree.directory(parent).entries.get(name);
    return entry == null ? null : entry.node().attributes();
  }

  @Override
  public boolean mayHaveForgotten(InodeId parent, FileName name) {
    return faults.isForgetful() || lastKnown(parent, name) != null;
  }

  @Override
  public synchronized Attributes lookupPath(InodeId base, List<FileName> names) {
    Node node = tree.node(base);
    for (FileName name : names) {
      node = MemoryTree.entry(tree.directory(node.id), name);
    }
    return node.attributes();
  }

  @Override
  public synchronized Attributes parentOf(InodeId directory) {
    return tree.node(tree.directory(directory).parent).attributes();
  }

  @Override
  public synchronized Attributes getAttributes(InodeId inode) {
    return tree.node(inode).attributes();
  }

  @Override
  public synchronized Attributes setAttributes(
      InodeId inode, @Nullable OpenFile through, AttributeChange change, Credentials credentials) {
    Node node = tree.node(inode);
    if (change.mode() != null) {
      node.mode = (node.mode & FileType.MASK) | change.mode();
    }
    if (change.uid() != null) {
      node.uid = change.uid();
    }
    if (change.gid() != null) {
      node.gid = change.gid();
    }
    if (change.size() != null) {
      node.resize(Math.toIntExact(change.size()));
      node.mtime = MemoryTree.now();
    }
    node.atime = time(change.atime(), node.atime);
    node.mtime = time(change.mtime(), node.mtime);
    node.ctime = MemoryTree.now();
    return node.attributes();
  }

  @Override
  public synchronized ByteString readLink(InodeId inode) {
    Node node = tree.node(inode);
    return ByteString.copyOf(ByteBuffer.wrap(node.data, 0, node.size));
  }

  @Override
  public synchronized Attributes makeNode(
      InodeId parent, FileName name, NewMode mode, long rdev, Credentials credentials) {
    Node node = tree.make(parent, name, mode.masked(), credentials);
    node.rdev = rdev;
    return node.attributes();
  }

  @Override
  public synchronized Attributes makeSymlink(
      InodeId parent, FileName name, ByteString target, Credentials credentials) {
    Node node = tree.make(parent, name, FileType.SYMLINK.modeBits() | 0777, credentials);
    node.data = target.toByteArray();
    node.size = node.data.length;
    return node.attributes();
  }

  @Override
  public synchronized void unlink(InodeId parent, FileName name, Credentials credentials) {
    tree.unlink(parent, name, credentials);
  }

  @Override
  public synchronized void removeDirectory(InodeId parent, FileName name, Credentials credentials) {
    tree.removeDirectory(parent, name, credentials);
  }

  @Override
  public synchronized void rename(
      InodeId parent,
      FileName name,
      InodeId newParent,
      FileName newName,
      int flags,
      Credentials credentials) {
    tree.rename(parent, name, newParent, newName, flags, credentials);
  }

  @Override
  public synchronized Attributes link(
      InodeId inode, InodeId newParent, FileName newName, Credentials credentials) {
    return tree.link(inode, newParent, newName, credentials).attributes();
  }

  @Override
  public synchronized OpenFile create(
      InodeId parent, FileName name, NewMode mode, int openFlags, Credentials credentials) {
    Node.Entry existing = tree.directory(parent).entries.get(name);
    if (existing != null && (openFlags & O_EXCL) == 0) {
      return open(existing.node().id, openFlags, credentials);
    }
    Node node = tree.make(parent, name, mode.masked(), credentials);
    return open(node.id, openFlags & ~O_TRUNC, credentials);
  }

  @Override
  public synchronized OpenFile open(InodeId inode, int openFlags, Credentials credentials) {
    Node node = tree.node(inode);
    if ((openFlags & O_TRUNC) != 0) {
      node.resize(0);
      node.mtime = MemoryTree.now();
      node.ctime = node.mtime;
    }
    tree.opens.merge(inode, 1, Integer::sum);
    return new Opened(inode, openFlags, ++lastOpen);
  }

  @Override
  public int read(OpenFile file, long offset, ByteBuffer destination) {
    faults.beforeRead();
    return readNow(file, offset, destination);
  }

  private synchronized int readNow(OpenFile file, long offset, ByteBuffer destination) {
    greatestTransfer = Math.max(greatestTransfer, destination.remaining());
    Node node = tree.node(file.inode());
    int count = Math.clamp(node.size - offset, 0, destination.remaining());
    destination.put(node.data, (int) Math.min(offset, node.size), count);
    return count;
  }

  @Override
  public int write(OpenFile file, long offset, ByteBuffer source) {
    faults.beforeWrite();
    commits.incrementAndGet();
    return writeNow(file, offset, source);
  }

  @Override
  public void writeBack(OpenFile file, long offset, ByteBuffer source) {
    faults.beforeWrite();
    int _ = writeNow(file, offset, source);
  }

  @Override
  public void flushWriteBack(InodeId inode, Duration limit) {
    commits.incrementAndGet();
  }

  /** From now on the kernel caches under leases. The task runs whenever the mount checks one. */
  public void lease(Runnable onCheck) {
    leaseCheck = onCheck;
  }

  @Override
  public long believedNanos(Attributes told) {
    Runnable onCheck = leaseCheck;
    if (onCheck == null) {
      return Long.MAX_VALUE;
    }
    onCheck.run();
    return Duration.ofHours(1).toNanos();
  }

  /** Recalls an inode for a removal; returns whether its dentries have expired. */
  public boolean recallEntries(InodeId inode) {
    return invalidations.entriesRecalled(List.of(inode)).contains(inode);
  }

  /** Recalls a file's lease; returns how many commits a real client would have waited for. */
  public int recall(InodeId inode) {
    int before = commits.get();
    long _ = invalidations.recalled(inode);
    return commits.get() - before;
  }

  private synchronized int writeNow(OpenFile file, long offset, ByteBuffer source) {
    Node node = tree.node(file.inode());
    int at = offset == AT_END ? node.size : Math.toIntExact(offset);
    int count = source.remaining();
    writeCount++;
    node.resize(Math.max(node.size, at + count));
    source.get(node.data, at, count);
    node.mtime = MemoryTree.now();
    node.ctime = node.mtime;
    return count;
  }

  @Override
  public synchronized long copyRange(
      OpenFile source, long sourceOffset, OpenFile target, long targetOffset, long length) {
    copyCount++;
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(length));
    int count = readNow(source, sourceOffset, bytes);
    return count == 0 ? 0 : write(target, targetOffset, bytes.flip());
  }

  @Override
  public synchronized void allocate(OpenFile file, int mode, long offset, long length) {
    if (mode != PUNCH_HOLE_KEEP_SIZE) {
      throw new FsException(Errno.EOPNOTSUPP, "fallocate mode " + mode);
    }
    Node node = tree.node(file.inode());
    int from = (int) Math.min(offset, node.size);
    int to = (int) Math.min(offset + length, node.size);
    java.util.Arrays.fill(node.data, from, to, (byte) 0);
    node.version++;
  }

  @Override
  public boolean mayKeepContent(InodeId inode, long sinceNanos) {
    return !faults.isLeaseless();
  }

  @Override
  public void lock(OpenFile file, FileLock lock, boolean wait) {
    faults.beforeLock();
    locks.lock(file, lock, wait);
  }

  @Override
  public void flush(OpenFile file) {
    faults.beforeClose();
  }

  @Override
  public void sync(OpenFile file, boolean dataOnly) {}

  @Override
  public synchronized void release(OpenFile file) {
    locks.released(file);
    tree.opens.computeIfPresent(file.inode(), (inode, count) -> count == 1 ? null : count - 1);
    Node node = tree.node(file.inode());
    if (!tree.opens.containsKey(node.id)) {
      locks.forget(node.id);
    }
    if (node.nlink == 0 && !tree.opens.containsKey(node.id)) {
      tree.nodes.remove(node.id);
    }
  }

  @Override
  public synchronized OpenDirectory openDirectory(InodeId inode) {
    return new OpenedDirectory(tree.directory(inode).id);
  }

  @Override
  public synchronized void readDirectory(OpenDirectory directory, long cookie, EntrySink sink) {
    Node node = tree.directory(directory.inode());
    if (cookie < 1 && !sink.accept(new byte[] {'.'}, 1, node.attributes())) {
      return;
    }
    byte[] dots = {'.', '.'};
    if (cookie < 2 && !sink.accept(dots, 2, tree.node(node.parent).attributes())) {
      return;
    }
    for (Map.Entry<Long, Node.Listed> entry : node.order.tailMap(cookie, false).entrySet()) {
      Node.Listed listed = entry.getValue();
      if (!sink.accept(listed.name().bytes(), entry.getKey(), listed.node().attributes())) {
        return;
      }
    }
  }

  @Override
  public void syncDirectory(InodeId inode) {}

  @Override
  public void releaseDirectory(OpenDirectory directory) {}

  @Override
  public synchronized ByteString getXattr(InodeId inode, ByteString name) {
    ByteString value = tree.node(inode).xattrs.get(name);
    if (value == null) {
      throw new FsException(Errno.ENODATA, "no such xattr");
    }
    return value;
  }

  @Override
  public synchronized List<ByteString> listXattrs(InodeId inode) {
    return List.copyOf(tree.node(inode).xattrs.keySet());
  }

  @Override
  public synchronized void setXattr(
      InodeId inode, ByteString name, ByteString value, int flags, Credentials credentials) {
    Map<ByteString, ByteString> xattrs = tree.node(inode).xattrs;
    if (flags == XATTR_CREATE && xattrs.containsKey(name)) {
      throw new FsException(Errno.EEXIST, "xattr exists");
    }
    if (flags == XATTR_REPLACE && !xattrs.containsKey(name)) {
      throw new FsException(Errno.ENODATA, "no such xattr");
    }
    xattrs.put(name, value);
  }

  @Override
  public synchronized void removeXattr(InodeId inode, ByteString name, Credentials credentials) {
    if (tree.node(inode).xattrs.remove(name) == null) {
      throw new FsException(Errno.ENODATA, "no such xattr");
    }
  }

  @Override
  public FilesystemStatistics statistics() {
    faults.beforeAnswer();
    return new FilesystemStatistics(1L << 40, 1L << 39, inodeCount(), 1L << 32);
  }

  @Override
  public void close(Duration within) {}

  @Override
  public List<String> unsavedFiles() {
    return List.of();
  }

  @Override
  public void close() {}

  private static Timestamp time(@Nullable TimeChange change, Timestamp before) {
    return switch (change) {
      case null -> before;
      case TimeChange.Now now -> MemoryTree.now();
      case TimeChange.At at -> at.time();
    };
  }
}
