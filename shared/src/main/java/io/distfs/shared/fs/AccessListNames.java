package io.distfs.shared.fs;

/** The extended attributes in which Linux keeps access control lists, acl(5). */
public final class AccessListNames {
  /** What is permitted with the inode itself. */
  public static final ByteString ACCESS = ByteString.of("system.posix_acl_access");

  /** What is inherited by all that is made in a directory. */
  public static final ByteString DEFAULT = ByteString.of("system.posix_acl_default");

  private AccessListNames() {}

  /** Whether it is one of the two. */
  public static boolean has(ByteString name) {
    return name.equals(ACCESS) || name.equals(DEFAULT);
  }
}
