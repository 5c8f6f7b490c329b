package io.distfs.client.file;

import io.distfs.client.block.BlockBuffers;
import io.distfs.client.block.BlockFormat;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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

  /**
   * What the waits of an upload depend on.
   *
   * @param turn ends when the file's earlier bytes are committed
   * @param isPatient whether it outlasts timeouts
   * @param askRoom gives null if there is space
   */
  private record Terms(
      InodeId inode,
      CompletableFuture<Void> turn,
      BooleanSupplier isPatient,
      Supplier<RoomGate.@Nullable Shortage> askRoom) {}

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
    Map<Integer, BlockInfo> blocks =
        upload(
            new Terms(file.inode(), batch.turn(), batch::isPatient, () -> ask(file, batch)),
            () ->
                new BatchStore(
                        parts,
                        batch.session(),
                        formatOf(() -> settings.of(file)),
                        batch::payload,
                        at -> parts.hint(file.inode(), batch.placeOf(at, file.shiftOf(batch))))
                    .store(batch.bytes()));
    List<FlushBatch.Stored> stored =
        blocks.entrySet().stream().map(one -> batch.in(one.getValue(), one.getKey())).toList();
    file.flushing(queue -> queue.stored(batch, stored));
  }

  /** The same for journaled bytes of a committed file. Returns the blocks in order. */
  List<BlockInfo> upload(
      MetaSession session, InodeId inode, List<ByteRange> places, ByteBuffer[] bytes) {
    var turn = CompletableFuture.<Void>completedFuture(null);
    Map<Integer, BlockInfo> blocks =
        upload(
            new Terms(inode, turn, session::alive, () -> room.enter(inode, places)),
            () ->
                new BatchStore(
                        parts,
                        session,
                        formatOf(() -> settings.of(inode)),
                        (at, length) -> Payload.of(BlockBuffers.slice(bytes, at, length)),
                        at -> parts.hint(inode, places.getFirst().offset() + at))
                    .store((int) places.stream().mapToLong(ByteRange::length).sum()));
    return List.copyOf(blocks.values());
  }

  private <T> T upload(Terms terms, Supplier<T> store) {
    while (true) {
      try {
        return uploadInTime(terms, store);
      } catch (FsException e) {
        // Acknowledged bytes are never given up for lack of time: new writers block instead.
        if (!terms.isPatient.getAsBoolean() || e.errno() != Errno.ETIMEDOUT) {
          throw e;
        }
        LOG.debug("bytes of inode {} go on waiting: {}", terms.inode, e.getMessage());
      }
    }
  }

  private <T> T uploadInTime(Terms terms, Supplier<T> store) {
    Deadline deadline = null;
    while (true) {
      RoomGate.Shortage shortage = enter(terms);
      if (shortage == null) {
        try {
          return store.get();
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
        Waiting.until(terms.turn);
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
  private RoomGate.@Nullable Shortage enter(Terms terms) {
    boolean turn = terms.turn.isDone();
    if (turn || !room.isScarce()) {
      RoomGate.Shortage shortage = terms.askRoom.get();
      if (turn || shortage != null || !room.isScarce()) {
        return shortage;
      }
    }
    Waiting.until(terms.turn);
    return terms.askRoom.get();
  }

  private RoomGate.@Nullable Shortage ask(FileContent file, FlushBatch batch) {
    // Else each of many would wait for an answer as long as the first.
    file.flushing(queue -> queue.requireWanted(batch));
    return room.enter(file.inode(), batch.places(file.shiftOf(batch)));
  }

  /** How the file's blocks are stored. A filesystem without settings costs no query. */
  private BlockFormat formatOf(Supplier<EffectiveSettings> ofFile) {
    return room.hasSettings() ? BlockFormat.of(ofFile.get()) : BlockFormat.PLAIN;
  }
}
