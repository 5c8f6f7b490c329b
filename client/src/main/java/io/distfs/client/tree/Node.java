package io.distfs.client.tree;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Versions;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What the tree operations need of an inode's attributes; they may hold a great many. */
record Node(
    InodeId inode,
    long version,
    boolean isDirectory,
    int links,
    long size,
    int flags,
    int uid,
    int gid,
    long allocatedBytes) {
  static Node of(Attributes attributes) {
    return new Node(
        attributes.inode(),
        attributes.version(),
        attributes.type() == FileType.DIRECTORY,
        attributes.nlink(),
        attributes.size(),
        attributes.flags(),
        attributes.uid(),
        attributes.gid(),
        attributes.content().allocatedBytes());
  }

  boolean isLinked() {
    return !isDirectory && links > 1;
  }

  static Node of(DirectoryEntry entry) {
    return of(Objects.requireNonNull(entry.attributes()));
  }

  static Node read(TreeAccess access, InodeId inode) {
    return of(((Answer.Node) access.query(new Query.GetAttributes(inode))).attributes());
  }

  /** Null if there is no such entry. */
  static @Nullable Node lookUp(TreeAccess access, InodeId directory, FileName name) {
    Answer.Chain chain = (Answer.Chain) access.query(new Query.Lookup(directory, List.of(name), 0));
    return chain.steps().isEmpty() ? null : of(chain.steps().getFirst());
  }

  InodeId live() {
    return SnapshotIds.live(inode);
  }

  /** Whether both are one version of one inode, in whichever snapshots. */
  boolean isSame(@Nullable Node other) {
    return other != null
        && live().equals(other.live())
        && Versions.areEquivalent(version, other.version);
  }
}
