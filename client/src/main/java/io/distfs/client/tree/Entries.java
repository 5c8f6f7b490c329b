package io.distfs.client.tree;

import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The entries of a directory in cookie order, fetched a page at a time. Not thread-safe. */
final class Entries {
  private final TreeAccess access;
  private final ArrayDeque<DirectoryEntry> page = new ArrayDeque<>(0);

  /** Null once the last page is fetched. */
  private @Nullable InodeId directory;

  private long cookie;

  /** Empty for anything but a directory. */
  Entries(TreeAccess access, @Nullable Node node) {
    this.access = access;
    this.directory = node != null && node.isDirectory() ? node.inode() : null;
  }

  boolean hasNext() {
    if (page.isEmpty() && directory != null) {
      var listing =
          (Answer.Listing)
              access.query(new Query.ReadDirectory(directory, cookie, Query.PAGE_MAX, true));
      page.addAll(listing.entries());
      directory = listing.end() ? null : directory;
    }
    return !page.isEmpty();
  }

  /** The greatest number at the end. */
  long nextCookie() {
    return hasNext() ? page.getFirst().cookie() : Long.MAX_VALUE;
  }

  /** After {@link #hasNext}. */
  DirectoryEntry next() {
    cookie = page.getFirst().cookie();
    return page.removeFirst();
  }
}
