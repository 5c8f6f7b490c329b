package io.distfs.server.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.PinnedBlock;
import io.distfs.server.disk.DiskArray;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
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
import java.util.concurrent.locks.ReentrantLock;

/** Collects the response to a {@link VectorRead} from the threads of several disks. Thread-safe. */
final class VectorResponse implements AutoCloseable {
  private final ReentrantLock lock = Scheduler.current().newLock();
  private final DiskArray store;

  @GuardedBy("lock")
  private final Map<Integer, PinnedBlock> unsent = new HashMap<>();

  @GuardedBy("lock")
  private final Map<Integer, VectorRead.Part> parts = new HashMap<>();

  @GuardedBy("lock")
  private boolean closed;

  VectorResponse(DiskArray store) {
    this.store = store;
  }

  /** Reads and verifies the range with that index. A failure becomes its status. */
  void add(int index, BlockRead range) {
    try {
      keep(index, store.read(range.block(), range.offset(), range.length()));
    } catch (FsException e) {
      fail(e, index);
    }
  }

  void fail(FsException cause, int index) {
    lock.lock();
    try {
      parts.put(index, VectorRead.Part.failed(cause.errno()));
    } finally {
      lock.unlock();
    }
  }

  private void keep(int index, PinnedBlock pinned) {
    lock.lock();
    try {
      if (closed) {
        pinned.close();
        return;
      }
      unsent.put(index, pinned);
      parts.put(
          index,
          new VectorRead.Part(
              Errno.OK, pinned.length(), new BlockRead.Reply(pinned.offset(), pinned.checksums())));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Sends the ranges up to the first that was left out. They stay pinned until the transport has
   * written them.
   */
  void send(Call<VectorRead.Reply> call) {
    lock.lock();
    try {
      List<VectorRead.Part> prefix = new ArrayList<>();
      List<PinnedBlock> sent = new ArrayList<>();
      for (int index = 0; parts.containsKey(index); index++) {
        prefix.add(parts.get(index));
        PinnedBlock pinned = unsent.remove(index);
        if (pinned != null) {
          sent.add(pinned);
        }
      }
      ByteBuffer[] buffers = sent.stream().map(PinnedBlock::buffer).toArray(ByteBuffer[]::new);
      call.reply(
          new VectorRead.Reply(prefix),
          Payload.of(() -> sent.forEach(PinnedBlock::close), buffers));
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      unsent.values().forEach(PinnedBlock::close);
    } finally {
      lock.unlock();
    }
  }
}
