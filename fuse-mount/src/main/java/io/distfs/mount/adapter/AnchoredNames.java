package io.distfs.mount.adapter;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.mount.MountTable;
import io.distfs.shared.mount.MountTable.Mounted;
import io.distfs.shared.proc.ProcessFiles;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names in DistFS on the way to a mount point, to the root of a bind mount or to a working
 * directory, in any mount namespace. It errs towards too many. Thread-safe; reads only /proc.
 */
final class AnchoredNames {
  private static final Logger LOG = LoggerFactory.getLogger(AnchoredNames.class);

  /** The kernel's PROC_PID_INIT_INO. */
  private static final String INITIAL_PID_NAMESPACE = "pid:[4026531836]";

  /** Enough for tens of thousands of processes, unless one of them is stuck in exec. */
  private static final Duration SCAN_LIMIT = Duration.ofSeconds(3);

  private final ReentrantLock lock = Scheduler.current().newLock();

  /** A character for each byte; empty if some processes cannot be seen. */
  @GuardedBy("lock")
  private Optional<Set<String>> names = Optional.empty();

  @GuardedBy("lock")
  private long scannedNanos = Scheduler.current().nanos();

  /** Concurrent callers share a scan, but only one that began after their call. */
  boolean mayContain(FileName name) {
    long calledNanos = Scheduler.current().nanos();
    lock.lock();
    try {
      if (calledNanos - scannedNanos >= 0) {
        scannedNanos = Scheduler.current().nanos();
        names = ProcReads.within(SCAN_LIMIT, ProcessFiles.SELF, _ -> scan(), Optional.empty());
      }
      return names.map(found -> found.contains(text(name.bytes()))).orElse(true);
    } finally {
      lock.unlock();
    }
  }

  private static Optional<Set<String>> scan() throws IOException {
    if (!ProcessFiles.ownNamespace("pid").equals(INITIAL_PID_NAMESPACE)) {
      return Optional.empty();
    }
    var _ = ProcessFiles.of(1).mountInfo(); // fails where /proc hides the processes of other users
    Set<String> found = new HashSet<>();
    Map<String, List<Mounted>> views = new HashMap<>();
    for (ProcessFiles process : ProcessFiles.all()) {
      String view = link(process, "ns/mnt") + link(process, "root");
      List<Mounted> own = views.computeIfAbsent(view, _ -> addMounts(process, found));
      if (own != null && !own.isEmpty()) {
        String directory = link(process, "cwd");
        own.forEach(mount -> addBelow(mount.point(), directory, found));
      }
    }
    return Optional.of(found);
  }

  /** Returns the DistFS mounts that a process sees; null if it has exited. */
  private static @Nullable List<Mounted> addMounts(ProcessFiles process, Set<String> found) {
    List<Mounted> all;
    try {
      all = MountTable.parse(process.mountInfo()).all();
    } catch (IOException e) {
      LOG.debug("{} has no mount table: {}", process.directory(), Reasons.of(e));
      return null;
    }
    List<Mounted> own = all.stream().filter(Mounted::isOurs).toList();
    for (Mounted mount : own) {
      addBelow("", mount.root(), found);
      all.stream()
          .filter(child -> child.parentId() == mount.id())
          .forEach(child -> addBelow(mount.point(), child.point(), found));
    }
    return own;
  }

  private static void addBelow(String top, String path, Set<String> found) {
    if (path.startsWith(top)) {
      found.addAll(List.of(path.substring(top.length()).split("/", -1)));
    }
  }

  /** The link's own path where it cannot be read, as for another user's process. */
  private static String link(ProcessFiles process, String name) {
    try {
      return text(process.blocking().link(name).getBytes(StandardCharsets.UTF_8));
    } catch (IOException _) {
      return process.directory().resolve(name).toString();
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
