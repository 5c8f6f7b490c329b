package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.metrics.Family;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.metrics.Timer;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Measures the requests that one server or mount sends and serves. Thread-safe. */
public final class RpcMetrics {
  private final Metrics metrics;
  private final Family<Timer> durations;
  private final Family<LongAdder> errors;
  private final LongAdder served = new LongAdder();
  private final LongAdder sent;
  private final LongAdder received;
  private final Map<MessageKind, Timer> clientTimers = new ConcurrentHashMap<>();

  /** Registers the metrics of RPCs and of the network buffers. */
  public RpcMetrics(Metrics metrics) {
    this.metrics = metrics;
    durations =
        metrics.timers(
            "rpc_duration_seconds", "Time from a request to its response.", "side", "kind");
    errors = metrics.counters("rpc_errors_total", "Requests that failed.", "side", "kind", "errno");
    Family<LongAdder> bytes =
        metrics.counters(
            "rpc_bytes_total", "Bytes of requests and successful responses.", "direction");
    sent = bytes.of("sent");
    received = bytes.of("received");
    metrics.bufferPool("network", SocketOptions::usedBytes, SocketOptions::pooledBytes);
  }

  /** Exports the connections of a listener. */
  public void watch(TransportServer server) {
    metrics.gauge("connections", "Open incoming connections.", server::connections);
    Map<String, SharedBudget> budgets = server.budgets().byName();
    metrics.gauges(
        "network_budget_used_bytes",
        "Network memory granted to frames.",
        List.of("budget"),
        out -> budgets.forEach((name, budget) -> out.add((double) budget.usedBytes(), name)));
    metrics.gauges(
        "network_budget_waiting",
        "Frames that wait for network memory.",
        List.of("budget"),
        out -> budgets.forEach((name, budget) -> out.add(budget.waitingClaims(), name)));
    watch(server.rejectedFrames());
  }

  void watch(RejectedFrames rejected) {
    metrics.totals(
        "rejected_frames_total",
        "Connections closed for an invalid or unauthorized frame.",
        List.of("reason"),
        out -> {
          for (RejectReason reason : RejectReason.values()) {
            out.add((double) rejected.count(reason), Metrics.label(reason));
          }
        });
  }

  /** An outgoing request has ended; called before its owner can release the response. */
  void ended(PendingCall call, @Nullable Reply reply, @Nullable RuntimeException failure) {
    if (reply != null) {
      sent.add(call.bytes());
    }
    if (reply != null && !call.isOneWay()) {
      received.add(FrameEncoder.bytes(reply.header(), reply.payload()));
    }
    if (failure instanceof FsException known) {
      errors.of("client", Metrics.label(call.kind()), known.errno().name()).increment();
    }
    clientTimers
        .computeIfAbsent(call.kind(), kind -> durations.of("client", Metrics.label(kind)))
        .record(call.ageNanos());
  }

  /** {@code SERVER_LOAD}. */
  public Traffic load() {
    return new Traffic(served.sum(), sent.sum(), received.sum());
  }

  /** The same handler, measured. */
  public RequestHandler measured(MessageKind kind, RequestHandler handler) {
    Timer timer = durations.of("server", Metrics.label(kind));
    return (request, responder) -> {
      served.increment();
      received.add(FrameEncoder.bytes(request.header(), request.payload()));
      Responder measured = new Measured(kind, timer, responder);
      ErrorResponses.guard(kind, measured, () -> handler.handle(request, measured));
    };
  }

  private final class Measured implements ForwardingResponder {
    private final long beganNanos = Scheduler.current().nanos();
    private final MessageKind kind;
    private final Timer timer;
    private final Responder inner;

    Measured(MessageKind kind, Timer timer, Responder inner) {
      this.kind = kind;
      this.timer = timer;
      this.inner = inner;
    }

    @Override
    public Responder target() {
      return inner;
    }

    @Override
    public void reply(ByteBuffer header, Payload payload) {
      timer.recordSince(beganNanos);
      sent.add(FrameEncoder.bytes(header, payload));
      inner.reply(header, payload);
    }

    @Override
    public void fail(Errno errno, String message) {
      timer.recordSince(beganNanos);
      errors.of("server", Metrics.label(kind), errno.name()).increment();
      inner.fail(errno, message);
    }

    @Override
    public void redirect(@Nullable ServerId leader) {
      timer.recordSince(beganNanos);
      inner.redirect(leader);
    }
  }
}
