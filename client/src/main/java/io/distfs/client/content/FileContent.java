package io.distfs.client.content;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.loss.WriteErrors;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * All that this client knows of the content of one file: the only way to what was written here, and
 * to what the servers have, under one lock. Thread-safe; calls no server and waits for nobody.
 *
 * <pre>
 *   what a reader sees, uppermost first:   buffer                                 {@link DirtyContent}
 *                                          batches on their way, newest first     {@link FlushQueue}
 *                                          inline data and blocks (committed)     {@link CommittedContent}
 *                                          zeros
 * </pre>
 */
public final class FileContent {
  private final InodeId inode;
  private final WriteErrors errors;
  private final ChangeJournal journal;
  private final ObjLongConsumer<FlushBatch> undeliverable;
  private final LateReservations reservations;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final DirtyContent dirty;

  @GuardedBy("lock")
  private final CommittedContent committed = new CommittedContent();

  private volatile @Nullable Origin origin;

  /** Where and when this client created the file. */
  public record Origin(InodeId directory, long nanos) {}

  /**
   * Nothing known yet.
   *
   * @param errors takes what is lost
   * @param undeliverable sees each batch that is given up, oldest first, with the size of the file;
   *     called under the lock
   */
  public FileContent(
      InodeId inode,
      ChunkPool pool,
      WriteErrors errors,
      ObjLongConsumer<FlushBatch> undeliverable) {
    this.undeliverable = undeliverable;
    this.inode = inode;
    this.errors = errors;
    this.reservations = new LateReservations(inode, pool.journal());
    this.dirty = new DirtyContent(inode, pool, committed);
    this.journal = pool.journal();
  }

  /** The inode. */
  public InodeId inode() {
    return inode;
  }

  /** Null unless this client created the file. */
  public @Nullable Origin origin() {
    return origin;
  }

  /** This client has created the file. */
  public void created(Origin where) {
    origin = where;
  }

  /** What is reserved, and not told the servers. */
  public LateReservations reservations() {
    return reservations;
  }

  /** Takes what a server has told. What is given to the news is theirs for the call only. */
  public void told(Consumer<CommittedContent> news) {
    lock.lock();
    try {
      news.accept(committed);
      dirty.place(committed.size());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Answers from what servers have told. What is given to the question is its for the call only.
   */
  public <T> T ask(Function<CommittedContent, T> question) {
    lock.lock();
    try {
      return question.apply(committed);
    } finally {
      lock.unlock();
    }
  }

  /** Batches have come further. What is given to the step is its for the call only. */
  public void flushing(Consumer<FlushQueue> step) {
    lock.lock();
    try {
      step.accept(dirty.queue());
    } finally {
      lock.unlock();
    }
  }

  /** A batch whose turn it is, and those behind it that may go into the same command. */
  public List<FlushBatch> storedFrom(FlushBatch batch) {
    lock.lock();
    try {
      return dirty.queue().storedFrom(batch);
    } finally {
      lock.unlock();
    }
  }

  /** How far behind what its ranges say a batch is taken to lie in the file. */
  public long shiftOf(FlushBatch batch) {
    lock.lock();
    try {
      return batch.shift;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Attributes as told last, without what is dirty.
   *
   * @param written when the newest bytes were written that are not committed; null if there are
   *     none
   */
  public record Told(Attributes attributes, @Nullable Timestamp written) {}

  /** What was told last, null if nothing yet. */
  public @Nullable Told lastTold() {
    lock.lock();
    try {
      Attributes known = committed.attributes();
      return known == null ? null : new Told(known, dirty.end() == 0 ? null : dirty.ctime());
    } finally {
      lock.unlock();
    }
  }

  /** The attributes, or newer ones that are known, with what is not committed yet counted in. */
  public Attributes merged(Attributes given) {
    lock.lock();
    try {
      Attributes known = committed.attributes();
      return withDirty(known != null && CommittedContent.isNewer(known, given) ? known : given);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private Attributes withDirty(Attributes told) {
    if (dirty.end() == 0 && !reservations.isPending()) {
      return told;
    }
    Ranges here = dirty.ranges();
    Attributes written =
        dirty.end() == 0 ? told : dirty.merged(told, committed.bytesWithoutData(here));
    return reservations.isPending()
        ? reservations.merged(written, committed.bytesWithoutData(reservations.beside(here)))
        : written;
  }

  /** See {@link DirtyContent#changed}. */
  public void changed(Attributes.Times after, boolean setsMtime) {
    lock.lock();
    try {
      dirty.changed(after, setsMtime);
    } finally {
      lock.unlock();
    }
  }

  /** Size as this client sees it. */
  public long size() {
    lock.lock();
    try {
      return Math.max(Math.max(committed.size(), dirty.end()), reservations.end());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Begins a read: copies what is not committed into the destination and says where the rest lies.
   *
   * @return null if that is not known
   */
  public @Nullable ReadPlan plan(long offset, ByteBuffer destination) {
    lock.lock();
    try {
      dropIfOver();
      ReadPlan plan = ReadPlan.of(dirty, committed, size(), offset, destination);
      if (plan != null) {
        committed.read(offset, offset + Math.min(destination.remaining(), Long.MAX_VALUE - offset));
      }
      return plan;
    } finally {
      lock.unlock();
    }
  }

  /** Whether a range may have mapped pages that are not merged yet, and so must not be read. */
  public boolean hasEdits(long from, long to) {
    lock.lock();
    try {
      return dirty.hasEdits(from, to);
    } finally {
      lock.unlock();
    }
  }

  /** Searches for data, or for a hole, from an offset on; null at or behind the end. */
  public HoleSearch.@Nullable Step search(long offset, boolean forData) {
    lock.lock();
    try {
      long size = size();
      if (offset >= size) {
        return null;
      }
      HoleSearch search = new HoleSearch(committed, dirty.ranges(), size);
      HoleSearch.Step step = forData ? search.data(offset) : search.hole(offset);
      return forData && step.found() && step.at() == size ? null : step;
    } finally {
      lock.unlock();
    }
  }

  /** When, by which session and from where bytes are written. */
  public record Writing(MetaSession session, Timestamp time, long nanos, Source source) {
    /** Of a write(2). */
    public Writing(MetaSession session, Timestamp time, long nanos) {
      this(session, time, nanos, Source.CALL);
    }
  }

  /** A write(2) changes each of its bytes; the write-back of mapped pages may not. */
  public enum Source {
    CALL,

    /** Pages of a file that no other client can change before they are committed. */
    LEASED_PAGES,

    SHARED_PAGES
  }

  /**
   * Takes all bytes of the source into the buffer.
   *
   * @param offset where, or negative for the end of the file
   * @param spare memory for them
   * @param tellLoss called with the offset right before, under the lock; throws where whoever
   *     writes is to hear of earlier losses. Not sooner: a write waits for memory and for a
   *     session, and what is lost meanwhile ends the file.
   * @return what has left the buffer, and is to be flushed
   */
  public List<FlushBatch> write(
      long offset,
      ByteBuffer source,
      Deque<ByteBuffer> spare,
      Writing writing,
      LongConsumer tellLoss) {
    lock.lock();
    try {
      dropIfOver();
      MetaSession live = writing.session;
      if (!live.alive()) { // its bytes would be dropped, and with them those of the next one
        throw new FsException(Errno.EIO, "session " + live.id() + " lost during a write");
      }
      tellLoss.accept(offset);
      if (offset < 0 && size() > Long.MAX_VALUE - source.remaining()) {
        throw new FsException(Errno.EFBIG, "append to inode " + inode + " of " + size() + " bytes");
      }
      boolean merges =
          offset >= 0 && mustMerge(writing.source, offset, offset + source.remaining());
      List<FlushBatch> full =
          offset < 0
              ? dirty.append(committed.size(), source, spare, writing)
              : dirty.write(offset, source, spare, writing, merges ? committed : null);
      journalIfUnlinked();
      return full;
    } catch (RuntimeException | Error e) {
      noteIfBroken(e);
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes a reservation that is sent later. False if its session has ended: the replay of that
   * session might miss it.
   *
   * @param send is called if no thread sends the file's reservations; must not block
   */
  public boolean reserve(LateReservations.Wish wish, MetaSession session, Runnable send) {
    lock.lock();
    try {
      if (!session.alive()) {
        return false;
      }
      dirty.reserved(wish.time());
      if (reservations.add(wish, session, dirty.asRecord())) {
        send.run();
      }
      journalIfUnlinked();
      return true;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void journalIfUnlinked() {
    Attributes known = committed.attributes();
    if (known != null && known.nlink() == 0) {
      journal.noteUnlinked(inode);
    }
  }

  @GuardedBy("lock")
  private boolean mustMerge(Source source, long from, long to) {
    return switch (source) {
      case CALL -> false;
      case LEASED_PAGES ->
          committed.versionOfPages(new Ranges.Range(from, to)) < 0 || dirty.hasEdits(from, to);
      case SHARED_PAGES -> true;
    };
  }

  /** Takes all out of the buffer; it is to be flushed. */
  public List<FlushBatch> takeAll() {
    lock.lock();
    try {
      return dirty.takeAll();
    } catch (RuntimeException | Error e) {
      noteIfBroken(e);
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /** What fails midway may have left bytes out that were taken before: fsync(2) has to tell. */
  private void noteIfBroken(Throwable e) {
    if (!(e instanceof FsException)) {
      errors.add(new FsException(Errno.EIO, "write buffer of inode " + inode + ": " + e, e), 0);
    }
  }

  /** Whether the oldest bytes in the buffer are at least so old. */
  public boolean isOlderThan(long ageNanos, long nowNanos) {
    lock.lock();
    try {
      return dirty.olderThan(ageNanos, nowNanos);
    } finally {
      lock.unlock();
    }
  }

  /** Ends when all that has left the buffer so far is committed or has failed. */
  public CompletableFuture<Void> flushed() {
    lock.lock();
    try {
      return dirty.queue().tail();
    } finally {
      lock.unlock();
    }
  }

  /** The batch whose turn it is, or null. */
  public @Nullable FlushBatch firstBatch() {
    lock.lock();
    try {
      return dirty.queue().first();
    } finally {
      lock.unlock();
    }
  }

  /** How many bytes are not committed. */
  public long dirtyBytes() {
    lock.lock();
    try {
      return dirty.bytes();
    } finally {
      lock.unlock();
    }
  }

  /** When the file was written to last, here. */
  public Timestamp writtenAt() {
    lock.lock();
    try {
      return dirty.ctime();
    } finally {
      lock.unlock();
    }
  }

  /** The time of modification that goes with what is written here. */
  public Timestamp modifiedAt() {
    lock.lock();
    try {
      return dirty.mtime();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether a reservation may go to the servers later: not where the end of the file decides about
   * the place of appended bytes.
   */
  public boolean takesReservations() {
    lock.lock();
    try {
      return dirty.floatingFrom(0, Long.MAX_VALUE) == Long.MAX_VALUE && reservations.hasRoom();
    } finally {
      lock.unlock();
    }
  }

  /** Drops written bytes from an offset on that are not on their way yet; how many. */
  public long discardFrom(long size) {
    lock.lock();
    try {
      long bytes = dirty.discardFrom(size);
      dirty.forgetRecords(null);
      return bytes;
    } finally {
      lock.unlock();
    }
  }

  /** A session is lost: what it wrote and did not commit is left to the replay, or lost too. */
  public void sessionLost() {
    lock.lock();
    try {
      dropIfOver();
    } finally {
      lock.unlock();
    }
  }

  /** What a lost session wrote is neither read nor added to: whoever tells of the loss is late. */
  @GuardedBy("lock")
  private void dropIfOver() {
    MetaSession writer = dirty.session();
    if (writer != null && !writer.alive()) {
      long size = size();
      List<FlushBatch> leaving = dirty.queue().all();
      List<FlushBatch> buffered = dirty.detachAll();
      leaving.forEach(batch -> surrender(batch, size));
      buffered.forEach(batch -> surrender(batch, size));
      long bytes = buffered.stream().mapToLong(FlushBatch::bytes).sum();
      if (writer.isReplayed() && (bytes > 0 || !leaving.isEmpty())) {
        // Readers have to ask the servers now, which they do after the replay.
        leaving.forEach(dirty.queue()::remove);
        committed.forget();
      } else if (bytes > 0) {
        errors.add(new FsException(Errno.EIO, "session " + writer.id() + " lost"), bytes);
        journal.remove(FlushBatch.positions(buffered));
      }
      buffered.forEach(FlushBatch::release);
    }
  }

  @GuardedBy("lock")
  private void surrender(FlushBatch batch, long size) {
    FlushBatch.Outcome outcome = batch.outcome;
    if (!batch.surrendered && (outcome == null || outcome.failure() != null)) {
      batch.surrendered = true;
      batch.isReplayed = batch.session().isReplayed();
      undeliverable.accept(batch, Math.max(size, batch.end()));
    }
  }

  /** The turn of a batch ends: it is committed, or has failed. Returns whether it is lost. */
  public boolean over(FlushBatch batch, @Nullable FsException failure) {
    lock.lock();
    try {
      if (failure != null) {
        batch.refused = MetadataClient.isRefusal(failure);
        surrender(batch, size());
        dropIfOver();
      }
      dirty.queue().remove(batch);
      dirty.place(committed.size());
      if (batch.isReplayed) {
        return false;
      }
      if (failure == null && !batch.isAppend()) {
        reservations.written(batch.ranges(), batch.written().time());
      } else if (failure != null && batch.isUnacknowledged) {
        long _ = loseBehind(batch, failure);
        errors.addRefusal(failure);
        journal.retractRequest(inode);
      } else if (failure != null) {
        errors.add(failure, batch.bytes() + loseBehind(batch, failure));
      }
      dirty.forgetRecords(batch.isQueued ? null : batch);
      return failure != null;
    } finally {
      lock.unlock();
    }
  }

  /**
   * The file ends where something written behind its end came to no server, for want of room or of
   * time, and was not written again: what was written further on would lie behind zeros that nobody
   * wrote. How many bytes of the buffer are lost with it.
   */
  @GuardedBy("lock")
  private long loseBehind(FlushBatch lost, FsException failure) {
    boolean mayBeThere = lost.stage == FlushBatch.Stage.SENT;
    if (lost.isAppend() || committed.attributes() == null || mayBeThere) {
      return 0;
    }
    Ranges later = dirty.ranges();
    for (Ranges.Range range : lost.ranges()) {
      long from = Math.max(committed.size(), range.from());
      List<Ranges.Range> zeros = from < range.to() ? later.gaps(from, range.to()) : List.of();
      if (!zeros.isEmpty()) {
        long end = zeros.getFirst().from();
        if (!lost.refused) {
          for (FlushBatch copy : dirty.copiesFrom(end, lost.written())) {
            surrender(copy, size());
          }
        }
        return dirty.loseFrom(end, failure);
      }
    }
    return 0;
  }
}
