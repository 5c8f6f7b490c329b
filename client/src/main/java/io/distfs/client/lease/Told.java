package io.distfs.client.lease;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Of which inodes the leader's answers tell something that is remembered. */
final class Told {
  private Told() {}

  /** What the servers have to know before they can answer a question. */
  static Set<InodeId> asked(Query query) {
    return switch (query) {
      case Query.RoomFor room when room.inode().equals(InodeId.ROOT) -> Set.of(); // has no bytes
      case Query.RoomFor room -> Set.of(room.inode());
      case Query.GetPath path -> Set.of(path.inode());
      case Query.GetInlineData get -> Set.of(get.inode());
      case Query.FindLock find -> Set.of(find.inode());
      default -> about(query);
    };
  }

  /** What a question is about, as far as that is known before it is answered. */
  static Set<InodeId> about(Query query) {
    Set<InodeId> told = new HashSet<>();
    switch (query) {
      case Query.Lookup lookup -> told.add(lookup.base()); // its names, absent ones too
      case Query.GetAttributes get -> told.add(get.inode());
      case Query.ReadDirectory read -> told.add(read.directory());
      case Query.AfterNextChange next -> told.add(next.read().directory());
      case Query.ReadDirectories read -> told.addAll(read.directories());
      case Query.Prefetch prefetch -> told.addAll(prefetch.inodes());
      case Query.ReadLink read -> told.add(read.inode());
      case Query.GetXattr get -> told.add(get.inode());
      case Query.ListXattrs list -> told.add(list.inode());
      case Query.GetFileMap get -> told.add(get.inode());
      case Query.RoomFor _,
          Query.ListSnapshots _,
          Query.GetUsage _,
          Query.ListQuotas _,
          Query.ListLimits _,
          Query.GetLimits _,
          Query.ListTrash _,
          Query.StatFilesystem _,
          Query.GetSavings _,
          Query.ListLostFiles _,
          Query.OrphansAfter _,
          Query.ChangedDirectories _,
          Query.GetPath _,
          Query.GetSettings _,
          Query.GetInlineData _,
          Query.FindLock _ -> {}
    }
    return told;
  }

  /** By the answer to a question. */
  static Set<InodeId> by(Query query, Answer answer) {
    // Of those that are left over it tells nothing, and their leases stay.
    Set<InodeId> told = answer instanceof Answer.Divisible ? new HashSet<>() : about(query);
    switch (answer) {
      case Answer.Chain chain -> {
        chain.steps().forEach(step -> told.add(step.inode()));
        add(told, chain.page());
      }
      case Answer.Listing listing -> add(told, listing);
      case Answer.Listings all -> all.listings().forEach(listing -> add(told, listing));
      case Answer.Maps all -> told.addAll(all.inodes());
      case Answer.Refused _,
          Answer.Node _,
          Answer.Bytes _,
          Answer.Names _,
          Answer.Map _,
          Answer.Snapshots _,
          Answer.Usage _,
          Answer.Limits _,
          Answer.Trash _,
          Answer.Room _,
          Answer.Savings _,
          Answer.Statistics _,
          Answer.Orphans _,
          Answer.Changed _,
          Answer.LostFiles _,
          Answer.Settings _,
          Answer.Lock _ -> {}
    }
    return told;
  }

  private static void add(Set<InodeId> told, Answer.Listing listing) {
    told.add(listing.directory().inode());
    add(told, listing.entries());
  }

  private static void add(Set<InodeId> told, List<DirectoryEntry> entries) {
    for (DirectoryEntry entry : entries) {
      if (entry.attributes() != null) {
        told.add(entry.inode());
      }
    }
  }

  /** By the outcome of a command: all that it has changed, as far as that is known. */
  static Set<InodeId> by(Mutation mutation, Result result) {
    Set<InodeId> told = new HashSet<>();
    if (mutation instanceof Mutation.Together together) {
      if (result instanceof Result.Parts parts) {
        for (int i = 0; i < parts.outcomes().size(); i++) {
          told.addAll(by(together.parts().get(i).mutation(), parts.outcomes().get(i).result()));
        }
      }
      return told;
    }
    // The response to a retransmission has no attributes, so the result alone is not enough.
    Footprint footprint = Footprint.of(mutation);
    told.addAll(footprint.inodes());
    told.addAll(footprint.created());
    switch (result) {
      case Result.Node node -> add(told, node.attributes(), node.parent());
      case Result.Removed removed -> add(told, removed.removed(), removed.parent());
      case Result.Renamed renamed -> add(told, renamed.moved(), renamed.replaced());
      case Result.Changed changed -> add(told, changed.attributes(), null);
      case Result.Appended appended -> add(told, appended.attributes(), null);
      case Result.Advanced advanced -> add(told, advanced.attributes(), null);
      case Result.Parts _,
          Result.None _,
          Result.SessionOpened _,
          Result.Granted _,
          Result.Collected _,
          Result.OutOfOrder _,
          Result.SessionGone _,
          Result.LockDenied _ -> {}
    }
    return told;
  }

  private static void add(Set<InodeId> told, Attributes one, @Nullable Attributes other) {
    told.add(one.inode());
    if (other != null) {
      told.add(other.inode());
    }
  }
}
