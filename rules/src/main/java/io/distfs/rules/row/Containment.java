package io.distfs.rules.row;

import io.distfs.rules.row.SnapshotLinks.Link;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the snapshots that contain an inode, by climbing its present and former directory entries.
 * Must read the state between two log entries, never a half-applied rename. Results are exact, so
 * they are cached until a snapshot is taken or deleted. Not thread-safe.
 */
public final class Containment {
  /** About 100 bytes each. */
  private static final int CACHED_MAX = 65_536;

  private final MetaReader reader;
  private final SnapshotCounters counters;
  private final LinkedHashMap<Search, Long> cache = new LinkedHashMap<>(16, 0.75f, true);

  private record Search(long inode, long high) {}

  /** A search that waits for those of its parent directories. */
  private static final class Frame {
    final Search search;
    final SnapshotLinks links;
    @Nullable Link link;
    long best;

    Frame(Search search, SnapshotLinks links, long best) {
      this.search = search;
      this.links = links;
      this.best = best;
      advance();
    }

    void advance() {
      link = best == search.high ? null : links.nextAbove(best);
    }
  }

  public Containment(MetaReader reader) {
    this.reader = reader;
    this.counters = SnapshotCounters.read(reader);
  }

  /** This, unless the reader's snapshots have changed since. */
  public Containment refreshed() {
    return SnapshotCounters.read(reader).equals(counters) ? this : new Containment(reader);
  }

  public MetaReader reader() {
    return reader;
  }

  public SnapshotCounters counters() {
    return counters;
  }

  public boolean contains(long snapshot, InodeId inode) {
    return newest(inode, snapshot) == snapshot;
  }

  /**
   * The newest live snapshot from {@code low} to {@code high} that contains the inode; 0 if none.
   */
  public long newestBetween(InodeId inode, long low, long high) {
    long newest = low > high ? 0 : newest(inode, high);
    return newest >= low ? newest : 0;
  }

  /** The newest live snapshot that contains the inode; 0 if none. */
  public long newest(InodeId inode) {
    return newest(inode, counters.newest());
  }

  /**
   * The same among the snapshots numbered up to {@code high}. Iterative: trees can be very deep.
   */
  public long newest(InodeId inode, long high) {
    if (counters.live() == 0 || high < 1) {
      return 0;
    }
    Search wanted = new Search(inode.value(), high);
    Long known = cache.get(wanted);
    if (known != null) {
      return known;
    }
    Frame first = open(wanted);
    List<Frame> stack = new ArrayList<>(List.of(first));
    while (!stack.isEmpty()) {
      Search parent = advance(stack.getLast());
      if (parent == null) {
        Frame done = stack.removeLast();
        remember(done.search, done.best);
      } else if (parent.equals(stack.get(stack.size() / 2).search)) { // Floyd's cycle detection
        throw new CorruptStateException("directory " + parent.inode + " is its own ancestor");
      } else {
        stack.add(open(parent));
      }
    }
    return first.best;
  }

  /** Evaluates links until one needs a search that is not cached; null when all are done. */
  private @Nullable Search advance(Frame frame) {
    for (Link link; (link = frame.link) != null; frame.advance()) {
      long high = Math.min(frame.search.high, link.last());
      if (high > frame.best && (high >= link.birth() || frame.links.hasSeveral(link))) {
        Search parent = new Search(link.directory().value(), high);
        Long found = cache.get(parent);
        if (found == null) {
          return parent;
        }
        if (found > frame.best && frame.links.shown(link, found) != null) {
          frame.best = found;
        }
      }
    }
    return null;
  }

  private Frame open(Search search) {
    InodeId id = new InodeId(search.inode);
    Inode inode = new Records(reader).inode(id);
    long own = // a temporary snapshot can outlive its directory
        inode == null || inode.isDirectory() ? SnapshotTable.newest(reader, id, search.high) : 0;
    return new Frame(search, new SnapshotLinks(reader, id, inode, search.high), own);
  }

  private void remember(Search search, long found) {
    cache.put(search, found);
    if (cache.size() > CACHED_MAX) {
      cache.pollFirstEntry();
    }
  }

  /** Records that an inode is being created, which spares the search for its former entries. */
  public void created(InodeId inode) {
    if (counters.live() > 0) {
      remember(new Search(inode.value(), counters.newest()), 0);
    }
  }
}
