package io.distfs.client.namespace;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The shape of the directories that were listed lately, which predicts where a walk goes next. Only
 * a hint: no lease covers it. Bounded; evicts the least recently walked page. Not thread-safe.
 */
final class ListingIndex {
  private static final int ENTRY_BYTES = 96;
  private static final int PAGE_BYTES = 192;

  /** Bounds the time of one walk. */
  private static final int STEPS_MAX = 8192;

  /** A file up to this size, written sequentially, has a map that the leader does not omit. */
  private static final long FILE_BYTES_MAX =
      (long) Query.GetFileMaps.SEGMENTS_MAX * Extent.BLOCK_BYTES_MAX;

  private final long bytesMax;
  private final SequencedSet<Page> pages = new LinkedHashSet<>();
  private final Map<InodeId, Page> byEntry = new HashMap<>();
  private final Map<InodeId, Page> byDirectory = new HashMap<>();
  private long bytes;

  /** What can be prefetched of an inode. */
  enum Kind {
    ATTRIBUTES(Query.PAGE_MAX),
    MAP(Query.GetFileMaps.INODES_MAX),
    LISTING(Query.DIRECTORIES_MAX);

    /** Most inodes in one query. */
    final int batchMax;

    Kind(int batchMax) {
      this.batchMax = batchMax;
    }
  }

  /** The kind is null if there is nothing to prefetch. */
  record Entry(InodeId inode, @Nullable Kind kind, int inlineBytes) {}

  /** The entries of one page of a listing or lookup. */
  static final class Page {
    final InodeId directory;
    final List<Entry> entries;

    /** Kinds of which all its entries without inline data have been requested once. */
    final Set<Kind> requestedSmall = EnumSet.noneOf(Kind.class);

    private final Map<Kind, InodeId> lastMissed = new EnumMap<>(Kind.class);

    private Page(InodeId directory, List<Entry> entries) {
      this.directory = directory;
      this.entries = new ArrayList<>(entries);
    }

    /** Records a cache miss; whether the one before it here was of another inode. */
    boolean missed(Kind kind, InodeId inode) {
      InodeId before = lastMissed.put(kind, inode);
      return before != null && !before.equals(inode);
    }

    private int indexOf(InodeId inode) {
      int index = 0;
      while (!entries.get(index).inode.equals(inode)) {
        index++;
      }
      return index;
    }

    private int bytes() {
      return PAGE_BYTES + ENTRY_BYTES * entries.size();
    }
  }

  ListingIndex(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Adds a page. Walks enter a directory at its first page, or at any while that is unknown. */
  void add(InodeId directory, List<DirectoryEntry> listed, boolean isFirst) {
    Page page = new Page(directory, listed.stream().map(ListingIndex::entryOf).toList());
    Page before = byDirectory.get(directory);
    if (before != null && before.entries.equals(page.entries)) {
      page = before; // keeps its history of misses
    } else {
      bytes += page.bytes();
    }
    pages.addLast(page);
    for (Entry entry : page.entries) {
      byEntry.put(entry.inode, page);
    }
    if (isFirst || before == null) {
      byDirectory.put(directory, page);
    }
    while (bytes > bytesMax) {
      evict(pages.removeFirst());
    }
  }

  private static Entry entryOf(DirectoryEntry listed) {
    Attributes known = listed.attributes();
    if (listed.type() == FileType.DIRECTORY) {
      return new Entry(listed.inode(), Kind.LISTING, 0);
    }
    return known == null
        ? new Entry(listed.inode(), Kind.ATTRIBUTES, 0)
        : entryOf(listed.inode(), known);
  }

  private static Entry entryOf(InodeId file, @Nullable Attributes known) {
    return known != null && known.size() > 0 && known.size() <= FILE_BYTES_MAX
        ? new Entry(file, Kind.MAP, known.content().inlineBytes())
        : new Entry(file, null, 0);
  }

  /** The attributes of these files were requested. Those that are missing are not tried again. */
  void resolve(List<InodeId> files, Function<InodeId, @Nullable Attributes> cache) {
    Set<InodeId> requested = new HashSet<>(files);
    for (Page page :
        files.stream().map(byEntry::get).filter(Objects::nonNull).distinct().toList()) {
      page.entries.replaceAll(
          entry ->
              entry.kind == Kind.ATTRIBUTES && requested.contains(entry.inode)
                  ? entryOf(entry.inode, cache.apply(entry.inode))
                  : entry);
      page.requestedSmall.remove(Kind.MAP);
    }
  }

  private void evict(Page page) {
    page.entries.forEach(entry -> byEntry.remove(entry.inode, page));
    byDirectory.remove(page.directory, page);
    bytes -= page.bytes();
  }

  /** Whether adding this page would tell nothing new, judging by its first entry and its gaps. */
  boolean covers(InodeId directory, List<DirectoryEntry> page) {
    return hasPageOf(directory)
        && (page.isEmpty() || byEntry.containsKey(page.getFirst().inode()))
        && page.stream().allMatch(entry -> entry.attributes() != null);
  }

  boolean hasPageOf(InodeId directory) {
    return byDirectory.containsKey(directory);
  }

  /** Null also if the entry has nothing of that kind to prefetch. */
  @Nullable Page pageWith(InodeId inode, Kind kind) {
    Page page = byEntry.get(inode);
    return page == null || page.entries.get(page.indexOf(inode)).kind != kind ? null : page;
  }

  /**
   * Visits an entry and those after it in depth-first order, until the visitor returns false.
   *
   * @param wraps whether to visit its earlier siblings too, before leaving its directory
   */
  void walk(InodeId origin, boolean wraps, Predicate<Entry> visitor) {
    Walk walk = new Walk(visitor);
    InodeId at = origin;
    for (Page page = byEntry.get(at); page != null && walk.enter(page); page = byEntry.get(at)) {
      int index = page.indexOf(at);
      boolean isOrigin = at.equals(origin);
      walk.visit(page.entries.subList(isOrigin ? index : index + 1, page.entries.size()), true);
      if (isOrigin && wraps) {
        walk.visit(page.entries.subList(0, index), false);
      }
      at = page.directory;
    }
  }

  private final class Walk {
    private final Predicate<Entry> visitor;

    /** Pages from before and after a rename can form a cycle. */
    private final Set<Page> entered = new HashSet<>();

    private int stepsLeft = STEPS_MAX;

    Walk(Predicate<Entry> visitor) {
      this.visitor = visitor;
    }

    boolean enter(Page page) {
      pages.addLast(page);
      return entered.add(page);
    }

    void visit(List<Entry> entries, boolean descends) {
      Deque<Iterator<Entry>> path = new ArrayDeque<>(List.of(entries.iterator()));
      while (stepsLeft > 0 && !path.isEmpty()) {
        if (!path.getLast().hasNext()) {
          path.removeLast();
          continue;
        }
        Entry entry = path.getLast().next();
        stepsLeft = visitor.test(entry) ? stepsLeft - 1 : 0;
        Page below = descends && entry.kind == Kind.LISTING ? byDirectory.get(entry.inode) : null;
        if (below != null && enter(below)) {
          path.addLast(below.entries.iterator());
        }
      }
    }
  }
}
