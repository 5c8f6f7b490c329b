package io.distfs.client.backup;

import io.distfs.client.vfs.ToolClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Makes the inodes of a restored tree. Each call is durable when it returns. Thread-safe. */
record TargetFiles(ToolClient client) {
  private static final int PRIVATE = 0700;

  void mutate(Mutation mutation) {
    Result _ = client.metadata().mutate(mutation);
  }

  /** Only root can enter it. */
  InodeId makeDirectory(InodeId parent, FileName name) {
    return make(parent, name, FileType.DIRECTORY, 0, ByteString.EMPTY);
  }

  InodeId make(InodeId parent, Item.Node node) {
    return make(parent, node.link().name(), node.type(), node.stat().rdev(), node.target());
  }

  /** Null if there is no such entry. */
  @Nullable Attributes find(InodeId parent, FileName name) {
    var chain = (Answer.Chain) client.metadata().query(new Query.Lookup(parent, List.of(name), 0));
    return chain.steps().isEmpty() ? null : chain.steps().getFirst();
  }

  /**
   * What an interrupted restore has made for a node, changeable again; null if there is nothing.
   */
  @Nullable InodeId reuse(InodeId parent, Item.Node node) {
    Attributes found = find(parent, node.link().name());
    if (found == null || found.type() != node.type()) {
      return null;
    }
    if (found.flags() != 0) {
      mutate(new Mutation.SetFlags(found.inode(), 0, Credentials.ROOT));
    }
    if (found.type() == FileType.DIRECTORY && !found.bare()) {
      disinherit(found.inode());
    }
    return found.inode();
  }

  private InodeId make(InodeId parent, FileName name, FileType type, long rdev, ByteString target) {
    return (type == FileType.SYMLINK
            ? client.vfs().makeSymlink(parent, name, target, Credentials.ROOT)
            : client
                .vfs()
                .makeNode(
                    parent, name, NewMode.of(type.modeBits() | PRIVATE), rdev, Credentials.ROOT))
        .inode();
  }

  /** Removes what a new directory has inherited and would pass on. */
  void disinherit(InodeId directory) {
    mutate(new Mutation.RemoveXattr(directory, AccessListNames.DEFAULT, Credentials.ROOT));
    mutate(new Mutation.RemoveXattr(directory, AccessListNames.ACCESS, Credentials.ROOT));
    mutate(new Mutation.SetFlags(directory, 0, Credentials.ROOT));
  }

  Vfs.OpenFile create(InodeId parent, Item.Node file) {
    return client.create(parent, file.link().name(), PRIVATE);
  }

  /** Durable after {@link #close}. */
  void write(Vfs.OpenFile file, long offset, ByteString bytes) {
    int _ = client.vfs().write(file, offset, bytes.asBuffer());
  }

  InodeId close(Vfs.OpenFile file) {
    try {
      client.vfs().sync(file, false);
      return file.inode();
    } finally {
      client.vfs().release(file);
    }
  }

  /**
   * The servers apply size and owner before the mode, so setuid stays. Both would remove
   * capabilities, so xattrs follow.
   */
  void setAttributes(InodeId inode, Item.Node node) {
    Item.Stat stat = node.stat();
    mutate(
        new Mutation.SetAttributes(
            inode,
            new AttributeChange(
                node.type() == FileType.SYMLINK ? null : stat.mode() & ~FileType.MASK,
                stat.uid(),
                stat.gid(),
                node.type() == FileType.REGULAR ? stat.size() : null,
                new AttributeChange.TimeChange.At(stat.atime()),
                new AttributeChange.TimeChange.At(stat.mtime())),
            Credentials.ROOT));
    node.xattrs()
        .forEach(
            (name, value) ->
                mutate(new Mutation.SetXattr(inode, name, value, 0, Credentials.ROOT)));
  }

  void setSettings(InodeId directory, Item.Node node, Predicate<Setting> wanted) {
    Map<Setting, Long> values = new TreeMap<>(node.settings());
    values.keySet().removeIf(wanted.negate().or(Setting::isOfBackups));
    if (!values.isEmpty()) {
      mutate(new Mutation.ChangeSettings(SettingsOwner.of(directory), values));
    }
  }

  void setFlags(InodeId inode, Item.Node node) {
    if (node.stat().flags() != 0) {
      mutate(new Mutation.SetFlags(inode, node.stat().flags(), Credentials.ROOT));
    }
  }
}
