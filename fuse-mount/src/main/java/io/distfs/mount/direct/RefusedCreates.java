package io.distfs.mount.direct;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Files that made a create fail with ESTALE. The kernel's repeated lookup gets that same file even
 * if it has been removed since: it existed during the system call, whereas a negative entry would
 * lead to a second create, whose ESTALE would reach the program. Thread-safe.
 */
final class RefusedCreates {
  /** The kernel repeats its lookup at once; the client keeps the file for this long. */
  private static final long VALID_NANOS = 1_000_000_000;

  private final Map<Lookup, Found> pending = new ConcurrentHashMap<>();

  private record Lookup(int thread, InodeId parent, FileName name) {}

  private record Found(Attributes file, long nanos) {}

  void add(Exchange create, FileName name, Attributes file) {
    long now = System.nanoTime();
    pending.values().removeIf(found -> now - found.nanos >= VALID_NANOS);
    // Threads of other pid namespaces are all 0, and cannot be told apart.
    if (create.pid() != 0 && file.type() == FileType.REGULAR) {
      pending.put(new Lookup(create.pid(), create.node(), name), new Found(file, now));
    }
  }

  /** The file for this lookup, once; null if it does not follow a refused create. */
  @Nullable Attributes take(Exchange lookup, FileName name) {
    Found found =
        pending.isEmpty() ? null : pending.remove(new Lookup(lookup.pid(), lookup.node(), name));
    return found != null && System.nanoTime() - found.nanos < VALID_NANOS ? found.file : null;
  }
}
