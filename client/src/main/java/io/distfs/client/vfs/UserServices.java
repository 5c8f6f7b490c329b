package io.distfs.client.vfs;

import io.distfs.client.meta.MetadataClient;
import io.distfs.client.namespace.NamespaceParts;
import io.distfs.rules.inode.Permission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.message.TrashEntry;
import io.distfs.shared.wire.AnswerCodec;
import io.distfs.shared.wire.ServiceAttribute;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Serves the {@link ServiceAttribute}s. A request reaches only what lies at or below the directory
 * that it was made on, so a mount of a subdirectory, or a bind mount, confines it. Thread-safe.
 */
final class UserServices {
  /** So many fit into an extended attribute. */
  private static final int SNAPSHOTS_MAX = 128;

  private final MetadataClient metadata;
  private final NamespaceParts namespace;
  private final Consumer<Mutation> invalidate;

  /** The listener has the kernel forget what a change affects that it has not seen. */
  UserServices(MetadataClient metadata, NamespaceParts namespace, Consumer<Mutation> invalidate) {
    this.metadata = metadata;
    this.namespace = namespace;
    this.invalidate = invalidate;
  }

  ByteString get(InodeId inode, ServiceAttribute.Call call, Credentials user) {
    List<Long> numbers = call.numbers();
    Answer answer =
        switch (call.attribute()) {
          case INODE -> new Answer.Node(namespace.resolver().getAttributes(inode));
          case QUOTAS -> metadata.query(new Query.GetLimits(inode, user));
          case SNAPSHOTS -> snapshots(inode, numbers.getFirst(), user);
          case TRASH -> trash(inode, numbers.getFirst(), numbers.getLast(), user);
          case RESTORE, EMPTY -> throw new FsException(Errno.ENODATA, call + " can only be set");
        };
    ByteBuffer encoded = AnswerCodec.MESSAGE.encode(answer);
    byte[] value = new byte[encoded.remaining()];
    encoded.get(value);
    return ByteString.wrap(value);
  }

  void set(InodeId inode, ServiceAttribute.Call call, ByteString value, Credentials user) {
    switch (call.attribute()) {
      case RESTORE -> restore(inode, call.numbers(), value, user);
      case EMPTY -> {
        long owner = Integer.toUnsignedLong(user.uid());
        Result _ =
            metadata.mutate(
                new Mutation.Trash(
                    new TrashChange.EmptyPart(call.numbers().getFirst(), inode, owner)));
      }
      case INODE, QUOTAS, SNAPSHOTS, TRASH ->
          throw new FsException(Errno.EINVAL, call + " can only be read");
    }
  }

  /** How many removals have not arrived in the trash. */
  long pendingRemovals() {
    return trash(metadata.root(), 0, 0, metadata.mapped(Credentials.ROOT)).pending();
  }

  private Answer snapshots(InodeId directory, long after, Credentials user) {
    require(Permission.SEARCH, directory, user);
    require(Permission.READ, directory, user);
    var all = (Answer.Snapshots) metadata.query(new Query.ListSnapshots(directory, false, after));
    return new Answer.Snapshots(
        all.page().stream().limit(SNAPSHOTS_MAX).toList(), all.deleting(), all.indexedPercent());
  }

  private Answer.Trash trash(InodeId base, long directory, long cookie, Credentials user) {
    require(Permission.SEARCH, base, user);
    InodeId listed = directory == 0 ? base : new InodeId(directory);
    return (Answer.Trash) metadata.query(new Query.ListTrash(base, listed, cookie, user));
  }

  private void restore(InodeId base, List<Long> numbers, ByteString path, Credentials user) {
    long holder = numbers.get(0);
    long cookie = numbers.get(1);
    if (holder == 0 || holder == base.value() || cookie == 0) {
      throw new FsException(Errno.EINVAL, "no entry of the trash is named");
    }
    TrashEntry entry =
        trash(base, holder, cookie - 1, user).entries().stream()
            .filter(one -> one.stored().inode().value() == numbers.get(2))
            .findFirst()
            .orElseThrow(() -> new FsException(Errno.ESTALE, "the entry has left the trash"));
    if (!entry.isRestorable()) {
      throw new FsException(Errno.EACCES, "user " + user.uid() + " may not restore it");
    }
    List<FileName> names = names(path);
    InodeId target = base;
    for (FileName name : names.subList(0, names.size() - 1)) {
      target = namespace.resolver().lookup(target, name).inode();
      require(Permission.SEARCH, target, user);
    }
    require(Permission.WRITE, target, user);
    var rename =
        new Mutation.Rename(
            new InodeId(holder),
            entry.stored().name(),
            target,
            names.getLast(),
            Mutation.Rename.NO_REPLACE,
            user); // for the sticky bit, should another's newer removal have taken the name
    namespace.nodes().rename(rename);
    invalidate.accept(rename);
  }

  /** EINVAL for an empty name, {@code .} and {@code ..}. */
  private static List<FileName> names(ByteString path) {
    return Stream.of(new String(path.toByteArray(), StandardCharsets.ISO_8859_1).split("/", -1))
        .map(name -> FileName.of(name.getBytes(StandardCharsets.ISO_8859_1)))
        .toList();
  }

  private void require(Permission permission, InodeId directory, Credentials user) {
    Attributes attributes = namespace.resolver().getAttributes(directory);
    if (attributes.type() != FileType.DIRECTORY) {
      throw new FsException(Errno.ENOTDIR, "inode " + directory + " is no directory");
    }
    ByteString acl =
        namespace.xattrs().get(directory, AccessListNames.ACCESS).orElse(ByteString.EMPTY);
    if (!permission.isGranted(attributes, acl, user)) {
      throw new FsException(
          Errno.EACCES, "user " + user.uid() + " lacks " + permission + " on inode " + directory);
    }
  }
}
