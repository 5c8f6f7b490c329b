package io.distfs.shared.dump;

import io.distfs.shared.inspect.ControlCodec;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.RequestHandler;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** Handlers that respond from this process's memory alone. Stateless. */
public final class ProcessDump {

  private ProcessDump() {}

  /** Serves METRICS. */
  public static RequestHandler metrics(Metrics metrics) {
    return replying(() -> ControlCodec.encodeText(metrics.scrape()));
  }

  /** Serves THREADS. */
  public static RequestHandler threads() {
    return replying(() -> ControlCodec.encodeText(threadDump()));
  }

  /** Serves a request without fields, on the socket's own thread. */
  public static RequestHandler replying(Supplier<ByteBuffer> response) {
    return (request, responder) -> {
      request.payload().close();
      responder.reply(response.get(), Payload.empty());
    };
  }

  private static String threadDump() {
    StringBuilder text = new StringBuilder();
    Thread.getAllStackTraces()
        .forEach(
            (thread, stack) -> {
              text.append("\"%s\" %s%n".formatted(thread.getName(), thread.getState()));
              for (StackTraceElement frame : stack) {
                text.append("\tat ").append(frame).append('\n');
              }
            });
    return text.toString();
  }
}
