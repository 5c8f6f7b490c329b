package io.distfs.client.file;

import io.distfs.client.block.BlockFormat;
import io.distfs.client.call.Waiting;
import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.transport.Payload;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Stores the bytes of one batch as blocks, chunked and compressed as its settings say. If that
 * fails, nothing stays on the servers. Used once; blocks its caller.
 */
final class BatchStore {
  private final FileParts parts;
  private final FileContent file;
  private final FlushBatch batch;
  private final BlockFormat format;

  /** By offset in the batch. */
  private final Map<Integer, FlushBatch.Stored> stored = new ConcurrentSkipListMap<>();

  BatchStore(FileParts parts, FileContent file, FlushBatch batch, BlockFormat format) {
    this.parts = parts;
    this.file = file;
    this.batch = batch;
    this.format = format;
  }

  /** The blocks, in order. */
  List<FlushBatch.Stored> store() {
    try {
      if (format.dedup()) {
        storeChunks();
      } else {
        storeRange(0, batch.bytes());
      }
      return List.copyOf(stored.values());
    } catch (RuntimeException | Error e) {
      stored.values().forEach(each -> parts.blocks().abandon(batch.session(), each.block()));
      throw e;
    }
  }

  /** Concurrently, so that they share fsyncs. Returns or throws only when all have ended. */
  private void storeChunks() {
    List<Integer> ends;
    try (Payload all = batch.payload(0, batch.bytes())) {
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
    try (Payload payload = batch.payload(at, length)) {
      var hint = parts.hint(file.inode(), batch.placeOf(at, file.shiftOf(batch)));
      BlockInfo block = parts.blocks().write(batch.session(), payload, hint, format);
      stored.put(at, batch.in(block, at));
      return block;
    }
  }
}
