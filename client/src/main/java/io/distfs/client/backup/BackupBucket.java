package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.store.ObjectRequest;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * The objects of backups in one bucket, as plaintext. Thread-safe and blocking. A call that throws
 * FsException says nothing about an object, and may still take effect later.
 */
public interface BackupBucket {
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

  /** For messages, such as "store vault". */
  String label();

  /** The names directly below the prefix, each with its final slash. */
  Set<String> directories();

  /** One page of a listing, with the stored sizes. May be stale. */
  ObjectRequest.Page list(ObjectRequest.ListObjects request);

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
