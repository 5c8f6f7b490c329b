package io.distfs.client.namespace;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.lease.WriteLeases;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.SessionMode;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Limits what is written behind where quotas are set, since the servers can no longer refuse it. A
 * change beyond the allowance is synchronous, which renews the allowance. Confined to the lock of
 * {@link WriteBehind}.
 */
final class QuotaAllowance {
  /** Of files that change their directory or owner: an eighth of what makes a quota tight. */
  static final long BYTES_MAX = 32L << 20;

  private static final int MADE_MAX = 256;

  private final MetadataCache cache;
  private final WriteLeases leases;
  private final UnaryOperator<Attributes> withBuffered;

  /** For each file, an entry that this client has made or asked for. It may not exist. */
  private final LruMap<InodeId, Footprint.Entry> made =
      new LruMap<>(MADE_MAX, LruMap.Use.INSERTION);

  private long bytes;
  private int files;

  QuotaAllowance(MetadataCache cache, WriteLeases leases, UnaryOperator<Attributes> withBuffered) {
    this.cache = cache;
    this.leases = leases;
    this.withBuffered = withBuffered;
  }

  /** Whether a change that creates no inode may be written behind. */
  boolean admits(Mutation mutation) {
    if (!leases.hasHint(LeasedKeepAlive.Hint.QUOTAS)) {
      return true;
    }
    return switch (mutation) {
      case Mutation.Link link -> isBesideAnother(link);
      case Mutation.Rename rename when !rename.parent().equals(rename.newParent()) -> {
        // What lies below a directory, and where other links lie, only the servers know.
        Attributes moved = cache.target(rename.parent(), rename.name());
        yield moved != null
            && moved.type() != FileType.DIRECTORY
            && moved.nlink() == 1
            && carries(moved);
      }
      case Mutation.SetAttributes set -> {
        Attributes inode = cache.known(set.inode());
        yield inode != null && (!changesOwner(inode, set.change()) || carries(inode));
      }
      default -> true;
    };
  }

  /** Whether a creation may be written behind. */
  boolean admitsCreation() {
    return take(0);
  }

  void created(Mutation creation) {
    if (leases.hasHint(LeasedKeepAlive.Hint.QUOTAS) && creation instanceof Mutation.MakeNode node) {
      made.put(node.inode(), new Footprint.Entry(node.parent(), node.name()));
    }
  }

  /** A further link in one directory adds to no quota. Git publishes each object like that. */
  private boolean isBesideAnother(Mutation.Link link) {
    Footprint.Entry entry = made.get(link.inode());
    Attributes named =
        entry == null || !entry.directory().equals(link.newParent())
            ? null
            : cache.target(entry.directory(), entry.name());
    if (named != null && named.inode().equals(link.inode())) {
      return true;
    }
    made.put(link.inode(), new Footprint.Entry(link.newParent(), link.newName()));
    return false;
  }

  private static boolean changesOwner(Attributes inode, AttributeChange change) {
    return Objects.requireNonNullElse(change.uid(), inode.uid()) != inode.uid()
        || Objects.requireNonNullElse(change.gid(), inode.gid()) != inode.gid();
  }

  private boolean carries(Attributes inode) {
    Attributes now = withBuffered.apply(inode);
    return take(Math.min(BYTES_MAX + 1, Math.max(now.size(), now.content().allocatedBytes())));
  }

  private boolean take(long more) {
    bytes += more;
    files += leases.hasHint(LeasedKeepAlive.Hint.FILE_LIMITS) ? 1 : 0;
    if (bytes <= BYTES_MAX
        && files < SessionMode.CREATES_AHEAD_MAX
        && leases.credit().spend(more).isDone()) {
      return true;
    }
    bytes = 0;
    files = 0;
    return false;
  }
}
