package io.distfs.server.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Fetches the files of a snapshot with several chunks in flight. It keeps fewer on a slow link,
 * where votes and read barriers would queue behind them. For one thread.
 */
final class ChunkPipeline {
  /** 4 MiB, which is 800 MB/s at a round trip of 5 ms. */
  static final int IN_FLIGHT_MAX = 32;

  private static final long CHUNK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(400);

  private final RemoteSnapshot source;
  private final LongSupplier nanoClock;
  private int inFlightMax = 1;

  private record Requested(long offset, long nanos, CompletableFuture<Message> response) {}

  ChunkPipeline(RemoteSnapshot source, LongSupplier nanoClock) {
    this.source = source;
    this.nanoClock = nanoClock;
  }

  /**
   * Copies a file from an offset to its end, in order.
   *
   * @param listedBytes the expected size; beyond it, chunks are requested one by one
   */
  void copy(String name, long from, long listedBytes, OutputStream out) throws IOException {
    ArrayDeque<Requested> inFlight = new ArrayDeque<>();
    inFlight.add(request(name, from));
    while (true) {
      Requested oldest = inFlight.remove();
      GetFileResponse chunk = source.chunk(oldest.response);
      boolean isSlow = nanoClock.getAsLong() - oldest.nanos > CHUNK_NANOS_MAX;
      inFlightMax = Math.clamp(isSlow ? inFlightMax / 2 : inFlightMax + 1, 1, IN_FLIGHT_MAX);
      chunk.getData().writeTo(out);
      if (chunk.getEof()) {
        return;
      }
      // The sender decides the size of a chunk. If that changes, those in flight no longer fit.
      int step = chunk.getData().size();
      if (inFlight.isEmpty() || inFlight.getFirst().offset != oldest.offset + step) {
        inFlight.clear();
        inFlight.add(request(name, oldest.offset + step));
      }
      while (inFlight.size() < inFlightMax && inFlight.getLast().offset + step < listedBytes) {
        inFlight.add(request(name, inFlight.getLast().offset + step));
      }
    }
  }

  private Requested request(String name, long offset) {
    return new Requested(offset, nanoClock.getAsLong(), source.request(name, offset));
  }
}
