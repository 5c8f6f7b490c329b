package io.distfs.rules.inode;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import java.util.List;

/** What a mode or an access list allows, for the few calls that the kernel does not judge. */
public enum Permission {
  READ(4),
  WRITE(2),
  SEARCH(1);

  private static final int OWNER_SHIFT = 6;
  private static final int GROUP_SHIFT = 3;
  private static final int CLASS_BITS = 7;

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
    return areGranted(bit, inode, acl, who);
  }

  /** As in access(2) and in each class of a mode. */
  public int bit() {
    return bit;
  }

  /** As {@link #isGranted} for several bits, which one entry of the list must grant together. */
  public static boolean areGranted(int bits, Attributes inode, ByteString acl, Credentials who) {
    if (who.isRoot()) {
      return true;
    }
    if (who.uid() == inode.uid()) {
      return ((inode.mode() >> OWNER_SHIFT) & bits) == bits;
    }
    int group = (inode.mode() >> GROUP_SHIFT) & CLASS_BITS; // with a list, its mask
    AccessList list =
        group == 0 ? null : AccessList.parse(acl); // Linux ignores it under an empty mask
    List<Integer> named = list == null ? List.of() : list.grantedTo(who, inode.gid());
    if (!named.isEmpty()) {
      return named.stream().anyMatch(granted -> (granted & group & bits) == bits);
    }
    return ((who.inGroup(inode.gid()) ? group : inode.mode()) & bits) == bits;
  }
}
