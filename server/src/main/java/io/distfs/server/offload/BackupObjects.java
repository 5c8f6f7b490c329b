package io.distfs.server.offload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distfs.rules.query.StateFacts;
import io.distfs.server.object.ObjectStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.store.ObjectRequest;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.wire.ObjectCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Serves {@code BACKUP_OBJECT} on any server, so that key and credentials stay here. It reads the
 * backups of any cluster, and changes only this one's. Thread-safe.
 */
public record BackupObjects(StoreContext context) {
  private static final Pattern NAME = Pattern.compile("[0-9a-f-]{36}/backup/[a-z]+/[0-9A-Za-z-]*");
  private static final int FRAME = ObjectLayout.FRAME_BYTES;

  /** Blocks while the store responds. */
  public Reply serve(ByteBuffer header, byte[] payload) {
    ObjectRequest.Addressed addressed = ObjectCodec.decodeRequest(header);
    if (context.cluster().facts(StateFacts::appliedIndex) < addressed.index()) {
      throw new FsException(Errno.EAGAIN, "the server on this machine lags behind the leader");
    }
    Bucket bucket = context.bucket(addressed.store());
    return switch (addressed.request()) {
      case ObjectRequest.Read read -> read(bucket, read);
      case ObjectRequest.ListObjects list -> list(bucket, list);
      case ObjectRequest.ListClusters _ ->
          page(
              bucket.directories().stream().map(name -> new ObjectStore.Entry(name, 0)).toList(),
              "");
      case ObjectRequest.Write(String name) -> {
        bucket.upload(ownKey(), changeable(addressed.store(), name), ByteBuffer.wrap(payload));
        yield Reply.of(ByteBuffer.allocate(0));
      }
      case ObjectRequest.Delete(String name) -> {
        bucket.delete(changeable(addressed.store(), name));
        yield Reply.of(ByteBuffer.allocate(0));
      }
    };
  }

  private Reply read(Bucket bucket, ObjectRequest.Read read) {
    boolean isWhole = read.objectBytes() == 0;
    int from = read.from() / FRAME * FRAME;
    int to =
        isWhole
            ? ObjectRequest.BYTES_MAX
            : Math.min(read.objectBytes(), Math.ceilDiv(read.to(), FRAME) * FRAME);
    String name = valid(read.name());
    int offset = ObjectLayout.sealedBytes(from);
    ByteBuffer sealed;
    try {
      sealed =
          bucket
              .readOrGiveUp(
                  name,
                  offset,
                  () ->
                      Optional.ofNullable(
                          bucket.readSealed(name, offset, ObjectLayout.sealedBytes(to - from))))
              .orElse(null);
    } catch (FsException e) {
      if (e.errno() != Errno.EIO) {
        throw e;
      }
      return new Reply(
          ObjectCodec.encodeFinding(ObjectRequest.Finding.DAMAGED),
          Payload.of(UTF_8.encode(e.detail())));
    }
    if (sealed == null) {
      return Reply.of(ObjectCodec.encodeFinding(ObjectRequest.Finding.MISSING));
    }
    // No object is empty, and an empty one would have no tag to fail.
    int bytes =
        isWhole ? Math.max(1, ObjectLayout.plainBytes(sealed.remaining())) : read.objectBytes();
    var cipher =
        new ObjectCipher(
            Objects.requireNonNullElseGet(read.key(), this::ownKey), read.name(), bytes);
    try {
      ByteBuffer plain = cipher.open(from, Math.min(to, bytes), sealed);
      return new Reply(
          ObjectCodec.encodeFinding(ObjectRequest.Finding.INTACT),
          Payload.of(isWhole ? plain : plain.slice(read.from() - from, read.to() - read.from())));
    } catch (FsException _) {
      return Reply.of(ObjectCodec.encodeFinding(ObjectRequest.Finding.DAMAGED));
    }
  }

  private static Reply list(Bucket bucket, ObjectRequest.ListObjects list) {
    ObjectStore.Page page =
        bucket.list(valid(list.start()), list.token().isEmpty() ? null : list.token());
    return page(page.entries(), Objects.requireNonNullElse(page.next(), ""));
  }

  private static Reply page(List<ObjectStore.Entry> entries, String next) {
    Map<String, Long> sizes = new TreeMap<>();
    entries.forEach(entry -> sizes.put(entry.key(), entry.bytes()));
    return Reply.of(ObjectCodec.encodePage(new ObjectRequest.Page(sizes, next)));
  }

  private ClusterKey ownKey() {
    return context.table(table -> Objects.requireNonNull(table.key()));
  }

  private String changeable(StorageClass.InStore store, String name) {
    String own = own(name);
    context.fences().requireCurrent(store);
    return own;
  }

  private String own(String name) {
    if (!name.startsWith(
        ObjectRequest.directory(context.cluster().state().clusterMap().cluster()))) {
      throw new FsException(Errno.EPERM, "object " + name + " is not of this cluster's backups");
    }
    return valid(name);
  }

  private static String valid(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new FsException(Errno.EINVAL, name + " is not the name of a backup's object");
    }
    return name;
  }
}
