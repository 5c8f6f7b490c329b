package io.distfs.server.metadata;

import io.distfs.server.lease.Entrant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Ordered;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Which inodes an answer or an outcome tells of, so that they can be believed. Stateless. */
final class ToldInodes {
  private ToldInodes() {}

  /** Those of an answer: a refusal tells, too, for instance that there is no such attribute. */
  static Set<InodeId> of(Query query, Answer answer) {
    return switch (query) {
      case Query.Lookup lookup when answer instanceof Answer.Chain chain -> of(lookup, chain);
      case Query.ReadDirectory _ when answer instanceof Answer.Listing listing -> of(listing);
      case Query.AfterNextChange next -> of(next.read(), answer);
      case Query.ReadDirectories _ when answer instanceof Answer.Listings all -> of(all);
      case Query.Prefetch _ when answer instanceof Answer.Listings all -> of(all);
      case Query.Prefetch _ when answer instanceof Answer.Maps all -> Ordered.copyOf(all.inodes());
      case Query.GetAttributes one -> of(one.inode(), answer);
      case Query.ReadLink one -> of(one.inode(), answer);
      case Query.GetXattr one -> of(one.inode(), answer);
      case Query.ListXattrs one -> of(one.inode(), answer);
      case Query.GetFileMap one -> of(one.inode(), answer);
      case Query.Lookup _,
          Query.ReadDirectory _,
          Query.ReadDirectories _,
          Query.Prefetch _,
          Query.RoomFor _,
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
          Query.FindLock _ ->
          Set.of();
    };
  }

  private static Set<InodeId> of(InodeId asked, Answer answer) {
    boolean isGone = answer instanceof Answer.Refused refused && refused.errno() == Errno.ESTALE;
    return isGone ? Set.of() : Set.of(asked);
  }

  /** Also the first directory: that it has such a name, or has none. */
  private static Set<InodeId> of(Query.Lookup lookup, Answer.Chain chain) {
    Set<InodeId> told = new LinkedHashSet<>();
    if (!chain.steps().isEmpty() || chain.stop() == Errno.ENOENT) {
      told.add(lookup.base());
    }
    chain.steps().forEach(step -> told.add(step.inode()));
    addAll(told, chain.page());
    return told;
  }

  private static Set<InodeId> of(Answer.Listing listing) {
    Set<InodeId> told = new LinkedHashSet<>();
    told.add(listing.directory().inode());
    addAll(told, listing.entries());
    return told;
  }

  private static Set<InodeId> of(Answer.Listings all) {
    Set<InodeId> told = new LinkedHashSet<>();
    all.listings().forEach(listing -> told.addAll(of(listing)));
    return told;
  }

  private static void addAll(Set<InodeId> told, List<DirectoryEntry> entries) {
    for (DirectoryEntry entry : entries) {
      Attributes attributes = entry.attributes();
      if (attributes != null) {
        told.add(attributes.inode());
      }
    }
  }

  /**
   * Those of an outcome: what the command touched, made or found, but for what has no name any
   * more. Nobody else will look that up.
   *
   * @param entrant what it touched, null if nothing
   */
  static Set<InodeId> of(Result result, @Nullable Entrant entrant) {
    Set<InodeId> told = new LinkedHashSet<>();
    if (entrant != null) {
      entrant.touched().forEach(wanted -> told.add(wanted.inode()));
    }
    InodeId subject = result.subject();
    if (subject != null) {
      told.add(subject);
    }
    switch (result) {
      case Result.Parts parts ->
          parts.outcomes().forEach(part -> told.addAll(of(part.result(), null)));
      case Result.Removed removed -> removeNameless(told, removed.removed());
      case Result.Renamed renamed -> removeNameless(told, renamed.replaced());
      default -> {}
    }
    return told;
  }

  private static void removeNameless(Set<InodeId> told, @Nullable Attributes attributes) {
    if (attributes != null && attributes.nlink() == 0) {
      told.remove(attributes.inode());
    }
  }
}
