package io.distfs.client.namespace;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.lease.WriteLeases;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims the files of a whole directory for a program that changes them in random order.
 * Thread-safe.
 */
final class DirectoryClaims {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryClaims.class);
  private static final int PAGES_MAX = 8;

  /** The caller waits, so a slow link gets fewer pages. */
  private static final Duration READING_MAX = Duration.ofSeconds(1);

  private final MetadataClient metadata;
  private final WriteLeases leases;
  private final Resolver resolver;
  private final ClientClock clock;
  private final ClaimPolicy policy;

  DirectoryClaims(
      MetadataClient metadata, WriteLeases leases, Resolver resolver, ClientClock clock) {
    this.metadata = metadata;
    this.leases = leases;
    this.resolver = resolver;
    this.clock = clock;
    this.policy = new ClaimPolicy(clock);
  }

  ClaimPolicy policy() {
    return policy;
  }

  /**
   * An entry's inode is about to change, and has no write lease; it may have one afterwards.
   * ETIMEDOUT.
   */
  void changing(InodeId directory, Attributes unleased) {
    if (unleased.type() == FileType.DIRECTORY || !policy.miss(directory, unleased.inode())) {
      return;
    }
    try {
      claim(directory);
    } catch (FsException e) {
      if (e.errno() == Errno.ETIMEDOUT) {
        throw e; // the change would wait for a second deadline
      }
      LOG.debug("the files of directory {} are not claimed: {}", directory, e.getMessage());
    }
  }

  private void claim(InodeId directory) {
    metadata.requireServers();
    // All queries first: the leases of the first page would otherwise age meanwhile.
    List<InodeVersion> wanted = unleasedFiles(directory);
    List<CompletableFuture<Outcome>> claims =
        wanted.stream()
            .gather(Gatherers.windowFixed(Mutation.Claim.INODES_MAX))
            .map(batch -> metadata.session().submit(new Mutation.Claim(batch)))
            .toList();
    for (CompletableFuture<Outcome> claim : claims) {
      Outcome _ = metadata.outcome(claim, "claim");
    }
    policy.claimed(wanted.stream().map(InodeVersion::inode).toList());
  }

  private List<InodeVersion> unleasedFiles(InodeId directory) {
    Set<InodeId> seen = new HashSet<>();
    List<InodeVersion> files = new ArrayList<>();
    Deadline end = Deadline.in(clock, READING_MAX);
    long cookie = 0;
    for (int pages = 0; pages < PAGES_MAX && !end.passed(); pages++) {
      Answer.Listing page = resolver.pageOfNames(directory, cookie);
      List<InodeId> inodes =
          page.entries().stream()
              .filter(entry -> entry.type() != FileType.DIRECTORY)
              .map(DirectoryEntry::inode)
              .filter(inode -> !leases.has(inode) && seen.add(inode))
              .toList();
      resolver
          .uncontended(inodes)
          .forEach(known -> files.add(new InodeVersion(known.inode(), known.version())));
      if (page.end() || page.entries().isEmpty()) {
        break;
      }
      cookie = page.entries().getLast().cookie();
    }
    return files;
  }
}
