package io.distfs.client.namespace;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.wire.DirectoryAttribute;
import io.distfs.shared.wire.LayoutAttribute;
import io.distfs.shared.wire.WireLimits;
import java.util.List;

/** Which names extended attributes can have, xattr(7). */
public final class XattrNames {
  /** The namespaces there are; but for access lists, the servers refuse all others. */
  private static final List<ByteString> NAMESPACES =
      List.of(ByteString.of("user."), ByteString.of("trusted."), ByteString.of("security."));

  private XattrNames() {}

  /** ERANGE for a name that is too long, or empty. */
  public static void require(ByteString name) {
    if (name.length() < 1 || name.length() > WireLimits.XATTR_NAME_BYTES_MAX) {
      throw new FsException(Errno.ERANGE, "attribute name of " + name);
    }
  }

  /** As {@link #require}; EPERM for a name that is not stored but answered. */
  public static void requireChangeable(ByteString name) {
    require(name);
    if (name.equals(DirectoryAttribute.NAME)) {
      throw new FsException(Errno.EPERM, "settings are changed by 'distfs set'");
    }
    if (LayoutAttribute.offset(name) >= 0) {
      throw new FsException(Errno.EPERM, "the file map attribute is read-only");
    }
  }

  /** Whether any inode can have it. */
  static boolean isPossible(ByteString name) {
    for (ByteString namespace : NAMESPACES) {
      if (isWithin(name, namespace)) {
        return true;
      }
    }
    return AccessListNames.has(name);
  }

  private static boolean isWithin(ByteString name, ByteString namespace) {
    return name.length() > namespace.length()
        && name.slice(0, namespace.length()).equals(namespace);
  }
}
