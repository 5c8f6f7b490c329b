package io.distfs.server.access;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Request;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counts the requests that a key's rights did not permit. Thread-safe. */
public final class Denials {
  private final Map<MessageKind, LongAdder> counts = new EnumMap<>(MessageKind.class);

  public Denials() {
    Stream.of(MessageKind.values()).forEach(kind -> counts.put(kind, new LongAdder()));
  }

  public void count(MessageKind kind) {
    Objects.requireNonNull(counts.get(kind)).increment();
  }

  /** Counts one, and returns its error. */
  FsException deny(Request request, Errno errno, String reason) {
    count(request.kind());
    return new FsException(errno, reason);
  }

  /** Each kind appears with its first refusal. */
  public void exportTo(Metrics metrics) {
    metrics.totals(
        "access_denied_total",
        "Requests that the sender's key does not permit.",
        List.of("kind"),
        out ->
            counts.forEach(
                (kind, count) -> {
                  if (count.sum() > 0) {
                    out.add((double) count.sum(), Metrics.label(kind));
                  }
                }));
  }
}
