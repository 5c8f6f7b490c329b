package io.distfs.rules.inode;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Read-only access to the valid part of a client's metadata cache. No method blocks. */
public interface CacheView {
  /** The xattr with a file's capabilities, which a write, truncate or chown removes. */
  ByteString CAPABILITY = ByteString.of("security.capability");

  /** The attributes of an inode; null if unknown. */
  @Nullable Attributes known(InodeId inode);

  /** The attributes of an entry's target; null if unknown, or if there is no such entry. */
  @Nullable Attributes target(InodeId directory, FileName name);

  /** Whether the entry is known not to exist. */
  boolean isFree(InodeId directory, FileName name);

  /** Whether the directory is known to have no entries. */
  boolean isEmpty(InodeId directory);

  /** The parent of a directory; null if unknown. */
  @Nullable InodeId parent(InodeId directory);

  /** The value of an xattr; null if unknown, or if there is none. */
  @Nullable ByteString xattr(InodeId inode, ByteString name);

  /** Whether the inode is known not to have this xattr. */
  boolean lacksXattr(InodeId inode, ByteString name);

  /** All xattrs of an inode; null unless all are known. */
  @Nullable Map<ByteString, ByteString> allXattrs(InodeId inode);
}
