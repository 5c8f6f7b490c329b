package io.distfs.shared.dump;

import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.route.Routes;
import io.distfs.shared.transport.InspectRpcs;

/** Handlers that respond from this process's memory alone. Stateless. */
public final class ProcessDump {

  private ProcessDump() {}

  /** Serves METRICS and THREADS, on the socket's own thread. */
  public static void register(Routes routes, Metrics metrics) {
    routes.serve(InspectRpcs.METRICS, _ -> metrics.scrape());
    routes.serve(InspectRpcs.THREADS, _ -> threadDump());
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
