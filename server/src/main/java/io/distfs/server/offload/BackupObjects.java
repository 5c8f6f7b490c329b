package io.distfs.server.offload;

import io.distfs.rules.query.StateFacts;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectRequest;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.wire.ObjectCodec;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Serves {@code BACKUP_OBJECT} on any server, so that key and credentials stay here. It reads the
 * backups of any cluster, and changes only this one's. Thread-safe; blocks while the store
 * responds.
 */
public record BackupObjects(StoreContext context) {
  /** Serves a request from the admin socket. */
  public Reply serve(ByteBuffer header, byte[] payload) {
    ObjectRequest.Addressed addressed = ObjectCodec.REQUEST.decode(header);
    if (context.cluster().facts(StateFacts::appliedIndex) < addressed.index()) {
      throw new FsException(Errno.EAGAIN, "the server on this machine lags behind the leader");
    }
    var reader = new BackupObjectReader(context.bucket(addressed.store()));
    return switch (addressed.request()) {
      case ObjectRequest.Read read -> {
        BackupObjectReader.Found found = reader.read(read, this::ownKey);
        yield new Reply(ObjectCodec.FINDING.encode(found.finding()), Payload.of(found.bytes()));
      }
      case ObjectRequest.ListObjects list -> Reply.of(ObjectCodec.PAGE.encode(reader.list(list)));
      case ObjectRequest.ListClusters _ -> Reply.of(ObjectCodec.PAGE.encode(reader.clusters()));
      case ObjectRequest.Write(String name) -> {
        write(addressed.store(), name, ByteBuffer.wrap(payload));
        yield Reply.of(ByteBuffer.allocate(0));
      }
      case ObjectRequest.Delete(String name) -> {
        delete(addressed.store(), name);
        yield Reply.of(ByteBuffer.allocate(0));
      }
    };
  }

  /** EPERM for another cluster's object, and if this cluster is behind the store. */
  public void write(StorageClass.InStore store, String name, ByteBuffer plain) {
    context.bucket(store).upload(ownKey(), changeable(store, name), plain);
  }

  /** Errors as {@link #write}. */
  public void delete(StorageClass.InStore store, String name) {
    context.bucket(store).delete(changeable(store, name));
  }

  /** It exists once a store has been added. */
  public ClusterKey ownKey() {
    return context.table(table -> Objects.requireNonNull(table.key()));
  }

  private String changeable(StorageClass.InStore store, String name) {
    if (!name.startsWith(
        ObjectRequest.directory(context.cluster().state().clusterMap().cluster()))) {
      throw new FsException(Errno.EPERM, "object " + name + " is not of this cluster's backups");
    }
    String valid = BackupObjectReader.valid(name);
    context.fences().requireCurrent(store);
    return valid;
  }
}
