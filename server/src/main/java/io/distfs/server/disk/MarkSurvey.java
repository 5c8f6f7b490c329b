package io.distfs.server.disk;

import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the progress marks of a server's disks before they are opened. Stateless. */
final class MarkSurvey {
  private static final Logger LOG = LoggerFactory.getLogger(MarkSurvey.class);

  /** A slower disk must not hold up the start. Its mark is checked when it is opened. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(5);

  private MarkSurvey() {}

  /** The server's own marks, by the directory of their disk. */
  static Map<Path, ProgressMark> read(FolderLayout layout, UUID server, List<Path> configured) {
    Map<Path, FutureTask<Optional<ProgressMark>>> reads = new LinkedHashMap<>();
    reads.put(layout.blocks().toAbsolutePath(), begin(layout.blocks()));
    for (Path disk : new DiskSetup(layout.root(), configured).paths()) {
      reads.put(disk, begin(new DiskDirectory(disk).blocks()));
    }
    long deadline = Scheduler.current().nanos() + WAIT_MAX.toNanos();
    Map<Path, ProgressMark> marks = new LinkedHashMap<>();
    reads.forEach(
        (disk, read) ->
            await(disk, read, deadline)
                .filter(mark -> mark.server().equals(server))
                .ifPresent(mark -> marks.put(disk, mark)));
    return marks;
  }

  private static FutureTask<Optional<ProgressMark>> begin(Path blocks) {
    FutureTask<Optional<ProgressMark>> read =
        new FutureTask<>(() -> Optional.ofNullable(ProgressMark.read(blocks)));
    Thread _ = Scheduler.current().start(ThreadKind.DAEMON, "distfs-disk-survey", read);
    return read;
  }

  private static Optional<ProgressMark> await(
      Path disk, FutureTask<Optional<ProgressMark>> read, long deadline) {
    try {
      return Futures.get(read, deadline - Scheduler.current().nanos(), Futures::unchecked);
    } catch (RuntimeException | TimeoutException e) {
      LOG.debug("disk {} is checked when it is opened: {}", disk, e.toString());
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FsException(Errno.EINTR, "interrupted while reading disk " + disk, e);
    }
  }
}
