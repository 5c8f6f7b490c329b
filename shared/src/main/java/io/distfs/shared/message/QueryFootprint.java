package io.distfs.shared.message;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.id.InodeId;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The inodes on which a {@link Query} meets leases and write-behind, as {@link Footprint} has them
 * for a mutation. Client and leader both derive their sets from it. Immutable.
 *
 * @param inodes those of the query whose written-behind changes the response must reflect. A query
 *     that tolerates stale data has none, even if it names an inode
 */
public record QueryFootprint(List<InodeId> inodes, Leasing leasing) {
  private static final QueryFootprint NOTHING = new QueryFootprint(List.of(), Leasing.NONE);

  /** When the leader leases the footprint's inodes, besides those that the response returns. */
  public enum Leasing {
    /** Never: the client does not cache the response. */
    NONE,
    /**
     * Unless the inode is gone. Other refusals are cached, such as a missing extended attribute.
     */
    UNLESS_GONE,
    /** If the directory was searched, which yields an entry or a negative entry. */
    IF_SEARCHED,
    /** Only if the response returns them. */
    IF_RETURNED
  }

  public QueryFootprint {
    inodes = List.copyOf(inodes);
  }

  /** No default: a new query must not compile until it is described here. */
  public static QueryFootprint of(Query query) {
    return switch (query) {
      case Query.Lookup lookup -> one(lookup.base(), Leasing.IF_SEARCHED);
      case Query.GetAttributes get -> one(get.inode(), Leasing.UNLESS_GONE);
      case Query.ReadLink read -> one(read.inode(), Leasing.UNLESS_GONE);
      case Query.GetXattr get -> one(get.inode(), Leasing.UNLESS_GONE);
      case Query.ListXattrs list -> one(list.inode(), Leasing.UNLESS_GONE);
      case Query.GetFileMap get -> one(get.inode(), Leasing.UNLESS_GONE);
      case Query.ReadDirectory read -> one(read.directory(), Leasing.IF_RETURNED);
      case Query.ReadDirectories read ->
          new QueryFootprint(read.directories(), Leasing.IF_RETURNED);
      case Query.Prefetch prefetch -> new QueryFootprint(prefetch.inodes(), Leasing.IF_RETURNED);
      case Query.RoomFor room when room.inode().equals(InodeId.ROOT) -> NOTHING; // has no bytes
      case Query.RoomFor room -> one(room.inode(), Leasing.NONE);
      case Query.GetPath get -> one(get.inode(), Leasing.NONE);
      case Query.GetInlineData get -> one(get.inode(), Leasing.NONE);
      case Query.FindLock find -> one(find.inode(), Leasing.NONE);
      case Query.ListSnapshots _,
          Query.ListIncompleteSnapshots _,
          Query.GetUsage _,
          Query.ListQuotas _,
          Query.ListLimits _,
          Query.GetLimits _,
          Query.ListTrash _,
          Query.StatFilesystem _,
          Query.GetSavings _,
          Query.GetScope _,
          Query.ListLostFiles _,
          Query.OrphansAfter _,
          Query.ChangedDirectories _,
          Query.GetSettings _ ->
          NOTHING;
    };
  }

  private static QueryFootprint one(InodeId inode, Leasing leasing) {
    return new QueryFootprint(List.of(inode), leasing);
  }

  /** Whether the response can bring a lease. */
  public boolean takesLeases() {
    return leasing != Leasing.NONE && !inodes.isEmpty();
  }

  /**
   * The inodes of which the client may cache something from this response, even that they are gone.
   */
  public Set<InodeId> cached(Answer answer) {
    Set<InodeId> cached = new HashSet<>();
    // A divisible response says nothing of the inodes that it omits, and their leases stay.
    if (takesLeases() && !(answer instanceof Answer.Divisible)) {
      cached.addAll(inodes);
    }
    addReturned(cached, answer);
    return cached;
  }

  /** Those of {@link #cached} that the leader may lease, in response order: none that is gone. */
  public Set<InodeId> leasable(Answer answer) {
    boolean includesOwn =
        switch (leasing) {
          case NONE, IF_RETURNED -> false;
          case UNLESS_GONE ->
              !(answer instanceof Answer.Refused(Errno errno) && errno == Errno.ESTALE);
          case IF_SEARCHED ->
              answer instanceof Answer.Chain chain
                  && (!chain.steps().isEmpty() || chain.stop() == Errno.ENOENT);
        };
    Set<InodeId> leasable = new LinkedHashSet<>(includesOwn ? inodes : List.of());
    addReturned(leasable, answer);
    return leasable;
  }

  private static void addReturned(Set<InodeId> into, Answer answer) {
    switch (answer) {
      case Answer.Chain chain -> {
        chain.steps().forEach(step -> into.add(step.inode()));
        addEntries(into, chain.page());
      }
      case Answer.Listing listing -> {
        into.add(listing.directory().inode());
        addEntries(into, listing.entries());
      }
      case Answer.Listings all -> all.listings().forEach(listing -> addReturned(into, listing));
      case Answer.Maps all -> into.addAll(all.inodes());
      case Answer.Refused _,
          Answer.Node _,
          Answer.Bytes _,
          Answer.Names _,
          Answer.Map _,
          Answer.Snapshots _,
          Answer.IncompleteSnapshots _,
          Answer.Usage _,
          Answer.Limits _,
          Answer.Trash _,
          Answer.Room _,
          Answer.Savings _,
          Answer.KeyScope _,
          Answer.Statistics _,
          Answer.Orphans _,
          Answer.Changed _,
          Answer.LostFiles _,
          Answer.Settings _,
          Answer.Lock _ -> {}
    }
  }

  private static void addEntries(Set<InodeId> into, List<DirectoryEntry> entries) {
    for (DirectoryEntry entry : entries) {
      if (entry.attributes() != null) {
        into.add(entry.inode());
      }
    }
  }
}
