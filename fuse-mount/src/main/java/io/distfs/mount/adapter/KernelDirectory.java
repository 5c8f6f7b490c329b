package io.distfs.mount.adapter;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The kernel's nodes of one directory, usually just one. Guarded by {@link DirectoryNodes}. */
final class KernelDirectory {
  /** The most recently placed node comes first. */
  final List<Node> nodes = new ArrayList<>(1);

  /** Until then the kernel may cache attributes or entries of one of the nodes. */
  long cachedUntilNanos;

  /** One inode in the kernel, and the position of its only dentry. */
  static final class Node {
    final long id;

    /** References that the kernel has not yet forgotten. */
    long lookups;

    long parent;

    /** Where the dentry still is if its move failed. Equals {@link #parent} unless it is moving. */
    long formerParent;

    Node(long id, long parent) {
      this.id = id;
      settle(parent);
    }

    /** Whether the kernel may have failed to move the dentry. */
    boolean isMoving() {
      return formerParent != parent;
    }

    void moveTo(long target) {
      if (target != parent) {
        formerParent = parent;
        parent = target;
      }
    }

    void settle(long at) {
      parent = at;
      formerParent = at;
    }
  }

  KernelDirectory(long nowNanos) {
    this.cachedUntilNanos = nowNanos;
  }

  boolean isSplit() {
    return nodes.size() > 1;
  }

  @Nullable Node withId(long id) {
    for (Node node : nodes) {
      if (node.id == id) {
        return node;
      }
    }
    return null;
  }

  /** The node whose dentry may be in this parent, else the newest one. There must be one. */
  Node nearest(long parent) {
    for (Node node : nodes) {
      if (node.parent == parent || node.formerParent == parent) {
        return node;
      }
    }
    return nodes.getFirst();
  }

  Node add(long id, long parent) {
    nodes.addFirst(new Node(id, parent));
    return nodes.getFirst();
  }
}
