package io.distfs.mount.adapter;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.mount.MountTable;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names in DistFS on the way to a mount point, to the root of a bind mount or to a working
 * directory, in any mount namespace. It errs towards too many. Thread-safe; reads only /proc.
 */
final class AnchoredNames {
  private static final Logger LOG = LoggerFactory.getLogger(AnchoredNames.class);
  private static final Path PROC = Path.of("/proc");

  /** The kernel's PROC_PID_INIT_INO. */
  private static final Path INITIAL_PID_NAMESPACE = Path.of("pid:[4026531836]");

  /** Enough for tens of thousands of processes, unless one of them is stuck in exec. */
  private static final Duration SCAN_LIMIT = Duration.ofSeconds(3);

  private final ReentrantLock lock = Scheduler.current().newLock();

  /** A character for each byte; empty if some processes cannot be seen. */
  @GuardedBy("lock")
  private Optional<Set<String>> names = Optional.empty();

  @GuardedBy("lock")
  private long scannedNanos = Scheduler.current().nanos();

  /** A line of mountinfo, proc(5). */
  private record Mount(String id, String parent, String root, String point, boolean isDistfs) {
    static Mount parse(String line) {
      String[] fields = line.split(" ", -1);
      return new Mount(
          fields[0],
          fields[1],
          MountTable.unescaped(fields[3]),
          MountTable.unescaped(fields[4]),
          line.contains("." + FuseSettings.SUBTYPE + " "));
    }
  }

  /** Concurrent callers share a scan, but only one that began after their call. */
  boolean mayContain(FileName name) {
    long calledNanos = Scheduler.current().nanos();
    lock.lock();
    try {
      if (calledNanos - scannedNanos >= 0) {
        scannedNanos = Scheduler.current().nanos();
        names =
            ProcReads.within(SCAN_LIMIT, PROC, () -> Optional.ofNullable(scan()), Optional.empty());
      }
      return names.map(found -> found.contains(text(name.bytes()))).orElse(true);
    } finally {
      lock.unlock();
    }
  }

  private static @Nullable Set<String> scan() {
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
      if (!Files.readSymbolicLink(PROC.resolve("self/ns/pid")).equals(INITIAL_PID_NAMESPACE)
          || !Files.isReadable(PROC.resolve("1/mountinfo"))) {
        return null;
      }
      Set<String> found = new HashSet<>();
      Map<String, List<Mount>> views = new HashMap<>();
      for (Path process : processes) {
        String view = link(process.resolve("ns/mnt")) + link(process.resolve("root"));
        List<Mount> own = views.computeIfAbsent(view, _ -> addMounts(process, found));
        if (own != null && !own.isEmpty()) {
          String directory = link(process.resolve("cwd"));
          own.forEach(mount -> addBelow(mount.point, directory, found));
        }
      }
      return found;
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("the mount tables cannot be read: {}", Reasons.of(e));
      return null;
    }
  }

  /** Returns the DistFS mounts that a process sees; null if it has exited. */
  private static @Nullable List<Mount> addMounts(Path process, Set<String> found) {
    List<Mount> all;
    try {
      all =
          Stream.of(text(Files.readAllBytes(process.resolve("mountinfo"))).split("\n", -1))
              .filter(line -> !line.isEmpty())
              .map(Mount::parse)
              .toList();
    } catch (IOException e) {
      LOG.debug("{} has no mount table: {}", process, Reasons.of(e));
      return null;
    }
    List<Mount> own = all.stream().filter(Mount::isDistfs).toList();
    for (Mount mount : own) {
      addBelow("", mount.root, found);
      all.stream()
          .filter(child -> child.parent.equals(mount.id))
          .forEach(child -> addBelow(mount.point, child.point, found));
    }
    return own;
  }

  private static void addBelow(String top, String path, Set<String> found) {
    if (path.startsWith(top)) {
      found.addAll(List.of(path.substring(top.length()).split("/", -1)));
    }
  }

  /** The link's own path where it cannot be read, as for another user's process. */
  private static String link(Path link) {
    try {
      return text(Files.readSymbolicLink(link).toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException _) {
      return link.toString();
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
