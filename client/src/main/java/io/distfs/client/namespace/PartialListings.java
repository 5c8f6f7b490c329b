package io.distfs.client.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.cache.CompleteDirectories;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Joins the consecutive pages of directories that are being listed. Bounded. Thread-safe. */
final class PartialListings {
  private static final int DIRECTORIES_MAX = 16;

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final LinkedHashMap<InodeId, Joined> partial = new LinkedHashMap<>();

  /**
   * Entries without attributes. The stamp and the time are those of the first page: the entries
   * belong together only if the directory has not changed since then.
   */
  record Joined(List<DirectoryEntry> entries, int stamp, long sentNanos) {}

  /** Adds the page after a cookie. Returns the whole directory if this completes it, else null. */
  @Nullable Joined add(Answer.Listing page, long cookie, int stamp, long sentNanos) {
    InodeId directory = page.directory().inode();
    lock.lock();
    try {
      Joined joined =
          cookie == 0 ? new Joined(new ArrayList<>(), stamp, sentNanos) : partial.get(directory);
      if (joined == null || (cookie != 0 && joined.entries.getLast().cookie() != cookie)) {
        return null;
      }
      partial.remove(directory);
      page.entries().forEach(entry -> joined.entries.add(entry.withoutAttributes()));
      if (page.end()) {
        return joined;
      }
      if (!joined.entries.isEmpty()) {
        partial.put(directory, joined);
      }
      while (partial.size() > DIRECTORIES_MAX || entryCount() >= CompleteDirectories.NAMES_MAX) {
        partial.pollFirstEntry();
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private int entryCount() {
    return partial.values().stream().mapToInt(joined -> joined.entries.size()).sum();
  }
}
