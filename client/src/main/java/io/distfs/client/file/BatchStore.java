package io.distfs.client.file;

import io.distfs.client.block.BlockFormat;
import io.distfs.client.call.Waiting;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.transport.Payload;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;

/**
 * Stores the bytes of one batch as blocks, chunked and compressed as its settings say. If that
 * fails, nothing stays on the servers. Used once; blocks its caller.
 */
final class BatchStore {
  private final FileParts parts;
  private final MetaSession session;
  private final BlockFormat format;
  private final Source source;
  private final IntFunction<BlockPiece.Hint> hints;

  /** By offset in the batch. */
  private final Map<Integer, BlockInfo> stored = new ConcurrentSkipListMap<>();

  /** Lends some of the bytes. */
  @FunctionalInterface
  interface Source {
    Payload payload(int from, int length);
  }

  BatchStore(
      FileParts parts,
      MetaSession session,
      BlockFormat format,
      Source source,
      IntFunction<BlockPiece.Hint> hints) {
    this.parts = parts;
    this.session = session;
    this.format = format;
    this.source = source;
    this.hints = hints;
  }

  /** The blocks, in the order of the offsets at which they begin. */
  Map<Integer, BlockInfo> store(int bytes) {
    try {
      if (format.dedup()) {
        storeChunks(bytes);
      } else {
        storeRange(0, bytes);
      }
      return stored;
    } catch (RuntimeException | Error e) {
      stored.values().forEach(block -> parts.blocks().abandon(session, block));
      throw e;
    }
  }

  /** Concurrently, so that they share fsyncs. Returns or throws only when all have ended. */
  private void storeChunks(int bytes) {
    List<Integer> ends;
    try (Payload all = source.payload(0, bytes)) {
      ends = Chunker.ends(all.views(), all.bytes());
    }
    CompletableFuture<?>[] uploads = new CompletableFuture<?>[ends.size()];
    for (int i = 0; i < uploads.length; i++) {
      int from = i == 0 ? 0 : ends.get(i - 1);
      int to = ends.get(i);
      uploads[i] = CompletableFuture.runAsync(() -> storeRange(from, to), parts.background());
    }
    Void _ = Waiting.onTransfer(CompletableFuture.allOf(uploads));
  }

  private void storeRange(int from, int to) {
    BlockCuts.store(from, to, this::storeBlock);
  }

  private BlockInfo storeBlock(int at, int length) {
    try (Payload payload = source.payload(at, length)) {
      BlockInfo block = parts.blocks().write(session, payload, hints.apply(at), format);
      stored.put(at, block);
      return block;
    }
  }
}
