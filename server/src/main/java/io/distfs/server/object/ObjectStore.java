package io.distfs.server.object;

import io.distfs.shared.error.FsException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bucket of objects. Thread-safe and blocking; every call is bounded in time.
 *
 * <p>Calls throw {@link FsException}: ENOENT only if the store states that the key is absent, EIO
 * if it states that the object is archived, EACCES if it rejects the request, EHOSTDOWN without a
 * usable response, and EINTR, with the thread's flag set, on an interrupt. A failed or retried put
 * or delete may still take effect later.
 */
public interface ObjectStore extends AutoCloseable {
  /**
   * Stores the remaining bytes, a few MiB at most, with a checksum for the store to verify. The
   * buffer's position is unchanged.
   */
  void put(String key, ByteBuffer bytes);

  /** A range in a heap buffer, by one request; shorter or empty if the object ends earlier. */
  ByteBuffer get(String key, int offset, int length);

  /** One page of the keys with a prefix. The token is null, or the previous page's {@code next}. */
  Page list(String prefix, @Nullable String token);

  /** All common prefixes for the delimiter "/". Each begins with the prefix and ends with "/". */
  List<String> directories(String prefix);

  /** Succeeds also if the key is absent. */
  void delete(String key);

  /** Whether the last put made a version, which a delete would not free. */
  default boolean keepsVersions() {
    return false;
  }

  @Override
  void close();

  /**
   * An object's whole key and its size, which is 0 for one in an archive that reads cannot reach.
   */
  record Entry(String key, long bytes) {}

  /** Part of a listing, possibly empty. Only on the last page {@code next} is null. */
  record Page(List<Entry> entries, @Nullable String next) {}
}
