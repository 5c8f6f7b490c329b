package io.distfs.integration.simulation;

import io.distfs.server.object.ObjectStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An object store with latency, short pages and outages. A request that fails may have taken
 * effect.
 */
final class SimulatedBucket implements ObjectStore {
  private static final int PAGE = 3;
  private static final long LATENCY_NANOS_MAX = 30_000_000;

  final NavigableMap<String, ByteString> objects = new TreeMap<>();
  final List<Errno> outages = new ArrayList<>();
  boolean garbles;
  boolean isFull;
  boolean listsBackwards;
  long bytesRead;
  long reads;

  /** How long a read takes, beside the latency. */
  Duration readTime = Duration.ZERO;

  /** The keys whose reads and deletions fail as in an outage. */
  final Set<String> failing = new HashSet<>();

  /** While it is set, the write of a progress record hangs. */
  boolean holdsRecords;

  int heldRecords;

  private void travel() {
    Scheduler.current().parkNanos(Scheduler.current().random().nextLong(LATENCY_NANOS_MAX));
    if (!outages.isEmpty()) {
      throw new FsException(outages.getFirst(), "the simulated store is unavailable");
    }
  }

  private void requireWorking(String key) {
    if (failing.contains(key)) {
      throw new FsException(Errno.EHOSTDOWN, "the simulated store fails for " + key);
    }
  }

  @Override
  public void put(String key, ByteBuffer bytes) {
    if (holdsRecords && ClassChanges.isProgressRecord(key)) {
      heldRecords++;
      Cluster.awaitTrue(() -> !holdsRecords, "the release of a record");
    }
    travel();
    if (isFull) {
      throw new FsException(Errno.EACCES, "the simulated store is full");
    }
    byte[] stored = ByteString.copyOf(bytes.duplicate()).toByteArray();
    stored[0] ^= (byte) (garbles ? 1 : 0);
    objects.put(key, ByteString.wrap(stored));
    travel();
  }

  @Override
  public ByteBuffer get(String key, int offset, int length) {
    reads++;
    travel();
    requireWorking(key);
    if (length > 1 && readTime.isPositive()) {
      Cluster.sleep(readTime);
    }
    ByteString object = objects.get(key);
    if (object == null) {
      throw new FsException(Errno.ENOENT, "no object " + key);
    }
    bytesRead += Math.clamp(object.length() - offset, 0, length);
    return ByteBuffer.wrap(
        object
            .slice(Math.min(offset, object.length()), Math.min(offset + length, object.length()))
            .toByteArray());
  }

  @Override
  public ObjectStore.Page list(String prefix, @Nullable String token) {
    NavigableMap<String, ByteString> ordered = listsBackwards ? objects.descendingMap() : objects;
    List<ObjectStore.Entry> entries =
        (token == null ? ordered : ordered.tailMap(token, false))
            .entrySet().stream()
                .filter(object -> object.getKey().startsWith(prefix))
                .limit(PAGE)
                .map(object -> new ObjectStore.Entry(object.getKey(), object.getValue().length()))
                .toList();
    travel(); // so it is stale on arrival
    return new ObjectStore.Page(entries, entries.size() < PAGE ? null : entries.getLast().key());
  }

  @Override
  public List<String> directories(String prefix) {
    travel();
    return objects.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> key.substring(0, key.indexOf('/', prefix.length()) + 1))
        .filter(key -> !key.isEmpty())
        .distinct()
        .toList();
  }

  @Override
  public void delete(String key) {
    travel();
    requireWorking(key);
    objects.remove(key);
    travel();
  }

  @Override
  public void close() {}
}
