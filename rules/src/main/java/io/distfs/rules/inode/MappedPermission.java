package io.distfs.rules.inode;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.message.Need;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a key that maps users may do with an inode. Queries and writes carry no credentials, so it
 * is whatever some user of the mapping may do. An owner may do everything, since it could change
 * the mode, and a descriptor outlasts a chmod. Stateless.
 */
public final class MappedPermission {
  private static final int SET_UID = 04000;

  /** Without the group's execute bit, S_ISGID gives a program nothing. */
  private static final int SET_GID_PROGRAM = 02010;

  /** No file and no entry of an ACL has this ID. */
  private static final int UNNAMED = -1;

  private MappedPermission() {}

  /**
   * Whether the mapping permits an access.
   *
   * @param acl the inode's access list as stored, or empty; read only if it matters
   */
  public static boolean permits(
      UserMapping mapping, Need.Access access, Attributes inode, Supplier<ByteString> acl) {
    int read = Permission.READ.bit();
    int write = Permission.WRITE.bit();
    int search = Permission.SEARCH.bit();
    boolean isDirectory = inode.type() == FileType.DIRECTORY;
    IntPredicate grants =
        bits -> mapping.includesUser(inode.uid()) || grants(mapping, bits, inode, acl.get());
    return switch (access) {
      case STAT, ADMINISTER, CONFIGURE -> true;
      case LIST -> grants.test(read);
      case SEARCH -> !isDirectory || grants.test(search);
      // The kernel reads a program to execute it.
      case READ -> grants.test(read) || (!isDirectory && grants.test(search));
      case WRITE -> !hasForeignSetId(mapping, inode) && grants.test(write);
      case CHANGE_ENTRIES -> !isDirectory || grants.test(write | search);
      case LEASE ->
          permits(
              mapping, isDirectory ? Need.Access.CHANGE_ENTRIES : Need.Access.WRITE, inode, acl);
    };
  }

  /**
   * Whether a file runs as a user or group outside the mapping. A client removes those bits before
   * it writes, but a modified one would not, so such a file is never writable.
   */
  public static boolean hasForeignSetId(UserMapping mapping, Attributes inode) {
    return inode.type() == FileType.REGULAR
        && (((inode.mode() & SET_UID) != 0 && !mapping.includesUser(inode.uid()))
            || ((inode.mode() & SET_GID_PROGRAM) == SET_GID_PROGRAM
                && !mapping.includesGroup(inode.gid())));
  }

  private static boolean grants(UserMapping mapping, int bits, Attributes inode, ByteString acl) {
    return callers(mapping, inode, acl)
        .anyMatch(caller -> Permission.areGranted(bits, inode, acl, caller));
  }

  /** One caller for each way in which the mode and the ACL can treat a user of the mapping. */
  private static Stream<Credentials> callers(
      UserMapping mapping, Attributes inode, ByteString acl) {
    if (mapping instanceof UserMapping.User(Credentials user)) {
      return Stream.of(user);
    }
    AccessList list = AccessList.parse(acl);
    return Stream.concat(
            Stream.of(
                new Credentials(UNNAMED, UNNAMED, List.of()),
                new Credentials(UNNAMED, inode.gid(), List.of())),
            list == null ? Stream.empty() : list.namedCallers())
        .filter(mapping::produces);
  }
}
