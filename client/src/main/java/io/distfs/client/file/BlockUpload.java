package io.distfs.client.file;

import io.distfs.client.block.BlockFormat;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the bytes of a batch to the servers, where there is room for them. Thread-safe; blocks its
 * caller.
 */
final class BlockUpload {
  private static final Logger LOG = LoggerFactory.getLogger(BlockUpload.class);

  private final FileParts parts;
  private final RoomGate room;
  private final SpaceWait space;
  private final SettingsCache settings;

  BlockUpload(FileParts parts, SpaceWait space, RoomGate room) {
    this.parts = parts;
    this.space = space;
    this.room = room;
    this.settings = new SettingsCache(parts);
  }

  /**
   * Returns when all the bytes are on the servers. Where there is no room but for what is about to
   * be deleted, such as what is being overwritten, it is worth a wait. What is left goes to whose
   * turn it is, and nobody holds parts of it meanwhile: many that each had some would wait for each
   * other.
   */
  void upload(FileContent file, FlushBatch batch) {

    while (true) {
      try {
        uploadInTime(file, batch);
        return;
      } catch (FsException e) {
        // Acknowledged bytes are never given up for lack of time: new writers block instead.
        if (!batch.isPatient() || e.errno() != Errno.ETIMEDOUT) {
          throw e;
        }
        LOG.debug("bytes of inode {} go on waiting: {}", file.inode(), e.getMessage());
      }
    }
  }

  private void uploadInTime(FileContent file, FlushBatch batch) {
    Deadline deadline = null;
    while (true) {
      RoomGate.Shortage shortage = enter(file, batch);
      if (shortage == null) {
        try {
          List<FlushBatch.Stored> stored =
              new BatchStore(parts, file, batch, formatOf(file)).store();
          file.flushing(queue -> queue.stored(batch, stored));
          return;
        } catch (FsException e) {
          if (e.errno() != Errno.ENOSPC) {
            throw e;
          }
          shortage = new RoomGate.Shortage(true, e);
        }
      }
      if (!shortage.passing() && !space.isFreeing()) {
        throw shortage.error();
      }
      if (deadline == null) {
        Waiting.until(batch.turn());
        deadline = space.begin();
      } else if (!space.goesOn(deadline)) {
        throw shortage.error();
      }
    }
  }

  /**
   * Null if there is room. Where space is scarce this is asked at the batch's turn only: what has
   * been uploaded and cannot be committed yet would be in the way of what comes before it, and what
   * is promised counts for a moment only.
   */
  private RoomGate.@Nullable Shortage enter(FileContent file, FlushBatch batch) {
    boolean turn = batch.turn().isDone();
    if (turn || !room.isScarce()) {
      RoomGate.Shortage shortage = ask(file, batch);
      if (turn || shortage != null || !room.isScarce()) {
        return shortage;
      }
    }
    Waiting.until(batch.turn());
    return ask(file, batch);
  }

  private RoomGate.@Nullable Shortage ask(FileContent file, FlushBatch batch) {
    // Else each of many would wait for an answer as long as the first.
    file.flushing(queue -> queue.requireWanted(batch));
    return room.enter(file.inode(), batch.places(file.shiftOf(batch)));
  }

  /** How the file's blocks are stored. A filesystem without settings costs no query. */
  private BlockFormat formatOf(FileContent file) {
    return room.hasSettings() ? BlockFormat.of(settings.of(file)) : BlockFormat.PLAIN;
  }
}
