package io.distfs.rules.apply;

import io.distfs.rules.inode.AccessList;
import io.distfs.rules.inode.Inheritance;
import io.distfs.rules.inode.NewNode;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;

/** How an inode is born: its owner, group, permissions, access lists and times. Stateless. */
final class NewInode {

  private NewInode() {}

  /**
   * What is wished for.
   *
   * @param id out of a grant of the session
   * @param mode permission bits
   * @param umask bits to be taken from them, unless the directory has a default access list
   */
  record Wish(InodeId id, FileType type, int mode, int umask, Credentials who) {}

  /** Makes it, to be named by the caller. EINVAL if the id is not the session's to use. */
  static Inode make(Transition transition, Wish wish, Inode parent) {
    GrantRule.useInode(transition, wish.id());
    Inode node = new Inode(wish.id());
    node.mode =
        wish.type().modeBits()
            | NewNode.permissions(wish.type(), wish.mode(), parent.mode, parent.gid, wish.who());
    node.flags = NewNode.flags(parent.flags);
    node.uid = wish.who().uid();
    node.gid = NewNode.group(parent.mode, parent.gid, wish.who());
    node.atime = transition.now();
    node.mtime = transition.now();
    node.ctime = transition.now();
    node.btime = transition.now();
    node.nlink = 1;
    if (wish.type() == FileType.DIRECTORY) {
      node.nlink = NewNode.EMPTY_DIRECTORY_LINKS;
      node.size = NewNode.DIRECTORY_BYTES;
      node.nextCookie = DirectoryEntry.FIRST_COOKIE;
    }
    transition.add(node);
    AccessList parentDefault =
        AccessListRule.stored(transition.records(), parent, AccessListNames.DEFAULT);
    Inheritance inherited = Inheritance.of(node.mode, wish.umask(), parentDefault);
    node.mode = inherited.mode();
    inherited
        .xattrs()
        .forEach((name, value) -> Xattrs.put(transition.transaction(), node, name, value));
    return node;
  }
}
