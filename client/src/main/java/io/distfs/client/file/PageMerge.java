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
import io.distfs.shared.message.Mutation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Gatherers;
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

  /** For one range. */
  private static final int MAP_QUERIES_MAX = 100;

  private static final int CONFLICTS_MAX = 3;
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
    if (batch.edits().stream().anyMatch(edit -> !edit.unread().isEmpty())) {
      tryTo(() -> compareIfUnchanged(fetch()));
    }
    Waiting.until(batch.turn());
    file.content().reservations().finish(); // they may extend the file
    for (int i = 0; i < CONFLICTS_MAX; i++) {
      if (throughOutages(this::commitPages)) {
        return;
      }
    }
    if (!throughOutages(this::commitStores)) {
      throw new FsException(Errno.EIO, "the stores to inode " + file.inode() + " are refused");
    }
  }

  /** False if the content has changed under the step. */
  private boolean throughOutages(Runnable step) {
    for (int attempt = 0; ; attempt++) {
      file.content().flushing(queue -> queue.requireWanted(batch));
      try {
        step.run();
        return true;
      } catch (FsException e) {
        LOG.debug("mapped pages of inode {} are merged again: {}", file.inode(), e.getMessage());
        if (e.errno() == Errno.EEXIST || e.errno() == Errno.ENOENT) {
          return false;
        }
        if (e.errno() != Errno.EAGAIN && !OUTAGE.contains(e.errno())) {
          throw e;
        }
        Waiting.pause(Duration.ofMillis(Math.min(attempt, PAUSE_MILLIS_MAX)));
      }
    }
  }

  private void commitPages() {
    Current current = fetch();
    if (current.version() == failedVersion) {
      // A compaction keeps the version. Otherwise the map tells the origins of further pages.
      file.content().told(CommittedContent::forgetMap);
      current = fetch();
    }
    failedVersion = current.version();
    boolean isUnchanged = compareIfUnchanged(current);
    if (!isUnchanged) {
      requireOrigins();
    }
    Ranges within = new Ranges();
    Map<Ranges.Range, ByteBuffer> merged = new LinkedHashMap<>();
    List<Segment> kept = new ArrayList<>();
    List<Segment> replaced = new ArrayList<>();
    for (PageEdit edit : batch.edits()) {
      // As on a local disk, stores beyond a truncation are lost.
      for (Ranges.Range range : edit.ranges(current.size())) {
        within.add(range.from(), range.to());
        replaced.addAll(current.placed(range).within(range));
        if (!isUnchanged) {
          ByteBuffer content = read(range, current.placed(range));
          if (kept.addAll(edit.mergeInto(range, content))) {
            merged.put(range, content);
          }
        }
      }
    }
    if (!within.isEmpty()) {
      boolean isChecked = parts.behind().leases().hasHint(LeasedKeepAlive.Hint.SAFE_DEFAULTS);
      committer.commit(
          file.content(), batch.withBytes(within, merged, isChecked ? replaced : null));
    }
    file.content().told(known -> known.merged(kept));
  }

  /**
   * Beside a client that writes to these pages faster than they can be merged. The stored bytes
   * alone undo nothing, so they need no condition, but they fragment the file.
   */
  private void commitStores() {
    requireOrigins();
    List<List<Ranges.Range>> commands =
        batch.edits().stream()
            .flatMap(edit -> edit.stores().stream())
            .gather(Gatherers.windowFixed(Mutation.SEGMENTS_MAX))
            .toList();
    for (List<Ranges.Range> stores : commands) {
      file.refresh(stores.getFirst().from());
      Ranges within = new Ranges();
      stores.forEach(range -> within.add(range.from(), range.to()));
      within.remove(file.content().ask(CommittedContent::size), Long.MAX_VALUE);
      if (!within.isEmpty()) {
        committer.commit(file.content(), batch.withBytes(within, Map.of(), null));
      }
    }
  }

  /** ENOENT if the content changes between the responses that a fragmented range takes. */
  private Current fetch() {
    file.refresh(batch.ranges().getFirst().from());
    long version = file.content().ask(CommittedContent::version);
    for (Ranges.Range range : batch.ranges()) {
      for (int i = 0;
          i < MAP_QUERIES_MAX
              && file.content().ask(map -> map.version() == version && !knows(map, range));
          i++) {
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
  private boolean compareIfUnchanged(Current current) {
    readVersion = Math.min(readVersion, current.version());
    boolean isUnchanged = file.hasMadeAll(readVersion, current.version());
    if (isUnchanged) {
      tryTo(() -> compareWith(current));
    }
    return isUnchanged;
  }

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
    new BlockTransfer(
            parts.cached(),
            FileReader.layOut(range, placed, bytes.duplicate()),
            false,
            parts.metadata().patience())
        .await();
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
