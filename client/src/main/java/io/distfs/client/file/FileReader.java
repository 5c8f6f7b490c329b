package io.distfs.client.file;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.content.CommittedContent;
import io.distfs.client.content.HoleSearch;
import io.distfs.client.content.Ranges;
import io.distfs.client.content.ReadPlan;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.VectorRead;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * Reads from open files: what is in memory first, then inline data and blocks, zeros between them.
 * Thread-safe; blocks its caller.
 */
final class FileReader {
  /** How often the file map is asked for again when its blocks are gone: they moved meanwhile. */
  private static final int MAP_RETRIES_MAX = 3;

  /** How often in a row the map may be out of date by the time it arrives. */
  private static final int ROUNDS_MAX = 100;

  /** Between two questions for a map whose blocks no server that answers has. */
  private static final Duration AWAY_PAUSE = Duration.ofMillis(200);

  /** How much of a fragmented file's map a random reader requests at once. */
  private static final long PIECES_BYTES = 512 << 10;

  private static final byte[] ZEROS = new byte[16 << 10];

  private final FileParts parts;
  private final MapSource prefetched;
  private final ReadFailureLog failures;

  FileReader(FileParts parts, MapSource prefetched) {
    this.prefetched = prefetched;
    this.parts = parts;
    this.failures = new ReadFailureLog(parts.clock());
  }

  /**
   * Begins to fill the destination's remaining bytes as far as the file reaches. Waits for the file
   * map, but not for blocks.
   *
   * @param window null for a sequential reader without readahead
   */
  PendingRead begin(
      OpenInode file, long offset, ByteBuffer destination, @Nullable ReadWindow window) {
    return new Read(file, offset, destination, window);
  }

  /** One read, over its attempts. */
  private final class Read implements PendingRead {
    private final OpenInode file;
    private final long offset;
    private final ByteBuffer destination;
    private final @Nullable ReadWindow window;
    private final int position;
    private final int wanted;
    private final boolean sequential;
    private int rounds;
    private int retries;

    /** The deadline of the first attempt that met an outage. */
    private @Nullable Deadline end;

    private Attempt attempt;

    private record Attempt(int length, BlockTransfer transfer, Deadline deadline) {}

    Read(OpenInode file, long offset, ByteBuffer destination, @Nullable ReadWindow window) {
      this.file = file;
      this.offset = offset;
      this.destination = destination;
      this.window = window;
      this.position = destination.position();
      this.wanted = destination.remaining();
      this.sequential = window == null || window.onRead(offset, wanted);
      try {
        this.attempt = beginAttempt();
      } catch (FsException e) {
        throw logged(e);
      }
      if (window != null) {
        prefetchNextFiles(file, window, attempt.length);
      }
    }

    private Attempt beginAttempt() {
      ReadPlan plan = awaitPlan();
      Duration patience = parts.metadata().patience();
      // After an outage a prefetch would only be waited for, with a deadline of its own.
      if (window != null && sequential && end == null && !plan.gaps().isEmpty()) {
        window.advance(parts, offset, offset + plan.length(), patience);
      }
      Deadline own = Deadline.in(parts.clock(), patience);
      Duration left = end == null ? patience : end.leftAtMost(patience);
      try {
        var transfer =
            new BlockTransfer(parts.cached(), layOut(plan, offset, destination), sequential, left);
        var _ = transfer.poll();
        return new Attempt(plan.length(), transfer, own);
      } catch (FsException e) {
        prepareRetry(e, own);
        return beginAttempt();
      }
    }

    private ReadPlan awaitPlan() {
      while (rounds++ < ROUNDS_MAX) {
        destination.position(position);
        ReadPlan plan = plan(file, offset, destination);
        if (plan != null) {
          return plan;
        }
        if (window != null) {
          window.awaitMap();
        }
        boolean isPartial = !sequential && file.content().ask(CommittedContent::hasManyPieces);
        fetchMap(parts, file, offset, offset + wanted, isPartial ? PIECES_BYTES : Long.MAX_VALUE);
      }
      throw new FsException(
          Errno.EIO, "inode " + file.inode() + " changes faster than its map can be read");
    }

    @Override
    public @Nullable CompletableFuture<Void> poll() {
      return attempt.transfer.poll();
    }

    @Override
    public boolean isFull() {
      return attempt.length == wanted && attempt.transfer.isComplete();
    }

    @Override
    public int await() {
      try {
        return awaitAttempts();
      } catch (FsException e) {
        throw logged(e);
      }
    }

    private int awaitAttempts() {
      while (true) {
        try {
          attempt.transfer.await();
          destination.position(position + attempt.length);
          CallTrace.transferred(attempt.length, 0);
          return attempt.length;
        } catch (FsException e) {
          prepareRetry(e, attempt.deadline);
        }
        attempt = beginAttempt();
      }
    }

    /** Throws unless another attempt may succeed. */
    private void prepareRetry(FsException e, Deadline own) {
      // Also before giving up: the next read must not fail on the same stale map.
      file.content().told(CommittedContent::forgetMap);
      if (e.errno() == Errno.EAGAIN && (end == null || !end.passed())) {
        // Rewritten or repaired, and the map is old; or the servers that are away have it.
        if (end == null) {
          end = own;
        } else {
          Waiting.pause(AWAY_PAUSE);
          rounds = 0;
        }
      } else if (retries++ >= retriesAfter(e)) {
        throw new FsException(
            e.errno() == Errno.ENOENT || e.errno() == Errno.EAGAIN ? Errno.EIO : e.errno(),
            "inode " + file.inode() + " at offset " + offset,
            e);
      }
    }
  }

  private FsException logged(FsException failure) {
    if (failure.errno() == Errno.EIO) {
      failures.add(failure);
    }
    return failure;
  }

  /** Smaller files come with their maps, and larger ones have enough readahead of their own. */
  private void prefetchNextFiles(OpenInode file, ReadWindow window, int bytesRead) {
    long size = file.content().size();
    if (size > InlineSegment.BYTES_MAX
        && size <= VectorRead.BYTES_MAX
        && window.completes(bytesRead, size)) {
      parts
          .cached()
          .prefetchFiles(prefetched.mapsAfter(file.inode(), size), parts.metadata().patience());
    }
  }

  /** Damaged replicas may have been replaced elsewhere. An outage has used up its time already. */
  private static int retriesAfter(FsException failure) {
    return switch (failure.errno()) {
      case ENOENT -> MAP_RETRIES_MAX;
      case EIO -> failure.getCause() instanceof FsException ? 0 : 1;
      default -> 0;
    };
  }

  /**
   * Appended bytes are committed first, with appenders held off: the kernel takes a read that ends
   * before what it knows to be written for one of zeros, or for the end of the file.
   */
  private @Nullable ReadPlan plan(OpenInode file, long offset, ByteBuffer destination) {
    ReadPlan plan = file.content().plan(offset, destination);
    Lock alone = file.order().writeLock();
    if (plan == null || !plan.isCut()) {
      return plan;
    }
    if (!Waiting.toLock(alone, parts.metadata().patience())) {
      throw new FsException(
          Errno.ETIMEDOUT, "appends to inode " + file.inode() + " are not committed in time");
    }
    try {
      file.emptyBuffer();
      return file.content().plan(offset, destination);
    } finally {
      alone.unlock();
    }
  }

  /** lseek(2) for data or a hole: ENXIO where there is none any more. */
  long seek(OpenInode file, long offset, boolean forData, Deadline deadline) {
    BlockwiseSeek search =
        new BlockwiseSeek(
            file.content().size(),
            from -> next(file, from, true, deadline),
            from -> next(file, from, false, deadline));
    long found = forData ? search.data(offset) : search.hole(offset);
    if (found == BlockwiseSeek.NONE) {
      throw new FsException(
          Errno.ENXIO, "no more data in inode " + file.inode() + " from " + offset + " on");
    }
    return found;
  }

  /** First byte of data, or of a hole, from an offset on, exactly. */
  private long next(OpenInode file, long offset, boolean forData, Deadline deadline) {
    HoleSearch.Step step = file.content().search(offset, forData);
    while (step != null && !step.found()) {
      if (deadline.passed()) {
        throw new FsException(Errno.ETIMEDOUT, "map of inode " + file.inode() + " at " + step.at());
      }
      fetchMap(parts, file, step.at(), step.at() + 1, Long.MAX_VALUE);
      step = file.content().search(step.at(), forData);
    }
    return step == null ? BlockwiseSeek.NONE : step.at();
  }

  /** Asks where the first unknown bytes of a range lie, and so many behind them. */
  static void fetchMap(FileParts parts, OpenInode file, long from, long to, long bytes) {
    long unknown = file.content().ask(known -> known.unknownFrom(from, to));
    if (unknown >= to) {
      return;
    }
    long asked = parts.clock().nanos();
    FileMap map = file.askMap(unknown, Math.min(bytes, Long.MAX_VALUE - unknown));
    parts.attributes().learned(map.attributes(), asked);
  }

  private static List<CachedBlocks.Target> layOut(
      ReadPlan plan, long offset, ByteBuffer destination) {
    List<CachedBlocks.Target> targets = new ArrayList<>();
    for (int i = 0; i < plan.gaps().size(); i++) {
      Ranges.Range gap = plan.gaps().get(i);
      int begin = destination.position() + (int) (gap.from() - offset);
      targets.addAll(
          layOut(gap, plan.placed().get(i), destination.slice(begin, (int) gap.bytes())));
    }
    return targets;
  }

  /** Fills in holes and inline data, and returns what has to come from blocks. */
  static List<CachedBlocks.Target> layOut(
      Ranges.Range gap, CommittedContent.Placed placed, ByteBuffer part) {
    List<CachedBlocks.Target> targets = new ArrayList<>();
    Map<BlockId, BlockInfo> blocks = placed.blocksById();
    long at = gap.from();
    for (Segment segment : placed.segments()) {
      if (segment.end() <= at || segment.offset() >= gap.to()) {
        continue;
      }
      zeros(part, segment.offset() - at);
      at = Math.max(at, segment.offset());
      int length = (int) (Math.min(segment.end(), gap.to()) - at);
      ByteBuffer target = part.slice(part.position(), length);
      int skip = (int) (at - segment.offset());
      switch (segment) {
        case InlineSegment inline -> target.put(inline.data().asBuffer().slice(skip, length));
        case Extent extent -> {
          BlockInfo info = blocks.get(extent.block());
          if (info == null) {
            throw new FsException(Errno.ENOENT, "block " + extent.block() + " is not in the map");
          }
          int start = extent.blockOffset();
          targets.add(new CachedBlocks.Target(info, start + skip, target, start + extent.length()));
        }
      }
      part.position(part.position() + length);
      at += length;
    }
    zeros(part, gap.to() - at);
    return targets;
  }

  private static void zeros(ByteBuffer target, long count) {
    long left = count;
    while (left > 0) {
      int take = (int) Math.min(left, ZEROS.length);
      target.put(ZEROS, 0, take);
      left -= take;
    }
  }
}
