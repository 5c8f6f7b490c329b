package io.distfs.client.vfs;

import io.distfs.client.cache.XattrCache;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.wire.LayoutAttribute;
import io.distfs.shared.wire.WireLimits;
import java.util.List;
import java.util.Optional;

/** Values of extended attributes, out of the cache where they are known. Thread-safe. */
final class XattrValues {
  private final MetadataClient metadata;
  private final NameSpace space;
  private final XattrCache cache;
  private final ClientClock clock;

  XattrValues(MetadataClient metadata, NameSpace space, XattrCache cache, ClientClock clock) {
    this.metadata = metadata;
    this.space = space;
    this.cache = cache;
    this.clock = clock;
  }

  /** E2BIG unless an attribute may have this value. */
  static void requireFitting(ByteString value) {
    if (value.length() > WireLimits.XATTR_VALUE_BYTES_MAX) {
      throw new FsException(Errno.E2BIG, "attribute value of " + value);
    }
  }

  /** The value, empty if there is none. */
  Optional<ByteString> get(InodeId inode, ByteString name) {
    long mappedFrom = LayoutAttribute.offset(name);
    if (mappedFrom >= 0) {
      return Optional.of(layout(inode, mappedFrom));
    }
    Optional<ByteString> known = cache.get(inode, name);
    if (known != null) {
      return known;
    }
    // That an inode has none says nothing of a name that no inode can have.
    return space.isBare(inode) && XattrNames.isPossible(name) ? Optional.empty() : ask(inode, name);
  }

  private ByteString layout(InodeId inode, long offset) {
    Query where = new Query.GetFileMap(inode, offset, Long.MAX_VALUE - offset);
    if (metadata.query(where) instanceof Answer.Map answer) {
      return LayoutAttribute.encode(answer.map());
    }
    throw new FsException(Errno.EPROTO, "unexpected answer about where inode " + inode + " lies");
  }

  /** The names of all there are. */
  List<ByteString> names(InodeId inode) {
    if (space.isBare(inode)) {
      return List.of();
    }
    if (metadata.query(new Query.ListXattrs(inode)) instanceof Answer.Names found) {
      return found.names();
    }
    throw new FsException(Errno.EPROTO, "unexpected answer to listxattr of inode " + inode);
  }

  /** Something about the inode's extended attributes changed. */
  void forget(InodeId inode) {
    cache.forget(inode);
  }

  private Optional<ByteString> ask(InodeId inode, ByteString name) {
    long asked = clock.nanos();
    Optional<ByteString> value;
    try {
      value = Optional.of(metadata.queryBytes(new Query.GetXattr(inode, name)));
    } catch (FsException e) {
      if (e.errno() != Errno.ENODATA) {
        throw e;
      }
      value = Optional.empty();
    }
    cache.learn(inode, name, value, asked);
    return value;
  }
}
