package io.distfs.client.file;

import io.distfs.client.call.Waiting;
import io.distfs.client.content.Ranges;
import io.distfs.client.rescue.DeliveryQueue;
import io.distfs.client.rescue.Rescue;
import io.distfs.client.rescue.SavedContent;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Versions;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes closed files that ran out of space, from their rescued bytes, once there is space
 * again. Thread-safe.
 *
 * <p>The bytes wait on the local disk and hold no lease. In the write buffer they would block every
 * fsync, every recall, and the very removal that frees the space.
 */
final class Redelivery {
  private static final Logger LOG = LoggerFactory.getLogger(Redelivery.class);

  /** An aligned step of this size is one command, and so one version of the content. */
  private static final int STEP_BYTES = 1 << 20;

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final Set<Errno> TRANSIENT =
      Set.of(Errno.ENOSPC, Errno.EDQUOT, Errno.ETIMEDOUT, Errno.EAGAIN);
  private static final AttributeChange TOUCH =
      AttributeChange.ofTimes(null, new AttributeChange.TimeChange.Now());

  private final FileParts parts;
  private final OpenFiles opens;
  private final FileChanges changes;
  private final RoomGate room;
  private final Rescue rescue;
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile long dueNanos;

  private volatile boolean isPaused;

  Redelivery(FileParts parts, OpenFiles opens, FileChanges changes, RoomGate room, Rescue rescue) {
    this.parts = parts;
    this.opens = opens;
    this.changes = changes;
    this.room = room;
    this.rescue = rescue;
    this.dueNanos = parts.clock().nanos();
  }

  /** Starts a round if one is due. Does not block. */
  void tick(Consumer<Mutation> invalidate) {
    long now = parts.clock().nanos();
    if (rescue.deliverable().isEmpty() || running.get()) {
      dueNanos = now + PAUSE_NANOS;
    } else if (now - dueNanos >= 0 && parts.behind().isOn() && running.compareAndSet(false, true)) {
      dueNanos = now + PAUSE_NANOS;
      parts.background().execute(() -> round(invalidate));
    }
  }

  /** Stops after the current step, until {@link #proceed}. Returns whether none is running. */
  boolean pause() {
    isPaused = true;
    return !running.get();
  }

  void proceed() {
    isPaused = false;
  }

  private void round(Consumer<Mutation> invalidate) {
    try {
      rescue.awaitSaved();
      Set<InodeId> postponed = new HashSet<>();
      for (DeliveryQueue.Entry entry : rescue.deliverable().entries().toList()) {
        InodeId inode = entry.saved().inode();
        if (!isPaused && !postponed.contains(inode) && finish(entry, invalidate)) {
          rescue.deliverable().remove(entry);
        } else {
          postponed.add(inode);
        }
      }
    } finally {
      running.set(false);
    }
  }

  /** Returns false if it is to be tried again. */
  private boolean finish(DeliveryQueue.Entry entry, Consumer<Mutation> invalidate) {
    SavedContent saved = entry.saved();
    try (RandomAccessFile copy = new RandomAccessFile(saved.copy().toFile(), "r")) {
      for (Ranges.Range range : saved.ranges()) {
        long at = Math.max(range.from(), rescue.deliverable().deliveredTo(entry));
        while (at < range.to()) {
          if (isPaused) {
            return false;
          }
          byte[] bytes = new byte[(int) Math.min(range.to() - at, STEP_BYTES - at % STEP_BYTES)];
          copy.seek(at);
          copy.readFully(bytes);
          step(entry, at, bytes, invalidate);
          at += bytes.length;
        }
      }
      parts.behind().commit(List.of(saved.inode()));
      requireSession(saved);
      LOG.warn("delivered the rescued bytes of {}; {} can be deleted", saved.path(), saved.copy());
    } catch (FsException | IOException e) {
      if (e instanceof FsException known && TRANSIENT.contains(known.errno())) {
        LOG.debug("rescued bytes of {} go on waiting: {}", saved.path(), e.getMessage());
        return false;
      }
      LOG.error(
          "cannot complete {}: {}; restore it from {}", saved.path(), e.getMessage(), saved.copy());
    }
    return true;
  }

  private static void requireSession(SavedContent saved) {
    if (!saved.base().session().alive()) {
      throw new FsException(Errno.EIO, "the session has ended");
    }
  }

  private void step(
      DeliveryQueue.Entry entry, long offset, byte[] bytes, Consumer<Mutation> invalidate) {
    requireSession(entry.saved());
    InodeId inode = entry.saved().inode();
    SavedContent.Base base = rescue.deliverable().base(entry);
    OpenInode file = opens.open(inode, true, () -> null).file();
    try {
      requireWritable(file, base, new ByteRange(offset, bytes.length));
      try {
        write(file, base, offset, bytes);
        rescue.deliverable().advance(entry, offset + bytes.length);
      } finally { // the kernel has not seen this write
        invalidate.accept(new Mutation.WriteData(inode, List.of(), List.of(), parts.clock().now()));
      }
    } finally {
      opens.letGo(inode);
    }
  }

  private void requireWritable(OpenInode file, SavedContent.Base base, ByteRange range) {
    Attributes current = file.known();
    if (current == null || !Versions.areEquivalent(current.content().version(), base.version())) {
      throw new FsException(Errno.ESTALE, "it has changed since");
    }
    if (range.offset() > current.size()) { // a hole here could stand for bytes that were lost
      throw new FsException(Errno.EIO, "it ends before the rescued bytes");
    }
    RoomGate.Shortage shortage = room.enter(file.inode(), List.of(range));
    if (shortage != null) {
      throw shortage.error();
    }
  }

  private void write(OpenInode file, SavedContent.Base base, long offset, byte[] bytes) {
    if (!parts.behind().leases().isHeld(file.inode())) { // a synchronous change brings the lease
      Attributes _ = changes.setAttributes(file.inode(), file, TOUCH, Credentials.ROOT);
    }
    long errorsBefore = file.errors().now();
    Lock alone = changes.acquire(file.order().writeLock());
    try {
      if (!file.writeIf(
          () -> isStillAt(file.inode(), base), base.session(), offset, ByteBuffer.wrap(bytes))) {
        throw new FsException(Errno.EAGAIN, "it is in use");
      }
    } finally {
      alone.unlock();
    }
    Waiting.until(parts.metadata().uplink().demand().until(file.content().flushed()));
    file.requireNoLoss(errorsBefore);
  }

  /** Whether the write lease proves that the content is still what the rescued bytes belong on. */
  private boolean isStillAt(InodeId inode, SavedContent.Base base) {
    Attributes cached = parts.attributes().known(inode);
    return cached != null
        && Versions.areEquivalent(cached.content().version(), base.version())
        && parts.behind().leases().mayChange(inode);
  }
}
