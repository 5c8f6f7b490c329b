package io.distfs.client.backup;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a tree in a new directory, many files at a time so that they share log entries. Hard
 * links, the attributes of directories and flags wait until all nodes exist: so nothing inherits an
 * ACL, meets a quota, or changes a restored mtime. Not thread-safe.
 */
final class TreeBuilder implements TreeSink, AutoCloseable {
  private static final int STEPS_MAX = 64;
  private static final int HELD_BYTES_MAX = 8 << 20;

  /** Set before the data is written, which might not fit otherwise. */
  private static final Set<Setting> OF_WRITES = Set.of(Setting.COMPRESSION, Setting.DEDUP);

  private final TargetFiles target;
  private final InodeId top;
  private final Pipeline changes = new Pipeline(STEPS_MAX, HELD_BYTES_MAX);

  /** From the backup's inode numbers to the new ones, for the nodes that are needed again. */
  private final DiskMap inodes = new DiskMap();

  private final Spool<Item.Link> links = Spool.of(Item.Link.class);
  private final Spool<Item.Node> unfinished = Spool.of(Item.Node.class);
  private Item.@Nullable Node root;

  /** The current file's data if it is a single chunk; a longer file is open instead. */
  private ByteString whole = ByteString.EMPTY;

  private Vfs.@Nullable OpenFile open;
  private long chunks;

  TreeBuilder(TargetFiles target, InodeId top) {
    this.target = target;
    this.top = top;
  }

  @Override
  public void node(Item.Node node) {
    if (node.link().parent() == Item.NO_PARENT) {
      root = node;
      inodes.put(DiskMap.Key.of(node.inode()), top.value());
      target.setSettings(top, node, OF_WRITES::contains);
    } else if (node.type() != FileType.REGULAR) {
      InodeId parent = parent(node.link());
      submit(node, 0, () -> target.make(parent, node));
    }
  }

  @Override
  public void data(Item.Node file, long offset, ByteString bytes) {
    if (bytes.length() == file.stat().size()) {
      whole = bytes;
      return;
    }
    if (open == null) {
      open = target.create(parent(file.link()), file);
    } else if (++chunks % SourceWalk.CHUNKS_PER_OPEN == 0) {
      open = target.client().open(target.close(open), true);
    }
    target.write(open, offset, bytes);
  }

  @Override
  public void end(Item.Node file, boolean isWhole) {
    InodeId parent = parent(file.link());
    Vfs.OpenFile written = open;
    ByteString bytes = whole;
    open = null;
    whole = ByteString.EMPTY;
    if (isWhole) {
      submit(
          file,
          bytes.length(),
          () -> {
            Vfs.OpenFile made = written != null ? written : target.create(parent, file);
            if (bytes.length() > 0) {
              target.write(made, 0, bytes);
            }
            return target.close(made);
          });
    } else if (written != null) {
      InodeId _ = target.close(written);
      target.mutate(new Mutation.Unlink(parent, file.link().name(), Credentials.ROOT));
    }
  }

  @Override
  public void link(Item.Link link) {
    links.add(link);
  }

  private void submit(Item.Node node, int bytes, Supplier<InodeId> making) {
    boolean isDirectory = node.type() == FileType.DIRECTORY;
    changes.submit(
        (long) bytes + node.heapBytes(),
        () -> {
          InodeId made = making.get();
          if (isDirectory) {
            target.setSettings(made, node, OF_WRITES::contains);
          } else {
            target.setAttributes(made, node);
          }
          return made;
        },
        made -> {
          boolean isUnfinished = isDirectory || node.stat().flags() != 0;
          if (isUnfinished) {
            unfinished.add(node);
          }
          if (isUnfinished || node.stat().links() > 1) {
            inodes.put(DiskMap.Key.of(node.inode()), made.value());
          }
        });
  }

  private InodeId parent(Item.Link entry) {
    var key = DiskMap.Key.of(entry.parent());
    if (!inodes.contains(key)) {
      changes.drain();
      if (!inodes.contains(key)) { // it was in a damaged tree object
        inodes.put(
            key,
            target
                .makeDirectory(top, FileName.of(DirectoryPaths.substitute(entry.parent())))
                .value());
      }
    }
    return restored(entry.parent());
  }

  private InodeId restored(long inode) {
    return new InodeId(inodes.get(DiskMap.Key.of(inode)));
  }

  /** Does what has waited. The root's flags follow its rename, which they may forbid. */
  void finish(Mutation.Rename rename) {
    changes.drain();
    for (Item.Link link : links) {
      var mutation =
          new Mutation.Link(restored(link.inode()), parent(link), link.name(), Credentials.ROOT);
      changes.run(0, () -> target.mutate(mutation));
    }
    changes.drain();
    for (Item.Node node : unfinished) {
      InodeId inode = restored(node.inode());
      changes.run(
          node.heapBytes(),
          () -> {
            if (node.type() == FileType.DIRECTORY) {
              finishDirectory(inode, node);
            }
            target.setFlags(inode, node);
          });
    }
    changes.drain();
    if (root != null) {
      finishDirectory(top, root);
    }
    target.mutate(rename);
    if (root != null) {
      target.setFlags(top, root);
    }
  }

  private void finishDirectory(InodeId inode, Item.Node node) {
    target.setAttributes(inode, node);
    target.setSettings(
        inode, node, setting -> setting != Setting.CLASS && !OF_WRITES.contains(setting));
  }

  @Override
  public void close() {
    changes.close();
    inodes.close();
    links.close();
    unfinished.close();
  }
}
