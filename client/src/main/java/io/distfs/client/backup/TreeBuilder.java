package io.distfs.client.backup;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a tree in a {@link PartialRestore}, many files at a time so that they share log entries.
 * Hard links, the attributes of directories and flags wait until all nodes exist: so nothing
 * inherits an ACL, meets a quota, or changes a restored mtime. Not thread-safe.
 */
final class TreeBuilder implements TreeSink, AutoCloseable {
  private static final int STEPS_MAX = 64;
  private static final int HELD_BYTES_MAX = 8 << 20;

  /** Set before the data is written, which might not fit otherwise. */
  private static final Set<Setting> OF_WRITES =
      Set.of(Setting.COMPRESSION, Setting.DEDUP, Setting.PACK, Setting.CLASS_AFTER);

  private final TargetFiles target;
  private final PartialRestore partial;
  private final InodeId top;
  private final RestoreSpace space;
  private final Leftovers leftovers;
  private final Pipeline changes = new Pipeline(STEPS_MAX, HELD_BYTES_MAX);

  /** From the backup's inode numbers to the new ones, for the nodes that are needed again. */
  private final DiskMap inodes = new DiskMap();

  private final Spool<Item.Link> links = Spool.of(Item.Link.class);
  private final Spool<Item.Node> unfinished = Spool.of(Item.Node.class);
  private Item.@Nullable Node root;

  /** In place of a root, if one file is restored. */
  private Item.@Nullable Node single;

  /** The current file's data if it is a single chunk; a longer file is open instead. */
  private ByteString whole = ByteString.EMPTY;

  private Vfs.@Nullable OpenFile open;
  private long chunks;

  TreeBuilder(TargetFiles target, PartialRestore partial, RestoreSpace space) {
    this.target = target;
    this.partial = partial;
    this.space = space;
    top = partial.top();
    leftovers = new Leftovers(target, top);
    inodes.put(DiskMap.Key.of(Item.TOP), top.value());
  }

  @Override
  public Predicate<Item.Chunk> expect(Item.Node node) {
    return partial.isResumed() ? leftovers.expect(node) : _ -> false;
  }

  @Override
  public void node(Item.Node node) {
    if (node.link().parent() == Item.TOP) {
      single = node;
    }
    if (node.link().parent() == Item.NO_PARENT) {
      root = node;
      inodes.put(DiskMap.Key.of(node.inode()), top.value());
      prepareDirectory(top, node);
    } else if (node.type() != FileType.REGULAR) {
      InodeId parent = parent(node.link());
      submit(
          node,
          0,
          () ->
              Objects.requireNonNullElseGet(
                  leftover(parent, node), () -> target.make(parent, node)));
    }
  }

  private void prepareDirectory(InodeId inode, Item.Node node) {
    target.setSettings(inode, node, OF_WRITES::contains);
    space.setClass(inode, node);
  }

  private @Nullable InodeId leftover(InodeId parent, Item.Node node) {
    return partial.isResumed() ? target.reuse(parent, node) : null;
  }

  private Vfs.OpenFile create(InodeId parent, Item.Node file) {
    InodeId left = leftover(parent, file);
    return left == null ? target.create(parent, file) : target.client().open(left, true);
  }

  private void flush() {
    changes.drain();
    if (open != null) {
      target.client().vfs().sync(open, false);
    }
  }

  @Override
  public void data(Item.Node file, long offset, ByteString bytes) {
    space.reserve(bytes.length(), this::flush);
    if (bytes.length() == file.stat().size()) {
      whole = bytes;
      return;
    }
    if (open == null) {
      open = create(parent(file.link()), file);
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
            Vfs.OpenFile made = written != null ? written : create(parent, file);
            if (bytes.length() > 0) {
              target.write(made, 0, bytes);
            }
            return target.close(made);
          });
    } else {
      if (written != null) {
        InodeId _ = target.close(written);
      }
      Attributes left = target.find(parent, file.link().name());
      if (left != null && !Leftovers.isFinished(left, file)) {
        target.mutate(new Mutation.Unlink(parent, file.link().name(), Credentials.ROOT));
      }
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
            prepareDirectory(made, node);
          } else {
            target.setAttributes(made, node);
          }
          return made;
        },
        made -> {
          boolean isUnfinished =
              isDirectory || (node.stat().flags() != 0 && node.link().parent() != Item.TOP);
          if (isUnfinished) {
            unfinished.add(node);
          }
          if (isUnfinished || node.stat().links() > 1 || node.link().parent() == Item.TOP) {
            inodes.put(DiskMap.Key.of(node.inode()), made.value());
          }
        });
  }

  private InodeId parent(Item.Link entry) {
    var key = DiskMap.Key.of(entry.parent());
    if (!inodes.contains(key)) {
      changes.drain();
      if (!inodes.contains(key)) { // it was in a damaged tree object
        FileName name = FileName.of(DirectoryPaths.substitute(entry.parent()));
        Attributes left = target.find(top, name);
        inodes.put(key, (left == null ? target.makeDirectory(top, name) : left.inode()).value());
      }
    }
    return restored(entry.parent());
  }

  private InodeId restored(long inode) {
    return new InodeId(inodes.get(DiskMap.Key.of(inode)));
  }

  /** Does what has waited. The root's flags follow its rename, which they may forbid. */
  void finish() {
    changes.drain();
    for (Item.Link link : links) {
      var mutation =
          new Mutation.Link(restored(link.inode()), parent(link), link.name(), Credentials.ROOT);
      changes.run(
          0,
          () -> {
            if (!partial.isResumed() || target.find(mutation.newParent(), link.name()) == null) {
              target.mutate(mutation);
            }
          });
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
    publish();
  }

  private void publish() {
    if (single != null) {
      partial.publish(single.link().name());
      if (inodes.contains(DiskMap.Key.of(single.inode()))) {
        target.setFlags(restored(single.inode()), single);
      }
      return;
    }
    partial.unmark();
    if (root != null) {
      finishDirectory(top, root);
    }
    partial.publish();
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
    leftovers.close();
  }
}
