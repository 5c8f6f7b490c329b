package io.distfs.integration.nemesis;

import io.distfs.client.vfs.Vfs;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A client's session, opened on first use and again after each {@link #end}. Not thread-safe. */
final class LazySession {
  private static final Duration END_MAX = Duration.ofSeconds(5);

  private final Place place;
  private final String client;
  private @Nullable Vfs session;

  LazySession(Place place, String client) {
    this.place = place;
    this.client = client;
  }

  Vfs get() {
    Vfs open = session;
    if (open == null) {
      open = place.connect(client);
      session = open;
    }
    return open;
  }

  void end() {
    Vfs open = session;
    if (open != null) {
      session = null;
      open.close(END_MAX);
    }
  }
}
