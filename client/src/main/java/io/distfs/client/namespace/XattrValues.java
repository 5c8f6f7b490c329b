package io.distfs.client.namespace;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.wire.DirectoryAttribute;
import io.distfs.shared.wire.LayoutAttribute;
import io.distfs.shared.wire.WireLimits;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Values of extended attributes, out of the cache where they are known. Thread-safe. */
public final class XattrValues {
  private final MetadataClient metadata;
  private final MetadataCache cache;
  private final ClientClock clock;

  XattrValues(MetadataClient metadata, MetadataCache cache, ClientClock clock) {
    this.metadata = metadata;
    this.cache = cache;
    this.clock = clock;
  }

  /** E2BIG unless an attribute may have this value. */
  public static void requireFitting(ByteString value) {
    if (value.length() > WireLimits.XATTR_VALUE_BYTES_MAX) {
      throw new FsException(Errno.E2BIG, "attribute value of " + value);
    }
  }

  /** The value, empty if there is none. */
  public Optional<ByteString> get(InodeId inode, ByteString name) {
    long mappedFrom = LayoutAttribute.offset(name);
    if (mappedFrom >= 0) {
      return Optional.of(layout(inode, mappedFrom));
    }
    if (name.equals(DirectoryAttribute.NAME)) {
      Answer _ = metadata.query(new Query.GetAttributes(inode)); // commits a pending creation
      return Optional.of(
          DirectoryAttribute.encode(DirectoryAttribute.describeWithUsage(inode, metadata::query)));
    }
    ByteString known = cache.xattr(inode, name);
    if (known != null) {
      return Optional.of(known);
    }
    // That an inode has none says nothing of a name that no inode can have.
    return cache.lacksXattr(inode, name) && XattrNames.isPossible(name)
        ? Optional.empty()
        : ask(inode, name);
  }

  private ByteString layout(InodeId inode, long offset) {
    Query where = new Query.GetFileMap(inode, offset, Long.MAX_VALUE - offset);
    if (metadata.query(where) instanceof Answer.Map answer) {
      return LayoutAttribute.encode(answer.map());
    }
    throw new FsException(Errno.EPROTO, "unexpected response about where inode " + inode + " lies");
  }

  /** The names of all there are. */
  public List<ByteString> names(InodeId inode) {
    Map<ByteString, ByteString> all = cache.allXattrs(inode);
    if (all != null) { // in the order of the server
      return all.keySet().stream()
          .sorted(Comparator.comparing(ByteString::toByteArray, Arrays::compareUnsigned))
          .toList();
    }
    if (metadata.query(new Query.ListXattrs(inode)) instanceof Answer.Names found) {
      return found.names();
    }
    throw new FsException(Errno.EPROTO, "unexpected response to listxattr of inode " + inode);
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
    cache.fillXattr(inode, name, value, asked);
    return value;
  }
}
