package io.distfs.client.nio;

import io.distfs.client.call.CompoundCall;
import io.distfs.client.path.Entry;
import io.distfs.client.vfs.Vfs;
import io.distfs.rules.inode.Permission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An open file, or a directory that is open so that it can be forced. Errors are {@link
 * FsException}s. Thread-safe; blocks.
 */
final class Descriptor {
  /** As much as the kernel passes at once, and as an append keeps together. */
  private static final int CHUNK_BYTES = 1 << 20;

  private final Tree tree;
  private final Vfs vfs;
  private final Options.Open how;
  private final InodeId inode;
  private final Vfs.@Nullable OpenFile file;

  private Descriptor(Tree tree, Options.Open how, InodeId inode, Vfs.@Nullable OpenFile file) {
    this.tree = tree;
    this.vfs = tree.vfs();
    this.how = how;
    this.inode = inode;
    this.file = file;
  }

  static Descriptor open(DistfsPath path, Options.Open how, int mode) throws IOException {

    Tree tree = path.getFileSystem().tree();
    try {
      return tree.at(
          path,
          how.followsLinks(),
          entry -> {
            Vfs.OpenFile file =
                how.isExclusive() || (how.creates() && entry.found() == null)
                    ? create(tree, entry, how, mode)
                    : openExisting(tree, entry.existing(), how);
            return new Descriptor(
                tree, how, file == null ? entry.existing().inode() : file.inode(), file);
          });
    } catch (FileSystemException e) {
      if (!how.followsLinks() && !how.isExclusive() && Failures.has(e, Errno.ELOOP)) {
        throw new IOException(e.getMessage() + ", and links are not to be followed", e);
      }
      throw e;
    }
  }

  private static Vfs.OpenFile create(Tree tree, Entry entry, Options.Open how, int mode) {
    try {
      return tree.vfs()
          .create(
              entry.parent().inode(),
              tree.nameToAdd(entry),
              tree.newMode(mode),
              how.creationFlags(),
              tree.credentials());
    } catch (FsException e) {
      if (e.errno() == Errno.EEXIST && !how.isExclusive()) {
        throw new FsException(Errno.ESTALE, "another client has just created the file", e);
      }
      throw e;
    }
  }

  /** Null for a directory. */
  private static Vfs.@Nullable OpenFile openExisting(
      Tree tree, Attributes found, Options.Open how) {
    if (found.type() == FileType.SYMLINK) {
      throw new FsException(Errno.ELOOP, "the file is a symbolic link");
    }
    if (found.type() == FileType.DIRECTORY && how.writes()) {
      throw new FsException(Errno.EISDIR, "it cannot be opened for writing");
    }
    if (how.reads() && how.writes()) {
      tree.permissions().require(found, Permission.READ, Permission.WRITE);
    } else {
      tree.permissions().require(found, how.reads() ? Permission.READ : Permission.WRITE);
    }
    if (found.type() == FileType.DIRECTORY) {
      return null;
    }
    if (found.type() != FileType.REGULAR) {
      throw new FsException(Errno.ENXIO, "a " + found.type() + " can be opened only on a mount");
    }
    return CompoundCall.call(
        () -> {
          if (how.truncates()) {
            dropPrivileges(tree, found.inode());
          }
          return tree.vfs().open(found.inode(), how.flags(), tree.credentials());
        });
  }

  private static void dropPrivileges(Tree tree, InodeId inode) {
    if (tree.permissions().isRoot()) {
      tree.vfs().dropCapability(inode);
    } else {
      boolean _ = tree.vfs().dropPrivileges(inode, tree::credentials);
    }
  }

  InodeId inode() {
    return inode;
  }

  boolean isDirectory() {
    return file == null;
  }

  private Vfs.OpenFile file() {
    if (file == null) {
      throw new FsException(Errno.EISDIR, "only a regular file has content and locks");
    }
    return file;
  }

  long size() {
    return vfs.getAttributes(inode).size();
  }

  /** Fills the buffers, unless the file ends. A failure leaves their positions, for a retry. */
  long read(long offset, List<ByteBuffer> destinations) {
    long total = 0;
    for (ByteBuffer chunk : chunks(destinations)) {
      int wanted = chunk.remaining();
      int count = vfs.read(file(), offset + total, chunk);
      total += count;
      if (count < wanted) {
        break;
      }
    }
    skip(destinations, total);
    return total;
  }

  /**
   * Takes all bytes. A failure leaves the buffers' positions, for a retry; only what has been
   * appended is skipped. As on Linux, a file that is open for appending ignores the offset.
   */
  long write(long offset, List<ByteBuffer> sources) {
    List<ByteBuffer> chunks = chunks(how.appends() ? joined(sources) : sources);
    if (!chunks.isEmpty()) {
      dropPrivileges(tree, inode);
    }
    long total = 0;
    for (ByteBuffer chunk : chunks) {
      int count = vfs.write(file(), how.appends() ? Vfs.AT_END : offset + total, chunk);
      total += count;
      skip(sources, how.appends() ? count : 0);
    }
    syncIfAsked();
    skip(sources, how.appends() ? 0 : total);
    return total;
  }

  /** A small append is one write, so that no other client's bytes come between its parts. */
  private static List<ByteBuffer> joined(List<ByteBuffer> sources) {
    long length = sources.stream().mapToLong(ByteBuffer::remaining).sum();
    if (sources.size() == 1 || length > CHUNK_BYTES) {
      return sources;
    }
    ByteBuffer joined = ByteBuffer.allocate((int) length);
    sources.forEach(source -> joined.put(source.duplicate()));
    return List.of(joined.flip());
  }

  private static List<ByteBuffer> chunks(List<ByteBuffer> buffers) {
    List<ByteBuffer> chunks = new ArrayList<>();
    for (ByteBuffer buffer : buffers) {
      for (long at = buffer.position(); at < buffer.limit(); at += CHUNK_BYTES) {
        chunks.add(buffer.slice((int) at, (int) Math.min(CHUNK_BYTES, buffer.limit() - at)));
      }
    }
    return chunks;
  }

  private static void skip(List<ByteBuffer> buffers, long count) {
    long left = count;
    for (ByteBuffer buffer : buffers) {
      int step = (int) Math.min(left, buffer.remaining());
      buffer.position(buffer.position() + step);
      left -= step;
    }
  }

  boolean canCloneTo(Descriptor target) {
    return tree.equals(target.tree) && !inode.equals(target.inode) && !target.how.appends();
  }

  /** Shares the blocks of a range, up to the end of this file. */
  long cloneTo(long offset, long count, Descriptor target, long targetOffset) {
    dropPrivileges(tree, target.inode);
    long wanted = Math.min(count, size() - offset);
    long total = 0;
    while (total < wanted) {
      long cloned =
          vfs.copyRange(
              file(), offset + total, target.file(), targetOffset + total, wanted - total);
      if (cloned == 0) {
        break;
      }
      total += cloned;
    }
    target.syncIfAsked();
    return total;
  }

  void truncate(long size) {
    CompoundCall.run(
        () -> {
          dropPrivileges(tree, inode);
          Attributes _ =
              vfs.setAttributes(inode, file(), AttributeChange.ofSize(size), tree.credentials());
          syncIfAsked();
        });
  }

  private void syncIfAsked() {
    if (how.syncs()) {
      sync(!how.syncsAll());
    }
  }

  void sync(boolean dataOnly) {
    if (file == null) {
      vfs.syncDirectory(inode);
    } else {
      vfs.sync(file, dataOnly);
    }
  }

  void lock(FileLock lock, boolean waits) {
    vfs.lock(file(), lock, waits);
  }

  /** Whether a lock was lost with the session. Every operation on the file then reports that. */
  boolean hasLostLocks() {
    try {
      int _ = vfs.read(file(), 0, ByteBuffer.allocate(0));
      return false;
    } catch (FsException e) {
      return e.errno() == Errno.EIO;
    }
  }

  /** Commits what was written, and then releases the owner's locks. */
  void close(long lockOwner) {
    if (file != null) {
      try {
        vfs.closeDescriptor(file, lockOwner);
      } finally {
        vfs.release(file);
      }
    }
  }
}
