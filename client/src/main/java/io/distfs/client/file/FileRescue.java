package io.distfs.client.file;

import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.rescue.Rescue;
import io.distfs.client.rescue.SavedContent;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteRange;
import java.util.List;

/**
 * Decides what becomes of one file's undeliverable batches: which go to the {@link Rescue}, and
 * which are an error of the whole mount. Data that the servers refuse while the file is open is
 * neither, because its writer gets the error, as on NFS. Mapped pages that cannot be merged are
 * rescued. Thread-safe.
 */
final class FileRescue {
  private final FileParts parts;
  private final Rescue rescue;
  private volatile boolean closedAhead;
  private volatile boolean used;

  /**
   * End of the rescued appends, and the content they follow. Guarded by the lock of the content.
   */
  private long appendsEnd;

  private long appendsVersion = -1;

  FileRescue(FileParts parts, Rescue rescue) {
    this.parts = parts;
    this.rescue = rescue;
  }

  /** Whether a close(2) has returned before the buffered data was delivered. */
  boolean isClosedAhead() {
    return closedAhead;
  }

  /** Called under the write-behind lock. */
  void setClosedAhead(boolean isClosed) {
    closedAhead = isClosed;
  }

  /** Whether bytes that cannot be delivered now are kept, in memory or by the rescue. */
  boolean keepsUndelivered() {
    return parts.outlastsOutages() || rescue.canSave();
  }

  /** Whether the rescue holds write buffer memory, of any file, that a commit would free. */
  boolean retainsBlocks() {
    return rescue.blocks().bytes() > 0;
  }

  /** Whether the rescue reports a loss of this file. */
  boolean wasUsed() {
    return used;
  }

  /** The flush of a batch has failed. */
  void failed(FlushBatch batch, FsException failure) {
    if (batch.isPatient() && (closedAhead || !batch.session().alive())) {
      parts.ledger().addMountError(failure);
    }
  }

  /**
   * The content gives up a batch. Called under its lock.
   *
   * @param size of the file as its writer saw it
   */
  void offer(FileContent content, FlushBatch batch, long size, StateRecord.Dirty mark) {
    boolean sessionEnded = !batch.session().alive();
    boolean outlastsOutages = parts.outlastsOutages();
    boolean isOwed =
        outlastsOutages
            ? sessionEnded
                || (closedAhead && batch.wasLeased())
                || (batch.hasEdits() && !batch.wasRefused())
            : rescue.canSave() && !batch.wasRefused();
    if (!isOwed) {
      return;
    }
    used = true;
    if (sessionEnded && outlastsOutages && !batch.isPatient()) {
      // It was still in the buffer, so no flush will fail for it.
      parts
          .ledger()
          .addMountError(new FsException(Errno.EIO, "session " + batch.session().id() + " lost"));
    }
    FileContent.Told known = content.lastTold();
    long version = known == null ? -1 : known.attributes().content().version();
    List<ByteRange> places = batch.places(shift(content, batch, version));
    boolean mayRetry = outlastsOutages && !sessionEnded && batch.wasRefused() && known != null;
    rescue.add(
        new Rescue.Unsent(
            content.inode(),
            Math.max(size, places.getLast().offset() + places.getLast().length()),
            places,
            batch.payload(0, batch.bytes()),
            sessionEnded && outlastsOutages,
            mayRetry ? new SavedContent.Base(batch.session(), version) : null,
            known == null ? null : known.attributes().uid()),
        mark);
  }

  /**
   * A failed append leaves its offset to the next one, which must not overwrite it in the rescue.
   */
  private long shift(FileContent content, FlushBatch batch, long version) {
    long shift = content.shiftOf(batch);
    if (batch.isAppend()) {
      shift = version == appendsVersion ? Math.max(shift, appendsEnd) : shift;
      appendsVersion = version;
      appendsEnd = shift + batch.bytes();
    }
    return shift;
  }
}
