package io.distfs.server.replication;

import io.distfs.server.block.BlockWriter;
import io.distfs.server.block.CommittedBlock;
import io.distfs.server.disk.DiskArray;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Copies a block from another server into the own store. Thread-safe; blocks for as long as the
 * network and the disk take, until a source makes no progress for {@link #PIECE_LIMIT}.
 *
 * <p>What counts is the checksum in the block's row, not what the source says of itself: a copy
 * that has rotted with its checksums does not spread.
 */
public final class BlockFetch {
  private static final int PIECE_BYTES = 512 << 10;
  private static final Duration PIECE_LIMIT = Duration.ofSeconds(10);

  /** Who wrote the block first told for which file; copies are not told. */
  private static final BlockPiece.Hint NO_HINT = new BlockPiece.Hint(new InodeId(0), 0, 0);

  private final RpcClient rpc;
  private final DiskArray store;
  private final AtomicInteger receiving = new AtomicInteger();

  /** Copies by way of these, which stay the caller's. */
  public BlockFetch(RpcClient rpc, DiskArray store) {
    this.rpc = rpc;
    this.store = store;
  }

  /**
   * Returns when the copy is forced.
   *
   * @throws FsException what the source answered, or the own disk; EIO if the source has other
   *     bytes than the row wants. Nothing is left of the block then.
   */
  void fetch(BlockInfo block, HostPort source) {
    CommittedBlock _ =
        store.write(block.block(), block.length(), NO_HINT, writer -> fetch(block, source, writer));
  }

  private CommittedBlock fetch(BlockInfo block, HostPort source, BlockWriter writer) {
    List<Checksums> checksums = new ArrayList<>();
    while (writer.position() < block.length()) {
      checksums.add(fetchPiece(writer, source));
    }
    int have = new Crc32c().ofChecksums(checksums.toArray(Checksums[]::new));
    if (have != block.checksum()) {
      throw new FsException(
          Errno.EIO,
          "block %s at %s has checksum %08x, its row wants %08x"
              .formatted(block.block(), source, have, block.checksum()));
    }
    return await(writer.commit());
  }

  /** Writes the next piece; its checksums. */
  private Checksums fetchPiece(BlockWriter writer, HostPort source) {
    int offset = writer.position();
    int bytes = Math.min(PIECE_BYTES, writer.length() - offset);
    BlockRead wanted = new BlockRead(writer.block(), offset, bytes);
    Reply answer = receive(source, wanted);
    try (Payload payload = answer.payload()) {
      BlockRead.Reply reply = BlockRpcs.BLOCK_READ.decodeResponse(answer.header());
      if (reply.offset() != offset || payload.bytes() != bytes) {
        throw new FsException(
            Errno.EBADMSG,
            "%s answered %d+%d of block %s, asked for %d+%d"
                .formatted(source, reply.offset(), payload.bytes(), writer.block(), offset, bytes));
      }
      writer.write(offset, Payloads.contiguous(payload), reply.checksums());
      return reply.checksums();
    }
  }

  private Reply receive(HostPort source, BlockRead wanted) {
    var request = RpcClient.Outgoing.of(BlockRpcs.BLOCK_READ.encodeRequest(wanted));
    receiving.incrementAndGet();
    try {
      return await(rpc.call(source, Lane.BULK, BlockRpcs.BLOCK_READ.kind(), request, PIECE_LIMIT));
    } finally {
      receiving.decrementAndGet();
    }
  }

  /** Whether a copy waits for the network, which times out by itself, unlike a hung disk. */
  boolean isReceiving() {
    return receiving.get() > 0;
  }

  private static <T> T await(CompletableFuture<T> future) {
    return Futures.join(
        future, cause -> Futures.asFsException(cause, Errno.EIO, "copying a block: " + cause));
  }
}
