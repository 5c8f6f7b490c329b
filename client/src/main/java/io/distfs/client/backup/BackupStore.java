package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.store.ObjectRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * One store, and the cluster's records of the backups in it. Thread-safe and blocking. A call that
 * throws FsException says nothing about an object, and may still take effect later.
 */
public interface BackupStore {
  /** Requests that one command has in flight. */
  int PARALLEL_MAX = 4;

  /** The result of a read. The bytes are the plaintext only if it is intact. */
  record Content(ObjectRequest.Finding finding, ByteString bytes) {
    boolean isIntact() {
      return finding == ObjectRequest.Finding.INTACT;
    }

    /** Whether the store gives no part of the object. The bytes then say why. */
    public boolean isWithheld() {
      return !isIntact() && bytes.length() > 0;
    }
  }

  /** Its name. */
  StorageClass.InStore id();

  /** Includes every change that was acknowledged before the call. */
  BackupState state();

  /** Commits a change. Taking the lock waits for its holder. */
  void change(StoreChange.OfBackups change);

  /** The clusters that have objects in the store. */
  List<ClusterId> clusters();

  /** Visits the names that begin like this, with their plaintext lengths. May be stale. */
  void list(String start, ObjIntConsumer<String> visitor);

  /** Writes an object. A name must never get a second content. */
  void write(String name, ByteBuffer content);

  /** See {@link ObjectRequest.Read}. */
  Content read(String name, int objectBytes, int from, int to);

  /** Reads a whole object. */
  default Content read(String name) {
    return read(name, 0, 0, 0);
  }

  /** Succeeds also if there is no such object. */
  void delete(String name);
}
