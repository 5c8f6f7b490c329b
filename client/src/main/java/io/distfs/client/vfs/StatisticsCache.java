package io.distfs.client.vfs;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Setting;
import org.jspecify.annotations.Nullable;

/**
 * Space and inodes, limited by the quotas above an inode. A response is used for a second: for all
 * inodes, unless the filesystem keeps usage. Thread-safe.
 */
final class StatisticsCache {
  private static final long AGE_NANOS_MAX = Setting.CACHE_TIME.toNanos();

  private final MetadataClient metadata;
  private final ClientClock clock;
  private volatile @Nullable Cached last;

  /** With a null inode it holds for all. */
  private record Cached(
      FilesystemStatistics statistics, @Nullable InodeId inode, long askedNanos) {}

  StatisticsCache(MetadataClient metadata, ClientClock clock) {
    this.metadata = metadata;
    this.clock = clock;
  }

  FilesystemStatistics get(InodeId inode) {
    long now = clock.nanos();
    Cached known = last;
    if (known == null
        || now - known.askedNanos >= AGE_NANOS_MAX
        || (known.inode != null && !known.inode.equals(inode))) {
      known =
          switch (askUsage(inode)) {
            case Answer.Usage usage ->
                new Cached(usage.statistics(), usage.isEnabled() ? inode : null, now);
            default -> throw new FsException(Errno.EPROTO, "unexpected response to statfs");
          };
      last = known;
    }
    return known.statistics;
  }

  private Answer askUsage(InodeId inode) {
    Answer answer = metadata.query(new Query.GetUsage(inode));
    if (answer instanceof Answer.Usage usage
        && usage.isEnabled()
        && usage.quotas().isEmpty()
        && !SnapshotIds.isVirtual(inode)) {
      metadata.awaitDirty(metadata.session().dirty().push(), "creation of inode " + inode);
      return metadata.query(new Query.GetUsage(inode));
    }
    return answer;
  }
}
