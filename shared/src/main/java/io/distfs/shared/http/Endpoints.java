package io.distfs.shared.http;

import io.distfs.shared.metrics.Metrics;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes that servers and mounts have in common. Stateless. */
public final class Endpoints {
  static final String METRICS = "/metrics";

  private static final String LIVENESS = "/healthz";
  private static final String READINESS = "/readyz";

  private Endpoints() {}

  /**
   * Metrics and the two probes.
   *
   * @param notReady why the process cannot serve now, or null; anybody may read it
   */
  public static Map<String, Route> of(Metrics metrics, Supplier<@Nullable String> notReady) {
    return Map.of(
        METRICS,
        () ->
            WebResponse.ok(
                "text/plain; version=0.0.4; charset=utf-8",
                metrics.scrape().getBytes(StandardCharsets.UTF_8)),
        LIVENESS,
        () -> probe(null),
        READINESS,
        () -> probe(notReady.get()));
  }

  private static WebResponse probe(@Nullable String failure) {
    return failure == null
        ? WebResponse.text(HttpURLConnection.HTTP_OK, "ok")
        : WebResponse.text(HttpURLConnection.HTTP_UNAVAILABLE, failure);
  }

  static boolean isProbe(String path) {
    return path.equals(LIVENESS) || path.equals(READINESS);
  }
}
