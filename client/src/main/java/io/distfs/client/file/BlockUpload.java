package io.distfs.client.file;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.transport.Payload;
import java.util.ArrayList;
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

  BlockUpload(FileParts parts, SpaceWait space, RoomGate room) {
    this.parts = parts;
    this.space = space;
    this.room = room;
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
          List<FlushBatch.Stored> stored = store(file, batch);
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

  /**
   * Writes a block of all the bytes; smaller ones while the servers have room, but none in one
   * piece. Where it fails, nothing stays on the servers.
   */
  private List<FlushBatch.Stored> store(FileContent file, FlushBatch batch) {
    List<FlushBatch.Stored> stored = new ArrayList<>(1);
    int at = 0;
    int most = batch.bytes();
    while (at < batch.bytes()) {
      int length = Math.min(most, batch.bytes() - at);
      try (Payload payload = batch.payload(at, length)) {
        var hint = parts.hint(file.inode(), batch.placeOf(at, file.shiftOf(batch)));
        BlockInfo block = parts.blocks().write(batch.session(), payload, hint);
        stored.add(batch.in(block, at));
        at += length;
        if (block.servers().size() < block.replicasWanted()) {
          most = batch.bytes(); // a server is left out now that had no room: the others may have
        }
      } catch (RuntimeException | Error e) {
        boolean full = e instanceof FsException failure && failure.errno() == Errno.ENOSPC;
        if (!full || length <= BlockInfo.CHECKSUM_UNIT_BYTES) {
          stored.forEach(each -> parts.blocks().abandon(batch.session(), each.block()));
          throw e;
        }
        most = half(length);
      }
    }
    return stored;
  }

  /** Of whole units, so that no server rounds up what is cut. */
  private static int half(int length) {
    return Math.ceilDiv(length / 2, BlockInfo.CHECKSUM_UNIT_BYTES) * BlockInfo.CHECKSUM_UNIT_BYTES;
  }
}
