package io.distfs.csi.controller;

import io.distfs.client.meta.MetadataClient;
import io.distfs.client.tree.TreeAccess;
import io.distfs.rules.inode.Protection;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory of the filesystem, which the superuser reads and changes without a cache.
 * Thread-safe; blocks.
 */
record Directory(MetadataClient metadata, InodeId inode) {
  /** Null if there is no such entry, or this directory has been removed. */
  @Nullable Attributes entry(String name) {
    var chain = (Answer.Chain) queryIfThere(new Query.Lookup(inode, List.of(FileName.of(name)), 0));
    return chain == null || chain.steps().isEmpty() ? null : chain.steps().getFirst();
  }

  /** Null unless the entry is a directory. */
  @Nullable Directory child(String name) {
    Attributes entry = entry(name);
    return entry == null || entry.type() != FileType.DIRECTORY ? null : at(entry.inode());
  }

  Directory at(InodeId other) {
    return new Directory(metadata, other);
  }

  /** The subdirectories behind a cookie, fetched as they are consumed. */
  Stream<DirectoryEntry> children(long cookie) {
    return Stream.iterate(
            page(cookie), page -> !page.isEmpty(), page -> page(page.getLast().cookie()))
        .flatMap(List::stream)
        .filter(entry -> entry.type() == FileType.DIRECTORY);
  }

  private List<DirectoryEntry> page(long cookie) {
    return queryIfThere(new Query.ReadDirectory(inode, cookie, Query.PAGE_MAX, false))
            instanceof Answer.Listing listing
        ? listing.entries()
        : List.of();
  }

  Directory make(String name, int mode) {
    var made =
        (Result.Node)
            metadata.make(
                id ->
                    new Mutation.MakeNode(
                        inode,
                        FileName.of(name),
                        id,
                        FileType.DIRECTORY.modeBits() | mode,
                        0,
                        ByteString.EMPTY,
                        Credentials.ROOT,
                        true,
                        0));
    return at(made.attributes().inode());
  }

  /** Never replaces an entry. An immutable directory is renamed too, and stays so. */
  void rename(String from, String to) {
    Attributes moved = entry(from);
    var rename =
        new Mutation.Rename(
            inode,
            FileName.of(from),
            inode,
            FileName.of(to),
            Mutation.Rename.NO_REPLACE,
            Credentials.ROOT);
    if (moved == null || Protection.isChangeable(moved.flags())) {
      change(rename);
    } else {
      change(new Mutation.SetFlags(moved.inode(), 0, Credentials.ROOT));
      change(rename);
      access().mutateIfThere(new Mutation.SetFlags(moved.inode(), moved.flags(), Credentials.ROOT));
    }
  }

  /**
   * Whether the subdirectory is gone afterwards: the servers keep one with entries or snapshots.
   */
  boolean removeIfEmpty(String name) {
    try {
      change(new Mutation.RemoveDirectory(inode, FileName.of(name), Credentials.ROOT));
      return true;
    } catch (FsException e) {
      if (e.errno() != Errno.ENOTEMPTY && e.errno() != Errno.ENOENT) {
        throw e;
      }
      return e.errno() == Errno.ENOENT;
    }
  }

  @Nullable String xattr(String name) {
    return queryIfThere(new Query.GetXattr(inode, ByteString.of(name)))
            instanceof Answer.Bytes value
        ? new String(value.bytes().toByteArray(), StandardCharsets.UTF_8)
        : null;
  }

  void setXattr(String name, String value) {
    change(
        new Mutation.SetXattr(
            inode, ByteString.of(name), ByteString.of(value), 0, Credentials.ROOT));
  }

  /** Its own settings, without those that it inherits. */
  Map<Setting, Long> settings() {
    if (!(queryIfThere(new Query.GetSettings(inode)) instanceof Answer.Settings answer)) {
      return Map.of();
    }
    return answer.settings().setBy(inode);
  }

  /** Its quota; 0 if it has none. */
  long capacityBytes() {
    return settings().getOrDefault(Setting.QUOTA, Setting.OFF);
  }

  void set(Map<Setting, Long> values) {
    change(new Mutation.ChangeSettings(SettingsOwner.of(inode), values));
  }

  Answer.Usage usage() {
    return (Answer.Usage) metadata.query(new Query.GetUsage(inode));
  }

  void change(Mutation mutation) {
    Result _ = metadata.mutate(mutation);
  }

  TreeAccess access() {
    return TreeAccess.of(metadata);
  }

  private @Nullable Answer queryIfThere(Query query) {
    try {
      return metadata.query(query);
    } catch (FsException e) {
      return switch (e.errno()) {
        case ESTALE, ENOENT, ENODATA -> null;
        default -> throw e;
      };
    }
  }
}
