package io.distfs.client.file;

import io.distfs.client.access.AccessTimes;
import io.distfs.client.behind.WriteBehind;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.content.ChunkPool;
import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.lease.WriteLeases;
import io.distfs.client.loss.WriteErrors;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.rescue.Rescue;
import io.distfs.client.trace.CallTrace;
import io.distfs.rules.inode.Protection;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A regular file in use on this client: what is known of its content, and what brings it to the
 * servers. Thread-safe.
 *
 * <p>Batches are committed one after the other; {@link FileChanges} puts truncation and the like at
 * the end of that order.
 */
final class OpenInode implements WriteBehind.Gathering {
  /** Kept for files with little dirty data, which then do not wait for a stream's blocks. */
  private static final int RESERVED_CHUNKS = 8;

  private final FileParts parts;
  private final ChunkPool pool;
  private final BatchCommitter committer;
  private final BufferedFiles buffered;
  private final FileRescue rescue;
  private final ReentrantReadWriteLock order = Scheduler.current().newReadWriteLock();
  private final FileContent content;
  private final WriteErrors errors;
  private final MapSource prefetched;

  /** When what is known of the content was last asked for, or was certain. */
  private volatile long askedNanos;

  private volatile boolean hasWrittenPages;

  /** The content that the last map described; null before the first. */
  private volatile Attributes.@Nullable Content mapped;

  private final AtomicLong writeCount = new AtomicLong();
  private volatile @Nullable InodeId directory;

  /** What all files have in common. */
  record Shared(
      FileParts parts,
      ChunkPool pool,
      BatchCommitter committer,
      BufferedFiles buffered,
      Rescue rescue,
      MapSource prefetched) {}

  /** Errors: those of an earlier use of the file that count, or new ones. */
  OpenInode(InodeId inode, Shared shared, WriteErrors errors) {
    this.parts = shared.parts();
    this.pool = shared.pool();
    this.committer = shared.committer();
    this.buffered = shared.buffered();
    this.errors = errors;
    this.rescue = new FileRescue(parts, shared.rescue());
    this.prefetched = shared.prefetched();
    this.content = new FileContent(inode, pool, errors, this::giveUp);
    this.askedNanos = parts.clock().nanos();
  }

  /** The inode. */
  InodeId inode() {
    return content.inode();
  }

  /** What is known of its content, written bytes included. */
  FileContent content() {
    return content;
  }

  /** What went wrong with writes here, and who was told. */
  WriteErrors errors() {
    return errors;
  }

  /** Held shared by a write, alone by what must come after all writes before it. */
  ReentrantReadWriteLock order() {
    return order;
  }

  /** EPERM if the file is immutable. It asks the servers only to confirm an outdated flag. */
  void requireMutable() {
    Attributes current = parts.attributes().known(inode());
    if (current == null && isImmutable(known())) {
      current = askAttributes(0, 1);
    }
    if (isImmutable(current)) {
      throw new FsException(Errno.EPERM, "inode " + inode() + " is immutable");
    }
  }

  private static boolean isImmutable(@Nullable Attributes attributes) {
    return attributes != null && !Protection.isAppendable(attributes.flags());
  }

  /** Attributes as they were told last, null if nothing was yet. */
  @Nullable Attributes known() {
    FileContent.Told told = content.lastTold();
    return told == null ? null : told.attributes();
  }

  /**
   * Asks the servers where so many bytes from an offset on lie. What else the answer tells is for
   * the caller to pass on.
   */
  FileMap askMap(long from, long bytes) {
    long asked = parts.clock().nanos();
    FileMap whole = takePrefetched();
    FileMap map = whole != null ? whole : queryMap(from, bytes);
    mapped = map.attributes().content();
    content.told(known -> known.learned(map, whole != null ? 0 : from));
    askedNanos = asked; // of one version all that is known is right, or all is old
    return map;
  }

  /** A second request about the same content wants newer block locations, which no lease covers. */
  private @Nullable FileMap takePrefetched() {
    Attributes.Content last = mapped;
    FileMap map = last == null ? prefetched.takeMap(inode()) : prefetched.takeCachedMap(inode());
    return map == null || map.attributes().content().equals(last) ? null : map;
  }

  /**
   * As {@link #askMap}, for a caller that can do without the map. A key that maps users gets none
   * of a file that it may only write.
   */
  Attributes askAttributes(long from, long bytes) {
    long asked = parts.clock().nanos();
    try {
      return askMap(from, bytes).attributes();
    } catch (FsException e) {
      if (e.errno() != Errno.EACCES || parts.metadata().scope() == null) {
        throw e;
      }
    }
    Attributes attributes =
        ((Answer.Node) parts.metadata().query(new Query.GetAttributes(inode()))).attributes();
    content.told(known -> known.learned(attributes));
    askedNanos = asked;
    return attributes;
  }

  private FileMap queryMap(long from, long bytes) {
    Answer answer = parts.metadata().query(new Query.GetFileMap(inode(), from, bytes));
    if (!(answer instanceof Answer.Map found)) {
      throw new FsException(Errno.EPROTO, "unexpected response about a file map: " + answer);
    }
    return parts.metadata().readable(found.map());
  }

  /** Asks anew where the bytes from there on lie, if another client may have changed them. */
  void refresh(long from) {
    if (!parts.contents().holds(inode(), askedNanos) || known() == null) {
      long asked = parts.clock().nanos();
      parts.attributes().learned(askAttributes(from, Long.MAX_VALUE - from), asked);
    }
  }

  /** Whether it is known, without asking, where all of its bytes lie. */
  boolean isMapped() {
    return parts.behind().leases().isKnown(inode(), askedNanos)
        && content.ask(known -> known.unknownFrom(0, Long.MAX_VALUE) == Long.MAX_VALUE);
  }

  /** Whether all that is known of it stays true while nobody has it open. */
  boolean isWorthKeeping() {
    return parts.behind().leases().isKnown(inode(), askedNanos)
        && !isBuffered()
        && !errors.areToBeKept();
  }

  /** The file is empty as of these attributes: just made, or truncated to nothing. */
  void empty(Attributes newer) {
    content.told(known -> known.empty(newer));
    errors.forgive(); // nobody looks for what was lost before
  }

  /** Somebody has read: the time of access moves if it has to. */
  void wasRead(AccessTimes times) {
    FileContent.Told told = content.lastTold();
    Timestamp moved = told == null ? null : times.read(told.attributes(), told.written());
    if (moved != null) {
      content.told(known -> known.wasRead(moved));
    }
  }

  /** Whether a read would move the time of access. */
  boolean awaitsRead(AccessTimes times) {
    FileContent.Told told = content.lastTold();
    return told != null && times.isDue(told.attributes(), told.written());
  }

  /**
   * Takes all bytes of the source into the buffer; begins to flush what makes a whole block.
   *
   * @param offset where, or negative for the end of the file
   * @param arePages whether the kernel writes back mapped pages
   * @param tellLoss as for {@link FileContent#write}
   */
  void write(long offset, ByteBuffer source, boolean arePages, LongConsumer tellLoss) {
    if (arePages) {
      hasWrittenPages = true;
    }
    if (offset < 0) {
      awaitReservations(); // which may move the end
    }
    if (rescue.isClosedAhead()) {
      // With the closed bytes gone, a failure is this writer's to hear, not the whole mount's.
      parts
          .behind()
          .runAtomically(() -> rescue.setClosedAhead(rescue.isClosedAhead() && isBuffered()));
    }
    Deque<ByteBuffer> spare = acquire(source.remaining());
    try {
      // Not before there is memory: that wait may outlast a session.
      MetaSession session = parts.metadata().session();
      Function<FileContent.Source, List<FlushBatch>> buffer =
          from -> {
            var writing =
                new FileContent.Writing(session, parts.clock().now(), parts.clock().nanos(), from);
            return content.write(offset, source, spare, writing, tellLoss);
          };
      // Under the lock that a recall needs to flush, so that it finds pages that count as leased.
      List<FlushBatch> full =
          arePages && parts.behind().leases().areRequired()
              ? parts.behind().computeAtomically(() -> buffer.apply(sourceOfPages()))
              : buffer.apply(FileContent.Source.CALL);
      try {
        written();
      } finally {
        full.forEach(this::start);
      }
    } finally {
      pool.release(List.copyOf(spare));
    }
  }

  private FileContent.Source sourceOfPages() {
    return parts.behind().leases().isHeld(inode()) && parts.contents().holds(inode(), askedNanos)
        ? FileContent.Source.LEASED_PAGES
        : FileContent.Source.SHARED_PAGES;
  }

  /** It is open for reading and writing, so the kernel may write back mapped pages. */
  void mayBeMapped() {
    content.told(known -> known.trackPages(this::hasMadeAll));
  }

  /** Whether no other client has changed the content between two versions. */
  boolean hasMadeAll(long after, long upTo) {
    return parts.metadata().ownContents().madeAllButPacks(inode(), after, upTo);
  }

  private Deque<ByteBuffer> acquire(int bytes) {
    int chunks = bytes / ChunkPool.CHUNK_BYTES + 2;
    int reserved = hasLittleDirty(bytes) ? 0 : RESERVED_CHUNKS;
    Function<Duration, List<ByteBuffer>> take =
        limit ->
            pool.acquire(chunks, reserved, Deadline.in(parts.clock(), limit), this::freeMemory);
    return new ArrayDeque<>(
        parts.metadata().uplink().awaitWhileMoving(parts.metadata().patience(), take));
  }

  private void freeMemory() {
    buffered.flushSoon();
    FlushBatch oldest = buffered.oldestBatch(parts.clock().nanos());
    if (oldest != null) {
      var _ = parts.metadata().uplink().demand().until(oldest.over());
    }
    if (rescue.retainsBlocks()) {
      var _ = parts.behind().push();
    }
  }

  private void giveUp(FlushBatch batch, long size) {
    if (batch.isReplayed()) {
      parts.ledger().markUntilReplayed(dirtyMark());
    } else {
      rescue.offer(content, batch, size, dirtyMark());
    }
  }

  /**
   * Buffers bytes and starts to flush them, if nothing else is buffered and a condition holds under
   * the write-behind lock. The caller holds {@link #order} alone.
   */
  boolean writeIf(BooleanSupplier condition, MetaSession session, long offset, ByteBuffer source) {
    Deque<ByteBuffer> spare = acquire(source.remaining());
    try {
      return parts
          .behind()
          .atomically(
              () -> {
                if (!condition.getAsBoolean() || isBuffered()) {
                  return false;
                }
                rescue.setClosedAhead(false); // the caller sees a failure, and still has the bytes
                var writing =
                    new FileContent.Writing(session, parts.clock().now(), parts.clock().nanos());
                content.write(offset, source, spare, writing, _ -> {}).forEach(this::start);
                written();
                flushSoon();
                return true;
              });
    } finally {
      pool.release(List.copyOf(spare));
    }
  }

  FileRescue rescue() {
    return rescue;
  }

  /** Where it was last found or created, if that is known. A loss of the file fences that too. */
  @Nullable InodeId directory() {
    return directory;
  }

  void foundIn(@Nullable InodeId parent) {
    if (parent != null) {
      directory = parent;
    }
  }

  StateRecord.Dirty dirtyMark() {
    return new StateRecord.Dirty(inode(), true, directory);
  }

  /** Something was written or reserved. */
  void written() {
    writeCount.incrementAndGet();
    buffered.add(this);
    parts.behind().written(this, isSmall());
  }

  long writeCount() {
    return writeCount.get();
  }

  /** Whether all of its content fits into one change. */
  boolean isSmall() {
    return content.size() <= parts.inlineBytesMax();
  }

  /** Whether its dirty bytes, with so many more, fit into one change. */
  boolean hasLittleDirty(int moreBytes) {
    return content.dirtyBytes() + moreBytes <= parts.settings().inlineBytesMax();
  }

  /** Whether the kernel has ever written back mapped pages of it. */
  boolean hasWrittenPages() {
    return hasWrittenPages;
  }

  /** Whether something was written or reserved that has no place among the changes yet. */
  boolean isBuffered() {
    return content.dirtyBytes() > 0 || content.reservations().isPending();
  }

  /**
   * Returns when whoever looks, on any client, finds what was written before. Without a write lease
   * that takes a commit, which brings one. The lease is looked at after the write: a recall that
   * comes later finds the bytes.
   *
   * @param before as for {@link #flushWhole}
   */
  void publish(long before) {
    WriteLeases leases = parts.behind().leases();
    if (leases.areRequired() && !leases.isHeld(inode())) {
      flushWhole(before);
    } else {
      requireNoRefusal(before); // of a full block, which has left before the lease came
    }
  }

  @Override
  public void flushSoon() {
    parts.behind().runAtomically(() -> content.takeAll().forEach(this::start));
  }

  /** As {@link #flushSoon} for a close(2), whose caller will not hear what becomes of it. */
  void closeAhead() {
    parts.behind().runAtomically(() -> rescue.setClosedAhead(true));
    flushSoon();
  }

  /**
   * Returns when all written or reserved before has its place among the changes, or has failed.
   * ETIMEDOUT where it goes on waiting for servers.
   */
  void emptyBuffer() {
    if (parts.outlastsOutages()) {
      flushSoon();
    } else {
      List<FlushBatch> batches = content.takeAll();
      if (!batches.isEmpty()) {
        // The last one in this very thread, which has nothing else to do: two hand-overs less.
        batches.subList(0, batches.size() - 1).forEach(this::start);
        run(batches.getLast());
      }
    }
    awaitBatches();
  }

  /** As {@link #emptyBuffer} for what has left it, as long as that moves. */
  void awaitBatches() {
    CompletableFuture<Void> all = content.flushed();
    for (FlushBatch next = content.firstBatch();
        next != null && !all.isDone();
        next = content.firstBatch()) {
      CallTrace.expect(
          next.bytes() > parts.inlineBytesMax() ? WaitReason.BLOCK_WRITE : WaitReason.COMMIT);
      if (parts.outlastsOutages() || next.isPatient()) {
        parts.metadata().awaitDirty(next.over(), "flush of inode " + inode());
      } else {
        Waiting.until(next.over());
      }
    }
    awaitReservations();
  }

  /** ETIMEDOUT in an outage, which the reservations themselves outlast. */
  void awaitReservations() {
    content
        .reservations()
        .finish(over -> parts.metadata().awaitDirty(over, "fallocate of inode " + inode()));
  }

  /** Returns when less than so much is dirty, or nothing of it is on its way. ETIMEDOUT. */
  void awaitLessThan(long bytes) {
    for (FlushBatch next = content.firstBatch();
        next != null && content.dirtyBytes() >= bytes;
        next = content.firstBatch()) {
      CallTrace.expect(WaitReason.BUFFER);
      parts.metadata().awaitDirty(next.over(), "earlier writes to inode " + inode());
    }
  }

  /** As {@link #emptyBuffer}, and until it is committed. */
  void flush() {
    emptyBuffer();
    parts.behind().commit(List.of(inode()));
  }

  /**
   * As {@link #flush}, for what relies on the bytes: throws if some were lost, of which their
   * writers are told as well.
   *
   * @param before the point in {@link #errors} from which on losses count
   */
  void flushWhole(long before) {
    flush();
    requireNoLoss(before);
  }

  /** Throws if written bytes were lost since that point in {@link #errors}. */
  void requireNoLoss(long before) {
    parts.metadata().replays().await();
    FsException lost = errors.newsSince(before).error();
    if (lost != null) {
      throw new FsException(lost.errno(), "written bytes of inode " + inode() + " are lost", lost);
    }
    requireNoRefusal(before);
  }

  private void requireNoRefusal(long before) {
    FsException refusal = errors.refusalSince(before);
    if (refusal != null) {
      throw new FsException(
          refusal.errno(), "a write to inode " + inode() + " is refused", refusal);
    }
  }

  /**
   * Whether all writers of a batch are still in {@link #publish}, or on their way there. Mapped
   * pages may be acknowledged even without a lease.
   */
  private boolean isAwaited(FlushBatch batch) {
    WriteLeases leases = parts.behind().leases();
    return leases.areRequired() && !batch.hasEdits() && !batch.wasLeased() && !leases.has(inode());
  }

  /** The refusals for which the servers withhold the write lease, so that writers hear of them. */
  private boolean isWithoutLeaseByRule(Errno refusal) {
    return refusal == Errno.EDQUOT
        || (parts.metadata().scope() != null
            && (refusal == Errno.EACCES || refusal == Errno.ESTALE));
  }

  private void start(FlushBatch batch) {
    if (parts.outlastsOutages()) {
      batch.bePatient();
    }
    if (parts.behind().leases().has(inode())) {
      batch.noteLeased();
    }
    if (parts.behind().isUsed() && parts.behind().leases().has(inode()) && !batch.hasEdits()) {
      try {
        if (committer.commitAtOnce(content, batch)) {
          end(batch, null);
          return;
        }
      } catch (RuntimeException | Error e) {
        end(batch, failure(e));
        return;
      }
    }
    parts.background().execute(() -> run(batch));
  }

  private void run(FlushBatch batch) {
    FsException failure = null;
    try {
      if (batch.hasEdits()) {
        new PageMerge(parts, this, batch, committer).commit();
      } else {
        committer.commit(content, batch);
      }
    } catch (RuntimeException | Error e) {
      failure = failure(e);
    }
    Waiting.until(batch.turn());
    end(batch, failure);
  }

  /** Of an Error too: others wait for the end of the batch. */
  private FsException failure(Throwable e) {
    return e instanceof FsException known
        ? known
        : new FsException(Errno.EIO, "flush of inode " + inode() + " failed: " + e, e);
  }

  private void end(FlushBatch batch, @Nullable FsException failure) {
    try {

      if (failure != null && isWithoutLeaseByRule(failure.errno()) && isAwaited(batch)) {
        batch.noteUnacknowledged();
      }
      if (content.over(batch, failure) && failure != null) {
        rescue.failed(batch, failure);
      }
      batch.release();
      buffered.forgetIfClean(this); // before an fsync returns: a crash after it reports no loss

    } finally {
      batch.over().complete(null); // in any case: who waits for it may do so without a limit
    }
  }
}
