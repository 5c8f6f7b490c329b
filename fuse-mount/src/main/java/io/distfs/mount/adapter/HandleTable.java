package io.distfs.mount.adapter;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * What is open, by the number that the kernel carries for it; as many as the kernel holds open.
 * Thread-safe.
 */
public final class HandleTable<T> {
  private final ConcurrentMap<Long, T> open = new ConcurrentHashMap<>();
  private final AtomicLong last = new AtomicLong();

  public long add(T file) {
    long handle = last.incrementAndGet();
    open.put(handle, file);
    return handle;
  }

  /** Continues with a predecessor's handles; new ones are numbered above {@code first}. */
  public void inherit(Map<Long, T> handles, long first) {
    open.putAll(handles);
    last.set(first);
  }

  /** What was opened under a handle; EBADF if nothing. */
  public T get(long handle) {
    return known(open.get(handle), handle);
  }

  /** Gives up a handle. */
  public T remove(long handle) {
    return known(open.remove(handle), handle);
  }

  /** Whether something like that is open; looks at all there is. */
  public boolean has(Predicate<T> wanted) {
    return open.values().stream().anyMatch(wanted);
  }

  public int count() {
    return open.size();
  }

  private static <T> T known(@org.jspecify.annotations.Nullable T file, long handle) {
    if (file == null) {
      throw new FsException(Errno.EBADF, "no such handle: " + handle);
    }
    return file;
  }
}
