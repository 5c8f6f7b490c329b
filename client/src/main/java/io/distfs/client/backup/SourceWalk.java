package io.distfs.client.backup;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Walks a snapshot breadth first into a {@link BackupWriter}, reading ahead. A file whose data
 * gives EIO is omitted; any other failure ends the walk. Not thread-safe.
 */
final class SourceWalk implements AutoCloseable {
  /** The client keeps the map of an open file, so a large one is reopened after so many chunks. */
  static final int CHUNKS_PER_OPEN = 4096;

  private static final int STEPS_MAX = 96;
  private static final int AHEAD_BYTES_MAX = 8 << 20;
  private static final int XATTR_BYTES_MAX = 256 << 10;
  private static final FileName ROOT_NAME = FileName.of("root");

  private final SourceFiles source;
  private final ParentIndex parent;
  private final BackupWriter writer;
  private final boolean excludesNoDump;
  private final Pipeline reads = new Pipeline(STEPS_MAX, AHEAD_BYTES_MAX);
  private final DirectoryPaths directories = new DirectoryPaths();
  private final DiskMap linked = new DiskMap();
  private Vfs.@Nullable OpenFile open;
  private int chunksSinceOpen;

  /** The rest of this file is not read, since each failure may take the whole deadline. */
  private volatile long unreadableInode;

  SourceWalk(SourceFiles source, ParentIndex parent, BackupWriter writer, boolean excludesNoDump) {
    this.excludesNoDump = excludesNoDump;
    this.source = source;
    this.parent = parent;
    this.writer = writer;
  }

  void run(InodeId root) {
    visit(Item.NO_PARENT, ROOT_NAME, source.attributes(root));
    for (Item.Link directory : directories.all()) {
      InodeId inode = SnapshotIds.of(SnapshotIds.slot(root), new InodeId(directory.inode()));
      long cookie = 0;
      Answer.Listing page;
      do {
        page = source.list(inode, cookie);
        for (DirectoryEntry entry : page.entries()) {
          Attributes attributes = Objects.requireNonNull(entry.attributes());
          if (!excludesNoDump || (attributes.flags() & InodeFlags.NO_DUMP) == 0) {
            visit(directory.inode(), entry.name(), attributes);
          }
          cookie = entry.cookie();
        }
      } while (!page.end());
    }
    reads.drain();
  }

  private void visit(long directory, FileName name, Attributes attributes) {
    var link = new Item.Link(directory, name, SnapshotIds.live(attributes.inode()).value());
    if (attributes.type() == FileType.DIRECTORY) {
      directories.add(link);
    } else if (attributes.nlink() > 1) {
      if (linked.contains(DiskMap.Key.of(link.inode()))) {
        reads.then(() -> writer.add(link));
        return;
      }
      linked.put(DiskMap.Key.of(link.inode()), 0);
    }
    if (SourceFiles.isPlain(attributes)) {
      reads.then(() -> writer.add(source.describe(link, attributes)));
    } else {
      reads.submit(XATTR_BYTES_MAX, () -> source.describe(link, attributes), writer::add);
    }
    if (attributes.type() == FileType.REGULAR) {
      visitContent(link, attributes);
      reads.then(() -> writer.add(new Item.End()));
    }
  }

  private void visitContent(Item.Link link, Attributes file) {
    Iterator<Item> known = parent.unchanged(link.inode(), Item.Stat.of(file));
    long size = file.size();
    if (known != null) {
      reads.then(
          () -> {
            while (known.next() instanceof Item.Chunk chunk) {
              writer.add(chunk);
            }
          });
    } else if (size > 0
        && size <= Item.Chunk.BYTES_MAX
        && file.content().allocatedBytes() >= size) {
      read(link, file.inode(), size, () -> source.readAll(file));
    } else {
      source.runs(
          file,
          run -> {
            Vfs.OpenFile opened = opened(file.inode());
            read(link, file.inode(), run.length(), () -> source.read(opened, run));
          });
      release();
    }
  }

  private Vfs.OpenFile opened(InodeId file) {
    if (++chunksSinceOpen > CHUNKS_PER_OPEN) {
      release();
      reads.drain();
    }
    if (open == null) {
      open = source.client().open(file, false);
    }
    return open;
  }

  private void release() {
    Vfs.OpenFile file = open;
    if (file != null) {
      reads.then(() -> source.client().vfs().release(file));
    }
    open = null;
    chunksSinceOpen = 0;
  }

  /** A failure is worded on this thread, which owns the paths. */
  private void read(Item.Link link, InodeId file, long bytes, Supplier<SourceFiles.Data> reading) {
    reads.<Runnable>submit(
        bytes,
        () -> {
          if (unreadableInode == link.inode()) {
            return () -> {};
          }
          try {
            SourceFiles.Data data = reading.get();
            return () -> add(data);
          } catch (FsException e) {
            return () -> fail(link, file, e);
          }
        },
        Runnable::run);
  }

  private void fail(Item.Link link, InodeId file, FsException cause) {
    if (cause.errno() == Errno.EIO) {
      if (unreadableInode != link.inode()) {
        Attributes _ = source.attributes(file); // throws if the cluster or the snapshot is gone
        unreadableInode = link.inode();
        writer.omit(directories.of(link), cause.detail());
      }
      return;
    }
    throw new FsException(
        cause.errno(),
        "cannot read %s (%s); see 'distfs health'"
            .formatted(directories.of(link), cause.getMessage()),
        cause);
  }

  private void add(SourceFiles.Data data) {
    Item.Range known = parent.find(data.sha256());
    writer.add(
        new Item.Chunk(
            data.offset(),
            data.bytes().length(),
            data.sha256(),
            known != null ? known : writer.store(data)));
  }

  @Override
  public void close() {
    reads.close();
    directories.close();
    linked.close();
  }
}
