package io.distfs.server.block;

import io.distfs.server.block.format.Crc;
import io.distfs.server.block.format.SlotHeader;
import io.distfs.server.block.space.BlockLocation;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.BlockPiece;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a replica to a new place in the same store, and empties block files that way. Thread-safe.
 *
 * <p>Write order: data, fsync, slot, fsync, then the old slot is cleared. Recovery prefers the
 * newer of two slots, so that one must never be durable before its data.
 */
final class BlockRewrites {
  private static final Logger LOG = LoggerFactory.getLogger(BlockRewrites.class);
  private static final int PAGE = 16_384;

  private final StoreContext context;
  private final BlockFiles files;
  private final BlockStore store;

  BlockRewrites(StoreContext context, BlockFiles files, BlockStore store) {
    this.context = context;
    this.files = files;
    this.store = store;
  }

  /** The caller keeps other writers and deletions of the block away. */
  void write(BlockId block, int checksum, ByteBuffer data, BlockPiece.Hint hint) {
    int length = data.remaining();
    int[] checksums = new Crc32c().units(data);
    if (Crc.ofChecksums(checksums) != checksum) {
      throw new FsException(
          Errno.EBADMSG,
          "block %s: replacement has checksum %08x, want %08x"
              .formatted(block, Crc.ofChecksums(checksums), checksum));
    }
    BlockFiles.Run run = files.reserve(length);
    BlockFile file = run.file();
    SlotHeader header =
        new SlotHeader(
            context.nextSequence().getAndIncrement(),
            block.value(),
            hint.inode().value(),
            hint.fileOffset(),
            hint.timeMillis(),
            length,
            run.unit(),
            checksum);
    Commit commit = new Commit(new CompletableFuture<>());
    try {
      file.store(file.geometry().dataOffset(run.unit()), data);
      file.storeChecksums(run.unit(), checksums);
      file.awaitSync();
      file.commit(header, checksums, commit, null);
    } catch (RuntimeException | Error e) {
      file.abandon(run.unit(), run.units());
      throw e;
    }
    long previous;
    try {
      BlockFiles.await(commit.done(), file.name() + ": fsync");
      previous =
          context.index().put(block.value(), BlockLocation.of(file.number(), run.unit(), length));
    } catch (FsException e) {
      file.delete(run.unit(), length);
      throw e;
    } finally {
      file.pins().unpin(run.unit());
    }
    if (previous != BlockLocation.NONE) {
      files.delete(previous);
    }
  }

  private record Commit(CompletableFuture<Boolean> done) implements ForceRequest {
    @Override
    public void forced() {

      done.complete(true);
    }

    @Override
    public void failed(FsException cause) {
      done.completeExceptionally(cause);
    }
  }

  /** See {@link BlockStore#evacuateFiles}. */
  void evacuate(long keptBytes, BooleanSupplier isStopped) {
    for (BlockFile file : files.all()) {
      if (!files.isWorthEvacuating(file, keptBytes)) {
        continue;
      }
      file.setEvacuating(true);
      try {
        moveAll(file, isStopped);
        if (!file.isSealed()) {
          files.giveBackEmpty(keptBytes);
        } else if (isUnused(file)) {
          files.removeSealed(file);
        }
      } finally {
        file.setEvacuating(false);
      }
    }
  }

  /** A writer stays pinned until its block is indexed; a reader pins only what is indexed. */
  private boolean isUnused(BlockFile file) {
    return !file.list().missesBlocks()
        && file.pins().isEmpty()
        && blocksOf(file, StoredBlock.startOf(file.number())).isEmpty()
        && file.pins().isEmpty();
  }

  private void moveAll(BlockFile file, BooleanSupplier isStopped) {
    for (var page = blocksOf(file, StoredBlock.startOf(file.number()));
        !page.isEmpty();
        page = blocksOf(file, page.getLast().position() + 1)) {
      for (StoredBlock stored : page) {
        if (isStopped.getAsBoolean()) {
          return;
        }
        try {
          store.relocate(stored.block());
        } catch (FsException e) { // a damaged one has been reported, and its restore moves it
          LOG.debug("{}: block {} not moved: {}", file.name(), stored.block(), e.detail());
          if (e.errno() == Errno.ENOSPC) {
            return;
          }
        }
      }
    }
  }

  private List<StoredBlock> blocksOf(BlockFile file, long from) {
    return StoredBlock.from(context.index(), from, PAGE).stream()
        .filter(stored -> stored.file() == file.number())
        .toList();
  }
}
