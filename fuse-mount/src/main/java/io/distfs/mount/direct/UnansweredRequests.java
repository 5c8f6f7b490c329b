package io.distfs.mount.direct;

import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.vfs.ResumableClient;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests that were read from the device and have no response yet, as far as the
 * kernel cannot deliver them again. Thread-safe.
 *
 * <p>Lock waits are always recorded, since they outlast a take-over. Without FUSE_NOTIFY_RESEND all
 * requests are: the kernel writes the beginning of each into its worker's slot, so that no moment
 * passes between the read and the record.
 */
final class UnansweredRequests {
  /** The header, and the file handle that follows it in a release. */
  static final int SLOT_BYTES = 48;

  /** All of a SETLKW. */
  static final int HEAD_BYTES =
      (int) (KernelStructs.IN_HEADER.byteSize() + KernelStructs.LK_IN.byteSize());

  private final StateJournal journal;
  private final @Nullable ResumableClient client;
  private final Queue<MemorySegment> freeSlots = new ConcurrentLinkedQueue<>();
  private final Set<Long> recorded = ConcurrentHashMap.newKeySet();

  /** With memory for more slots than there can be workers, or null if none are needed. */
  UnansweredRequests(
      StateJournal journal, @Nullable MemorySegment slots, @Nullable ResumableClient client) {
    this.journal = journal;
    this.client = client;
    if (slots != null) {
      freeSlots.addAll(slotsOf(slots));
    }
  }

  static List<MemorySegment> slotsOf(MemorySegment memory) {
    return LongStream.range(0, memory.byteSize() / SLOT_BYTES)
        .mapToObj(index -> memory.asSlice(index * SLOT_BYTES, SLOT_BYTES))
        .toList();
  }

  /** Null if none is needed. */
  @Nullable MemorySegment acquireSlot() {
    return freeSlots.poll();
  }

  void releaseSlot(MemorySegment slot) {
    freeSlots.add(slot);
  }

  /** A request leaves its worker. */
  void add(StateRecord.Request request) {
    recorded.add(request.unique());
    journal.put(request);
  }

  /** After any response. Cheap. */
  void responded(long unique) {
    if (client != null) {
      client.answered(ResentRequests.original(unique));
    }
    if (!recorded.isEmpty() && recorded.remove(unique)) {
      journal.remove(StateRecord.Request.key(unique));
    }
  }
}
