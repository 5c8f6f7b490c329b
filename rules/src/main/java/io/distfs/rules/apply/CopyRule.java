package io.distfs.rules.apply;

import io.distfs.rules.inode.NewNode;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Copies inodes out of snapshots, for clone and restore. Confined to one command. */
final class CopyRule {
  /** A command ends once it has written about so much: all of an entry's changes are in memory. */
  private static final int BYTES_MAX = 2 << 20;

  /** Charged for each row; a command thus copies 4,096 extents at most. */
  private static final int ROW_BYTES = 512;

  private final Transition transition;
  private final MetaReader reader;
  private final Map<InodeId, InodeId> copies = new HashMap<>();
  private long bytes;

  CopyRule(Transition transition) {
    this.transition = transition;
    this.reader = transition.withSnapshots().reader();
  }

  Result nodes(Mutation.CopyNodes command) {
    return asManyAsFit(command.nodes(), this::copyNode);
  }

  Result attributes(Mutation.CopyAttributes command) {
    return asManyAsFit(
        command.pairs(),
        pair -> {
          Inode source = source(pair.source());
          Inode target = transition.named(pair.target());
          Refusal.when(source.type() != target.type(), Errno.EINVAL);
          FlagRule.requireChangeable(target);
          copyAttributes(source, target);
          return target;
        });
  }

  private <T> Result asManyAsFit(List<T> items, Function<T, Inode> copy) {
    Refusal.when(items.isEmpty(), Errno.EINVAL);
    int done = 0;
    Inode last;
    do {
      last = copy.apply(items.get(done++));
    } while (done < items.size() && bytes < BYTES_MAX);
    return new Result.Advanced(last.attributes(), done);
  }

  /** A live source could have changes that a mount has not sent yet. */
  private Inode source(InodeId id) {
    Refusal.when(!transition.isInSnapshot(id), Errno.EINVAL);
    return transition.source(id);
  }

  private Inode copyNode(Mutation.CopyNodes.Node node) {
    Inode source = source(node.source());
    Inode parent = transition.directory(copies.getOrDefault(node.directory(), node.directory()));
    Refusal.when(transition.records().dentry(parent.id, node.name()) != null, Errno.EEXIST);
    Directories.checkAdding(parent);
    Refusal.when(transition.counters().nextInode >= SnapshotIds.INODE_MAX, Errno.ENOSPC);
    Inode copy = new Inode(new InodeId(transition.counters().nextInode++));
    copy.nlink = 1;
    copy.size = source.size;
    copy.rdev = source.rdev;
    copy.target = source.target;
    copy.btime = transition.now();
    transition.add(copy);
    copyAttributes(source, copy);
    if (copy.isDirectory()) {
      copy.nlink = NewNode.EMPTY_DIRECTORY_LINKS;
      copy.nextCookie = DirectoryEntry.FIRST_COOKIE;
      parent.nlink++;
      if (transition.level() >= Level.SAFE_DEFAULTS) {
        copies.put(source.id, copy.id);
      }
    }
    copy.contentVersion = source.contentVersion;
    if (source.allocatedBytes > 0) {
      copySegments(source, copy);
    }
    Directories.add(transition, parent, node.name(), copy);
    return copy;
  }

  private void copySegments(Inode source, Inode copy) {
    try (SegmentScan scan = new SegmentScan(reader, source.id, 0, source.size)) {
      for (Segment segment = scan.next(); segment != null; segment = scan.next()) {
        if (bytes >= BYTES_MAX) {
          copy.size = segment.offset();
          break;
        }
        if (segment instanceof Extent extent) {
          Blocks.addReferences(transition, extent.block(), 1);
        }
        Contents.put(transition, copy, segment);
        bytes += ROW_BYTES;
      }
    }
    bytes += copy.inlineBytes;
    Refusal.when(
        copy.inlineBytes > 0 && transition.counters().inlineBytes > Limits.INLINE_TOTAL_BYTES_MAX,
        Errno.E2BIG);
  }

  private void copyAttributes(Inode source, Inode target) {
    target.mode = source.mode;
    target.uid = source.uid;
    target.gid = source.gid;
    target.flags = source.flags & ~(InodeFlags.IMMUTABLE | InodeFlags.APPEND_ONLY);
    target.atime = source.atime;
    target.mtime = source.mtime;
    target.ctime = transition.now();
    transition.touch(target);
    forEachXattr(target, (name, _) -> Xattrs.remove(transition.transaction(), target, name));
    forEachXattr(
        source, (name, value) -> Xattrs.put(transition.transaction(), target, name, value));
  }

  private void forEachXattr(Inode inode, BiConsumer<ByteString, ByteString> visitor) {
    if (inode.xattrBytes == 0) {
      return;
    }
    bytes += inode.xattrBytes;
    try (MetaReader.Cursor rows =
        reader.scan(Table.XATTR, Keys.of(inode.id), Keys.after(inode.id))) {
      while (rows.next()) {
        bytes += ROW_BYTES;
        visitor.accept(ByteString.wrap(Keys.tail(rows.key())), Xattrs.decodeValue(rows.value()));
      }
    }
  }
}
