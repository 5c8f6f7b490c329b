package io.distfs.rules.inode;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import java.util.OptionalInt;

/** What a mode or an access list allows, for the few calls that the kernel does not judge. */
public enum Permission {
  READ(4),
  WRITE(2),
  SEARCH(1);

  private static final int OWNER_SHIFT = 6;
  private static final int GROUP_SHIFT = 3;

  private final int bit;

  Permission(int bit) {
    this.bit = bit;
  }

  /**
   * By the algorithm of acl(5).
   *
   * @param acl the inode's access list as stored; empty if it has none
   */
  public boolean isGranted(Attributes inode, ByteString acl, Credentials who) {
    if (who.isRoot()) {
      return true;
    }
    if (who.uid() == inode.uid()) {
      return ((inode.mode() >> OWNER_SHIFT) & bit) != 0;
    }
    AccessList list = AccessList.parse(acl);
    OptionalInt named = list == null ? OptionalInt.empty() : list.grantedTo(who, inode.gid());
    int group = inode.mode() >> GROUP_SHIFT; // with a list, its mask
    if (named.isPresent()) {
      return (named.getAsInt() & group & bit) != 0;
    }
    return ((who.inGroup(inode.gid()) ? group : inode.mode()) & bit) != 0;
  }
}
