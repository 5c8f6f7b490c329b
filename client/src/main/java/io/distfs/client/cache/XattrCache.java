package io.distfs.client.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Extended attributes asked for lately, and that they do not exist; believed for a while. Bounded.
 * Thread-safe. The kernel asks for {@code security.capability} before every write(2), which must
 * not cost a round trip each.
 */
public final class XattrCache {

  /** Greatest number of values of one inode, and of bytes of one value. */
  public static final int VALUES_MAX = 16;

  private static final int VALUE_BYTES_MAX = 4096;

  /** About what the heap takes for a name and a value beside their bytes. */
  private static final int OVERHEAD_BYTES = 128;

  /** The same for an inode without any. */
  private static final int INODE_BYTES = 256;

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final ClientClock clock;
  private final Validity validity;

  @GuardedBy("lock")
  private final LinkedHashMap<InodeId, Entry> entries = new LinkedHashMap<>();

  /** Of all entries. */
  @GuardedBy("lock")
  private long bytes;

  /** When something was forgotten last: answers to earlier questions may be from before it. */
  @GuardedBy("lock")
  private long forgottenNanos;

  /** If it is complete, the inode has no xattr that is not listed. */
  private record Entry(
      Map<ByteString, Optional<ByteString>> values, long askedNanos, boolean isComplete) {
    int bytes() {
      return values.entrySet().stream()
          .mapToInt(value -> bytesOf(value.getKey(), value.getValue()))
          .sum();
    }
  }

  public XattrCache(ClientClock clock, Validity validity) {
    this.clock = clock;
    this.validity = validity;
    this.forgottenNanos = clock.nanos();
  }

  /** The value, empty if there is none, or null if unknown. */
  // Three answers; a record of its own would say the same with more words.
  @SuppressWarnings("NullableOptional")
  public @Nullable Optional<ByteString> get(InodeId inode, ByteString name) {
    lock.lock();
    try {
      Entry entry = valid(inode);
      if (entry == null) {
        return null;
      }
      return entry.isComplete
          ? entry.values.getOrDefault(name, Optional.empty())
          : entry.values.get(name);
    } finally {
      lock.unlock();
    }
  }

  /** Takes an answer to a question sent at that time. */
  public void learn(InodeId inode, ByteString name, Optional<ByteString> value, long askedNanos) {
    lock.lock();
    try {
      boolean large = value.isPresent() && value.get().length() > VALUE_BYTES_MAX;
      if (large || askedNanos - forgottenNanos < 0 || !validity.holds(inode, askedNanos)) {
        return;
      }
      Entry entry =
          entries.computeIfAbsent(inode, _ -> new Entry(new HashMap<>(), askedNanos, false));
      // Without the default ACL no create in a directory can be written behind.
      boolean fits = entry.values.size() < VALUES_MAX || name.equals(AccessListNames.DEFAULT);
      if (fits && !entry.isComplete && entry.values.putIfAbsent(name, value) == null) {
        bytes += bytesOf(name, value);
      }
      evict();
    } finally {
      lock.unlock();
    }
  }

  /** Caches all xattrs of an inode that this client has just created or changed. */
  public void putAll(InodeId inode, Map<ByteString, ByteString> xattrs, long sinceNanos) {
    Entry entry = new Entry(new HashMap<>(), sinceNanos, true);
    xattrs.forEach((name, value) -> entry.values.put(name, Optional.of(value)));
    lock.lock();
    try {
      drop(inode);
      entries.put(inode, entry);
      bytes += entry.bytes();
      evict();
    } finally {
      lock.unlock();
    }
  }

  /** All xattrs of an inode; null unless they were cached by {@link #putAll}. */
  public @Nullable Map<ByteString, ByteString> getAll(InodeId inode) {
    lock.lock();
    try {
      Entry entry = valid(inode);
      if (entry == null || !entry.isComplete) {
        return null;
      }
      Map<ByteString, ByteString> all = new HashMap<>();
      entry.values.forEach((name, value) -> all.put(name, value.orElseThrow()));
      return all;
    } finally {
      lock.unlock();
    }
  }

  /** Something about the inode's extended attributes changed. */
  public void forget(InodeId inode) {
    lock.lock();
    try {
      drop(inode);
      forgottenNanos = clock.nanos();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private @Nullable Entry valid(InodeId inode) {
    Entry entry = entries.get(inode);
    if (entry != null && !validity.holds(inode, entry.askedNanos)) {
      drop(inode);
      return null;
    }
    return entry;
  }

  @GuardedBy("lock")
  private void evict() {
    while (bytes + (long) INODE_BYTES * entries.size() > HeapShare.XATTRS.bytes()) {
      drop(entries.firstEntry().getKey());
    }
  }

  @GuardedBy("lock")
  private void drop(InodeId inode) {
    Entry dropped = entries.remove(inode);
    if (dropped != null) {
      bytes -= dropped.bytes();
    }
  }

  private static int bytesOf(ByteString name, Optional<ByteString> value) {
    return OVERHEAD_BYTES + name.length() + value.map(ByteString::length).orElse(0);
  }
}
