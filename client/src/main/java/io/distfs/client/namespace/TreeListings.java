package io.distfs.client.namespace;

import io.distfs.client.lease.WriteLeases;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Lists the directories of a tree for one walk through it. With each come those that the walk will
 * meet next, so a round trip brings a thousand entries however small the directories are. Confined
 * to the thread that walks; blocks it.
 */
final class TreeListings {
  private final Resolver resolver;
  private final WriteLeases leases;

  /** In the order of the walk; some may be known. */
  private final Deque<InodeId> expected = new ArrayDeque<>();

  /** Not asked for again: what is long, or brings no lease, would never be known. */
  private final Set<InodeId> answered = new HashSet<>();

  TreeListings(Resolver resolver, WriteLeases leases) {
    this.leases = leases;
    this.resolver = resolver;
  }

  /** The directories in this one come next. */
  void expect(Answer.Listing above) {
    for (DirectoryEntry entry : above.entries().reversed()) {
      if (entry.type() == FileType.DIRECTORY && !answered.contains(entry.inode())) {
        expected.addFirst(entry.inode());
      }
    }
  }

  /** Of one that is unknown: not where the program has overtaken the walk. */
  boolean isWorthAsking(InodeId directory) {
    Attributes known = resolver.cache().known(directory);
    return !answered.contains(directory)
        && known != null
        && known.nlink() > 0
        && !leases.isAhead(List.of(directory));
  }

  /** Has the caches know of a directory, and of some that are expected. */
  void fetch(InodeId directory) {
    SequencedSet<InodeId> wanted = new LinkedHashSet<>(List.of(directory));
    while (!expected.isEmpty() && wanted.size() < Query.DIRECTORIES_MAX) {
      InodeId next = expected.remove();
      if (isWorthAsking(next) && resolver.cache().listing(next, 0) == null) {
        wanted.add(next);
      }
    }
    List<InodeId> asked = List.copyOf(wanted);
    List<Answer.Listing> listings = resolver.listSome(asked);
    asked.subList(listings.size(), asked.size()).reversed().forEach(expected::addFirst);
    answered.addAll(asked.subList(0, listings.size()));
    listings.reversed().forEach(this::expect);
  }
}
