package io.distfs.server.raft;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.RaftOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The log with the entries written last at hand. JRaft forgets an entry when it is applied and on
 * disk, and then asks for its term with every message about the next one: it would be read back and
 * decoded once for each follower. Thread-safe, as its parent is: one thread writes.
 */
final class RecentLogStorage extends LogStore {
  private static final int ENTRIES_MAX = 16;

  /**
   * However long they are: the term of the last one is asked for with every heartbeat, and that of
   * the one before while the last one is sent.
   */
  private static final int ENTRIES_MIN = 2;

  /** Entries beyond {@link #ENTRIES_MIN} are kept as long as all together are no longer. */
  private static final int BYTES_MAX = 1 << 20;

  /** Entry n at n modulo the length, or an older one, or none. */
  private final AtomicReferenceArray<@Nullable LogEntry> recent =
      new AtomicReferenceArray<>(ENTRIES_MAX);

  private final LogDisk disk;
  private final boolean isFsynced;

  /**
   * @param disk told of each write
   */
  RecentLogStorage(Path folder, RaftOptions options, LogDisk disk) {
    super(folder, options.isSync());
    this.disk = disk;
    this.isFsynced = options.isSync();
  }

  @Override
  public @Nullable LogEntry getEntry(long index) {
    LogEntry entry = recent.get(slot(index));
    return entry != null && entry.getId().getIndex() == index ? entry : super.getEntry(index);
  }

  @Override
  public int appendEntries(List<LogEntry> entries) {
    int written;
    disk.writeBegan();
    try {
      written = super.appendEntries(entries);
    } finally {
      disk.writeEnded();
    }
    for (int i = Math.max(0, written - ENTRIES_MAX); i < written; i++) {
      LogEntry entry = entries.get(i);
      recent.set(slot(entry.getId().getIndex()), entry);
    }
    if (written > 0) {
      disk.setDurableIndex(isFsynced ? entries.get(written - 1).getId().getIndex() : 0);
      forgetLong(entries.get(written - 1).getId().getIndex());
    }
    return written;
  }

  /** {@inheritDoc} The last entry stays at hand: an idle leader has no other for a long time. */
  @Override
  public boolean truncatePrefix(long firstIndexKept) {
    for (int i = 0; i < ENTRIES_MAX; i++) {
      LogEntry entry = recent.get(i);
      if (entry != null && entry.getId().getIndex() < firstIndexKept) {
        recent.set(i, null);
      }
    }
    return super.truncatePrefix(firstIndexKept);
  }

  @Override
  public boolean truncateSuffix(long lastIndexKept) {
    disk.setDurableIndex(Math.min(disk.durableIndex(), lastIndexKept));
    boolean truncated = super.truncateSuffix(lastIndexKept);
    forget();
    return truncated;
  }

  @Override
  public boolean reset(long nextLogIndex) {
    disk.setDurableIndex(0);
    boolean emptied = super.reset(nextLogIndex);
    forget();
    return emptied;
  }

  /** Lets go of the oldest entries that are too long together. */
  private void forgetLong(long last) {
    long bytes = 0;
    for (int age = 0; age < ENTRIES_MAX; age++) {
      LogEntry entry = recent.get(slot(last - age));
      ByteBuffer data = entry == null ? null : entry.getData();
      bytes += data == null ? 0 : data.remaining();
      if (age >= ENTRIES_MIN && bytes > BYTES_MAX) {
        recent.set(slot(last - age), null);
      }
    }
  }

  private void forget() {
    for (int i = 0; i < ENTRIES_MAX; i++) {
      recent.set(i, null);
    }
  }

  private static int slot(long index) {
    return (int) Long.remainderUnsigned(index, ENTRIES_MAX);
  }
}
