package io.distfs.client.vfs;

import io.distfs.client.call.Waiting;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the directories of a tree ahead of whoever goes through it. Those asked for side by side
 * share a round trip, so a tree takes about as many as it is deep, not as it has directories.
 * Thread-safe; blocks its callers.
 */
final class TreeListings {
  private static final int TOGETHER_MAX = 64;

  private static final Logger LOG = LoggerFactory.getLogger(TreeListings.class);

  private final NameSpace space;

  TreeListings(NameSpace space) {
    this.space = space;
  }

  /**
   * Has the caches know what lies below a directory, the upper levels first, until about so many
   * entries have come. False if a listing failed.
   */
  boolean listBelow(Answer.Listing top, int entriesMax) {
    Queue<InodeId> unknown = new ArrayDeque<>();
    addUnknown(top, unknown);
    int entries = 0;
    while (!unknown.isEmpty() && entries < entriesMax) {
      for (CompletableFuture<Answer.@Nullable Listing> answer : ask(unknown)) {
        Answer.Listing listing = answer.join();
        if (listing == null) {
          return false;
        }
        entries += 1 + listing.entries().size();
        addUnknown(listing, unknown);
      }
    }
    return true;
  }

  /** The directory above one, with the entries first that follow it. Null if its listing failed. */
  Answer.@Nullable Listing beside(Answer.Listing one) {
    Answer.Listing above = list(one.parent());
    if (above == null) {
      return null;
    }
    List<DirectoryEntry> entries = new ArrayList<>(above.entries());
    int at = entries.stream().map(DirectoryEntry::inode).toList().indexOf(one.directory().inode());
    Collections.rotate(entries, -(at + 1));
    return new Answer.Listing(above.directory(), above.parent(), entries, above.end());
  }

  private void addUnknown(Answer.Listing above, Queue<InodeId> unknown) {
    for (DirectoryEntry entry : above.entries()) {
      if (entry.type() == FileType.DIRECTORY && space.listed(entry.inode()) == null) {
        unknown.add(entry.inode());
      }
    }
  }

  /** Takes the first ones out; returns when all of them are answered. */
  private List<CompletableFuture<Answer.@Nullable Listing>> ask(Queue<InodeId> directories) {
    List<CompletableFuture<Answer.@Nullable Listing>> asked = new ArrayList<>();
    while (!directories.isEmpty() && asked.size() < TOGETHER_MAX) {
      InodeId directory = directories.remove();
      asked.add(CompletableFuture.supplyAsync(() -> list(directory), Thread::startVirtualThread));
    }
    Waiting.until(CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new)));
    return asked;
  }

  private Answer.@Nullable Listing list(InodeId directory) {
    try {
      return space.list(directory, 0, Query.PAGE_MAX);
    } catch (FsException e) {
      LOG.debug("inode {} is not listed with its tree: {}", directory, e.getMessage());
      return null; // whoever comes there asks, and is told
    }
  }
}
