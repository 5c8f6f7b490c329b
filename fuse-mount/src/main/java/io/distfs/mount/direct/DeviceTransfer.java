package io.distfs.mount.direct;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.mount.adapter.NodeIds;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.mount.state.MountIdentity;
import io.distfs.mount.state.MountState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Passes the FUSE connection between daemons. One thread at a time. */
public final class DeviceTransfer {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  private final Parts parts;

  /** The parts of one adapter; {@code stop} closes them without responding to anything. */
  record Parts(
      Device device,
      Negotiation negotiation,
      NodeIds nodes,
      Workers workers,
      Dispatcher dispatcher,
      LockWaits waits,
      KernelFiles kernel,
      Notifications notifications,
      Runnable stop) {}

  DeviceTransfer(Parts parts) {
    this.parts = parts;
  }

  public int descriptor() {
    return parts.device.descriptor();
  }

  public MountIdentity.Protocol protocol() {
    return parts.negotiation.recorded();
  }

  /**
   * Stops reading, lets the running requests finish and withdraws the lock waits. EBUSY at the
   * deadline.
   */
  public void pause(Deadline deadline) {
    parts.workers.gate().shut();
    await(deadline, () -> parts.workers.drain() && parts.kernel.isIdle() && parts.waits.withdraw());
  }

  /**
   * A thread that invalidates a locked page would keep the process from exiting until a successor
   * serves. EBUSY.
   */
  public void awaitNotifications(Deadline deadline) {
    await(deadline, parts.notifications::isIdle);
  }

  private static void await(Deadline deadline, BooleanSupplier isDone) {
    while (!isDone.getAsBoolean()) {
      if (deadline.passed()) {
        throw new FsException(Errno.EBUSY, "some calls do not finish; see 'distfs why'");
      }
      Waiting.pause(POLL_INTERVAL);
    }
  }

  /** Undoes {@link #pause}, also one that has failed. */
  public void resume() {
    parts.waits.resume();
    parts.workers.gate().open();
  }

  /** After {@link #pause}: closes this process's descriptor. */
  public void leave() {
    parts.stop.run();
  }

  /**
   * Frees the callers whose requests a dead daemon had read. Changes the records, so it precedes
   * their use.
   */
  public void recover(MountState state, InheritedState left) {
    List<StateRecord.Request> detached = left.all(StateRecord.Request.class);
    if (parts.negotiation.has(Feature.HAS_RESEND)) {
      ResentRequests.resend(parts.device);
    } else {
      List<MemorySegment> requests = new ArrayList<>(UnansweredRequests.slotsOf(state.requests()));
      requests.addAll(heads(detached));
      ShortReplies replies = new ShortReplies(parts.device);
      forEach(requests, request -> ResentRequests.fail(request, replies, left, state.records()));
    }
    detached.forEach(request -> state.records().remove(request.key()));
  }

  /** Registers a predecessor's handles, in memory only. */
  public void inherit(ResumableClient.Reopened reopened) {
    parts.dispatcher.inherit(reopened);
    parts.kernel.inheritEntries();
  }

  /**
   * Queues the predecessor's lock waits, before an interrupt of one can be read, and starts to
   * serve.
   */
  public void begin(InheritedState left) {
    forEach(heads(left.all(StateRecord.Request.class)), parts.dispatcher::handle);
    parts.workers.gate().open();
  }

  private static List<MemorySegment> heads(List<StateRecord.Request> requests) {
    return requests.stream()
        .map(request -> MemorySegment.ofArray(request.head().toByteArray()))
        .toList();
  }

  private void forEach(List<MemorySegment> requests, Consumer<Exchange> action) {
    try (Arena arena = Arena.ofConfined();
        Exchange exchange = new Exchange(parts.device, parts.nodes, arena)) {
      for (MemorySegment request : requests) {
        exchange.load(request);
        action.accept(exchange);
      }
    }
  }
}
