package io.distfs.csi.rpc;

import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Admits one call at a time for each volume, snapshot or path. Thread-safe. */
public final class InFlight {
  private final Set<String> keys = ConcurrentHashMap.newKeySet();

  /** ABORTED if a call with this key is running. */
  public <T> T exclusively(String key, Supplier<T> call) {
    if (!keys.add(key)) {
      throw Calls.error(Status.ABORTED, "an earlier call for %s is still running", key);
    }
    try {
      return call.get();
    } finally {
      keys.remove(key);
    }
  }

  /** As {@link #exclusively}, without a result. */
  public void run(String key, Runnable call) {
    var _ =
        exclusively(
            key,
            () -> {
              call.run();
              return key;
            });
  }

  /** Whether a call with this key is running. */
  public boolean contains(String key) {
    return keys.contains(key);
  }
}
