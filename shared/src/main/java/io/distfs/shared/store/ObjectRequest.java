package io.distfs.shared.store;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Has a server on this machine access objects of backups. Names are below the store's prefix.
 * Immutable.
 */
public sealed interface ObjectRequest {
  /** Most plaintext bytes of an object. */
  int BYTES_MAX = 4 << 20;

  /** Where a cluster's backups lie. */
  static String directory(ClusterId cluster) {
    return cluster + "/backup/";
  }

  /** Encrypts and writes the payload. The name must never get another content. */
  record Write(String name) implements ObjectRequest {}

  /**
   * Reads the plaintext {@code from <= x < to}.
   *
   * @param key null for the cluster's own
   * @param objectBytes the plaintext length; 0 reads a whole object of any length
   */
  record Read(String name, @Nullable ClusterKey key, int objectBytes, int from, int to)
      implements ObjectRequest {}

  /** Lists a page of objects. The token is empty at first. */
  record ListObjects(String start, String token) implements ObjectRequest {}

  /** Lists the directories directly below the prefix. */
  record ListClusters() implements ObjectRequest {}

  /** Succeeds also if there is no such object. */
  record Delete(String name) implements ObjectRequest {}

  /** A request to a store. EAGAIN until the server has applied the log up to the index. */
  record Addressed(StorageClass.InStore store, long index, ObjectRequest request) {}

  /** What a read has found. No errno stands for damage, so no failure can be mistaken for it. */
  enum Finding {
    INTACT,
    MISSING,
    /**
     * Altered, or written with another key. Or the store does not give it, and the payload says
     * why.
     */
    DAMAGED
  }

  /** Names with their stored sizes. On the last page {@code next} is empty. */
  record Page(Map<String, Long> sizes, String next) {}
}
