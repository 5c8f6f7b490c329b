package io.distfs.server.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.BlockData;
import io.distfs.server.disk.DiskArray;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.route.Call;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Collects the response to a {@link VectorRead} from the threads of several disks. Thread-safe. */
final class VectorResponse {
  private final ReentrantLock lock = Scheduler.current().newLock();
  private final DiskArray store;
  private final List<BlockRead> ranges;
  private final Call<VectorRead.Reply> call;

  @GuardedBy("lock")
  private final Map<Integer, BlockData> unsent = new HashMap<>();

  @GuardedBy("lock")
  private final Map<Integer, VectorRead.Part> parts = new HashMap<>();

  /** The call has its response, or has been left to a retry. */
  @GuardedBy("lock")
  private boolean closed;

  VectorResponse(DiskArray store, List<BlockRead> ranges, Call<VectorRead.Reply> call) {
    this.store = store;
    this.ranges = ranges;
    this.call = call;
  }

  /** The memory for these ranges, each widened to whole units. */
  static int bytes(List<BlockRead> ranges) {
    int unit = BlockInfo.CHECKSUM_UNIT_BYTES;
    return ranges.stream()
        .mapToInt(range -> Math.ceilDiv(range.offset() % unit + range.length(), unit) * unit)
        .sum();
  }

  /**
   * Whether to go on reading. Behind a slow disk, the reservation may have gone to other requests;
   * then this response is discarded, and {@code retry} starts over in its turn.
   */
  boolean hasMemory(Runnable retry) {
    lock.lock();
    try {
      if (!closed && !call.hasMemory(bytes(ranges), retry)) {
        close();
      }
      return !closed;
    } finally {
      lock.unlock();
    }
  }

  /** Reads the first of these ranges, and more while there is time. A failure becomes a status. */
  void read(List<Integer> indexes, BooleanSupplier hasTime) {
    List<BlockRead> own = indexes.stream().map(ranges::get).toList();
    int done = 0;
    do {
      for (Future<BlockData> outcome : store.readTogether(own.subList(done, own.size()), hasTime)) {
        int index = indexes.get(done++);
        if (outcome.state() == Future.State.SUCCESS) {
          keep(index, outcome.resultNow());
        } else if (outcome.exceptionNow() instanceof FsException known) {
          fail(known, index);
        } else {
          finish(outcome.exceptionNow());
        }
      }
    } while (done < own.size() && hasTime.getAsBoolean());
  }

  void fail(FsException cause, int index) {
    lock.lock();
    try {
      parts.put(index, VectorRead.Part.failed(cause.errno()));
    } finally {
      lock.unlock();
    }
  }

  private void keep(int index, BlockData data) {
    lock.lock();
    try {
      if (closed) {
        data.close();
        return;
      }
      unsent.put(index, data);
      parts.put(
          index,
          new VectorRead.Part(
              Errno.OK, data.length(), new BlockRead.Reply(data.offset(), data.checksums())));
    } finally {
      lock.unlock();
    }
  }

  /** Responds with the error if there is one, else with the ranges up to the first one left out. */
  void finish(@Nullable Throwable error) {
    lock.lock();
    try {
      if (!closed && error == null) {
        send();
      } else if (!closed && error != null) {
        call.fail(error);
      }
      close();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void send() {
    List<VectorRead.Part> prefix = new ArrayList<>();
    List<BlockData> sent = new ArrayList<>();
    for (int index = 0; parts.containsKey(index); index++) {
      prefix.add(parts.get(index));
      BlockData data = unsent.remove(index);
      if (data != null) {
        sent.add(data);
      }
    }
    ByteBuffer[] buffers = sent.stream().map(BlockData::buffer).toArray(ByteBuffer[]::new);
    call.reply(
        new VectorRead.Reply(prefix), Payload.of(() -> sent.forEach(BlockData::close), buffers));
  }

  @GuardedBy("lock")
  private void close() {
    closed = true;
    unsent.values().forEach(BlockData::close);
    unsent.clear();
  }
}
