package io.distfs.server.scrub;

import io.distfs.server.block.BlockStorage;
import io.distfs.server.block.StoredBlock;
import io.distfs.server.block.space.BlockLocation;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over a server's replicas: those in the store in disk order, each file's block list
 * first, then those that the block table lists and the store lacks. Last, the metadata. Confined to
 * one thread.
 */
final class ScrubPass {
  private static final Logger LOG = LoggerFactory.getLogger(ScrubPass.class);

  /** A page takes 3 MiB of the heap. */
  private static final int PAGE = 65_536;

  /** A repair order may be writing the same replica, which takes a moment. */
  private static final int ATTEMPTS_MAX = 4;

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Scrubber.Parts parts;
  private final BlockStorage store;
  private final ArrayDeque<StoredBlock> ahead = new ArrayDeque<>();
  private final List<BlockId> lost = new ArrayList<>();
  private ScrubPosition position;
  private boolean lastPage;
  private int nextList;
  private BlockId lastRow = new BlockId(0);
  private long damaged;
  private long repaired;
  private String failure = "";

  /** Set on a thread of the disk. */
  private volatile String listFinding = "";

  ScrubPass(Scrubber.Parts parts, ScrubPosition position) {
    this.parts = parts;
    this.store = parts.store();
    this.position = position;
    this.nextList = BlockLocation.file(position.position());
  }

  ScrubPosition position() {
    return position;
  }

  boolean isFinished() {
    return position.position() == ScrubPosition.END;
  }

  ScrubReport report(long bytesLeft, long secondsLeft) {
    return new ScrubReport(
        isFinished(),
        position.bytesRead(),
        bytesLeft,
        secondsLeft,
        damaged,
        repaired,
        lost,
        failure.isEmpty() ? listFinding : failure);
  }

  /** Checks the next replica, or the next rows. */
  void step() {
    if (ahead.isEmpty() && !lastPage) {
      ahead.addAll(store.blocksFrom(position.position(), PAGE));
      lastPage = ahead.size() < PAGE; // or writers could keep the pass going for ever
    }
    StoredBlock next = ahead.peek();
    if (nextList != BlockStorage.NO_FILE && (next == null || nextList <= next.file())) {
      nextList = store.verifyList(nextList, finding -> listFinding = finding);
      return;
    }
    if (next != null) {
      boolean read = check(next.block());
      ahead.remove();
      // Other disks may have a block at the same position, which a restart must not skip.
      position =
          position.advanced(
              ahead.isEmpty()
                  ? next.position() + 1
                  : Math.min(next.position() + 1, ahead.element().position()),
              read ? next.length() : 0);
      return;
    }
    BlockId reached =
        parts
            .listed()
            .visitAfter(
                lastRow,
                block -> {
                  if (!store.contains(block)) {
                    restore(block, "block " + block + " is missing");
                  }
                });
    if (reached == null) {
      MetadataDamage damage = parts.metadata().get();
      if (damage != null) {
        failure = "its metadata is damaged, see 'distfs health': " + damage.finding();
      }
      position = position.advanced(ScrubPosition.END, 0);
    } else {
      lastRow = reached;
    }
  }

  /** Returns whether the replica was read. */
  private boolean check(BlockId block) {
    BlockInfo row = parts.listed().row(block);
    FsException damage;
    try {
      damage = row == null ? null : store.damageOnDisk(row);
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      return false;
    }
    if (damage != null) {
      restore(block, damage.detail());
    }
    return row != null;
  }

  private void restore(BlockId block, String finding) {
    if (parts.listed().row(block) == null) {
      return; // deleted since it was looked up
    }
    damaged++;
    FsException error = tryRestore(block);
    for (int attempt = 1;
        error != null
            && error.errno() == Errno.EAGAIN
            && failure.isEmpty()
            && attempt < ATTEMPTS_MAX;
        attempt++) {
      Scheduler.current().parkNanos(RETRY_NANOS);
      error = tryRestore(block);
    }
    if (error == null || parts.listed().row(block) == null) {
      repaired++;
      LOG.warn("scrub: {}; restored", finding);
      return;
    }
    LOG.error("scrub: {}; not restored: {}", finding, error.detail());
    store.reportDamage(block); // the leader marks it bad, and repair keeps trying
    if (error.errno() != Errno.EIO) {
      failure = error.detail();
    } else if (lost.size() < ScrubReport.LOST_MAX) {
      lost.add(block);
    }
  }

  /** Null on success; EIO only if the data is lost. */
  private @Nullable FsException tryRestore(BlockId block) {
    BlockInfo row = parts.listed().row(block);
    if (row == null) {
      return null;
    }
    ByteBuffer data;
    try {
      data = parts.assemble().apply(row);
    } catch (FsException e) {
      return e;
    }
    try {
      store.replace(row, data);
      return null;
    } catch (FsException e) {
      return new FsException(Errno.EAGAIN, e.detail(), e);
    }
  }
}
