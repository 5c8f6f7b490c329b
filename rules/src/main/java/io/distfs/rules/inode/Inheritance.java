package io.distfs.rules.inode;

import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The permissions and ACLs of a new inode, as the kernel's {@code posix_acl_create} derives them.
 *
 * @param mode type and permission bits
 * @param xattrs all xattrs that the inode starts with, in a fixed order
 */
public record Inheritance(int mode, Map<ByteString, ByteString> xattrs) {
  private static final int PERMISSIONS = 0777;

  /** Applies the parent's default ACL to a requested mode, or the umask if there is no such ACL. */
  public static Inheritance of(int mode, int umask, @Nullable AccessList parentDefault) {
    FileType type = FileType.ofMode(mode);
    if (type == FileType.SYMLINK) {
      return new Inheritance(mode, Map.of());
    }
    if (parentDefault == null) {
      return new Inheritance(mode & ~(umask & PERMISSIONS), Map.of());
    }
    AccessList access = parentDefault.withPermissions(parentDefault.permissions() & mode);
    Map<ByteString, ByteString> xattrs = new LinkedHashMap<>();
    if (!access.isMinimal()) {
      xattrs.put(AccessListNames.ACCESS, access.encode());
    }
    if (type == FileType.DIRECTORY) {
      xattrs.put(AccessListNames.DEFAULT, parentDefault.encode());
    }
    return new Inheritance(
        (mode & ~PERMISSIONS) | access.permissions(), Collections.unmodifiableMap(xattrs));
  }
}
