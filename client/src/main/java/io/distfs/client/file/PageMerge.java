package io.distfs.client.file;

import io.distfs.client.call.Waiting;
import io.distfs.client.content.CommittedContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.content.PageEdit;
import io.distfs.client.content.Ranges;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.message.LeasedKeepAlive;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits mapped pages that were written back without a write lease, so that they undo no other
 * client's change. It applies the program's stores to the current content, and the servers commit
 * the result only if those ranges have not changed again. Used for one batch; blocks its caller.
 * See docs/internals/page-cache.md.
 */
final class PageMerge {
  private static final Logger LOG = LoggerFactory.getLogger(PageMerge.class);
  private static final Set<Errno> OUTAGE = Set.of(Errno.ETIMEDOUT, Errno.EHOSTDOWN);

  /** How often a write or a compaction may overtake the map before its blocks are read. */
  private static final int STALE_MAPS_MAX = 100;

  private static final int PAUSE_MILLIS_MAX = 200;

  private final FileParts parts;
  private final OpenInode file;
  private final FlushBatch batch;
  private final BatchCommitter committer;

  /** The oldest content version from which a page was read. */
  private long readVersion;

  /** The content version of the previous attempt. */
  private long failedVersion = -1;

  /** The committed content of the batch's ranges at one version. */
  private record Current(
      long version, long size, NavigableMap<Long, CommittedContent.Placed> byOffset) {
    /** At least the segments of a part of those ranges. */
    CommittedContent.Placed placed(Ranges.Range part) {
      return byOffset.floorEntry(part.from()).getValue();
    }
  }

  PageMerge(FileParts parts, OpenInode file, FlushBatch batch, BatchCommitter committer) {
    this.parts = parts;
    this.file = file;
    this.batch = batch;
    this.committer = committer;
    this.readVersion = batch.edits().stream().mapToLong(PageEdit::version).min().orElseThrow();
  }

  /** EIO if another client has changed the file, and the pages' old bytes are gone. */
  void commit() {
    // At once: the other client's change frees the old blocks.
    tryTo(this::compareWithOrigins);
    Waiting.until(batch.turn());
    file.content().reservations().finish(); // they may extend the file
    int staleMaps = 0;
    for (int attempt = 0; ; attempt++) {
      file.content().flushing(queue -> queue.requireWanted(batch));
      try {
        attempt();
        return;
      } catch (FsException e) {
        boolean isPassing =
            e.errno() == Errno.EEXIST
                || e.errno() == Errno.EAGAIN
                || OUTAGE.contains(e.errno())
                || (e.errno() == Errno.ENOENT && staleMaps++ < STALE_MAPS_MAX);
        if (!isPassing) {
          throw e.errno() == Errno.ENOENT ? unmergeable(e) : e;
        }
        LOG.debug("mapped pages of inode {} are merged again: {}", file.inode(), e.getMessage());
        Waiting.pause(Duration.ofMillis(Math.min(attempt, PAUSE_MILLIS_MAX)));
      }
    }
  }

  private void attempt() {
    Current current = fetch();
    if (current.version() == failedVersion) {
      // A compaction keeps the version. In other cases the map tells the origins of further pages.
      file.content().told(CommittedContent::forgetMap);
      current = fetch();
    }
    failedVersion = current.version();
    commitOver(current);
  }

  private void commitOver(Current current) {
    readVersion = Math.min(readVersion, current.version());
    boolean isUnchanged = file.hasMadeAll(readVersion, current.version());
    if (isUnchanged) {
      tryTo(() -> compareWith(current));
    } else {
      requireOrigins();
    }
    Map<Ranges.Range, ByteBuffer> merged = new LinkedHashMap<>();
    List<Segment> kept = new ArrayList<>();
    List<Segment> replaced = new ArrayList<>();
    for (PageEdit edit : batch.edits()) {
      // As on a local disk, stores beyond a truncation are lost.
      for (Ranges.Range range : edit.ranges(current.size())) {
        replaced.addAll(current.placed(range).within(range));
        if (!isUnchanged) {
          ByteBuffer content = read(range, current.placed(range));
          if (kept.addAll(edit.mergeInto(range, content))) {
            merged.put(range, content);
          }
        }
      }
    }
    if (batch.ranges().getFirst().from() < current.size()) {
      boolean isChecked = parts.behind().leases().hasHint(LeasedKeepAlive.Hint.SAFE_DEFAULTS);
      committer.commit(
          file.content(), batch.withBytes(current.size(), merged, isChecked ? replaced : null));
    }
    file.content().told(known -> known.merged(kept));
  }

  private Current fetch() {
    file.refresh(batch.ranges().getFirst().from());
    for (Ranges.Range range : batch.ranges()) {
      for (int i = 0; i < STALE_MAPS_MAX && !file.content().ask(map -> knows(map, range)); i++) {
        FileReader.fetchMap(parts, file, range.from(), range.to(), Long.MAX_VALUE);
      }
    }
    return file.content().ask(this::current);
  }

  private Current current(CommittedContent content) {
    NavigableMap<Long, CommittedContent.Placed> placed = new TreeMap<>();
    for (Ranges.Range range : batch.ranges()) {
      if (!knows(content, range)) {
        throw new FsException(Errno.ENOENT, "the map has changed while it was fetched");
      }
      placed.put(range.from(), content.placed(range.from(), range.to()));
    }
    return new Current(content.version(), content.size(), placed);
  }

  private static boolean knows(CommittedContent content, Ranges.Range range) {
    return content.unknownFrom(range.from(), range.to()) == range.to();
  }

  private void compareWithOrigins() {
    for (PageEdit edit : batch.edits()) {
      for (PageEdit.Origin origin : edit.unread()) {
        CommittedContent.Placed placed = origin.placed();
        if (placed == null) {
          throw new FsException(Errno.ENOENT, "the map of the old content is not known");
        }
        edit.compare(origin, read(origin.range(), placed));
      }
    }
  }

  /** While no other client has changed the file, it still has the bytes that the kernel read. */
  private void compareWith(Current current) {
    for (PageEdit edit : batch.edits()) {
      for (PageEdit.Origin origin : edit.unread()) {
        edit.compare(origin, read(origin.range(), current.placed(origin.range())));
      }
    }
  }

  private void requireOrigins() {
    try {
      compareWithOrigins();
    } catch (FsException e) {
      throw OUTAGE.contains(e.errno()) ? e : unmergeable(e);
    }
  }

  /** The old bytes are needed only after a conflict, which reads them again or fails. */
  private void tryTo(Runnable comparison) {
    try {
      comparison.run();
    } catch (FsException e) {
      LOG.debug("old bytes of inode {} are not read yet: {}", file.inode(), e.getMessage());
    }
  }

  private ByteBuffer read(Ranges.Range range, CommittedContent.Placed placed) {
    ByteBuffer bytes = ByteBuffer.allocate((int) range.bytes());
    parts.cached().read(FileReader.layOut(range, placed, bytes.duplicate()), false, Duration.ZERO);
    return bytes;
  }

  private FsException unmergeable(FsException cause) {
    String problem =
        "mapped pages of inode %s at offset %d cannot be merged with another mount's change; they are saved in the rescue directory"
            .formatted(file.inode(), batch.ranges().getFirst().from());
    LOG.error(problem, cause);
    return new FsException(Errno.EIO, problem, cause);
  }
}
