package io.distfs.cli.command;

import io.distfs.cli.view.DiffWriter;
import io.distfs.cli.view.SnapshotView;
import io.distfs.cli.view.Units;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.tree.Difference;
import io.distfs.client.tree.TreeRestore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.setting.Setting;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What clone and restore say on standard error while they work. Not thread-safe. */
final class TreeProgress implements TreeRestore.Listener {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long CLEAN_UP_SECONDS_MAX = 60;

  private final ClusterOptions options;
  private long toldNanos = System.nanoTime();
  private boolean warned;
  private volatile boolean isStopping;

  TreeProgress(ClusterOptions options) {
    this.options = options;
  }

  /** Takes a snapshot, temporary if it has no name, and warns of mounts that did not flush. */
  InodeId snapshot(SnapshotClient client, InodeId directory, @Nullable FileName name) {
    SnapshotClient.Taken taken =
        client.take(directory, name, percent -> options.tell(SnapshotView.indexing(percent)));
    taken.unflushed().stream().map(SnapshotView::warning).forEach(options::tell);
    warned = !taken.unflushed().isEmpty();
    return taken.root();
  }

  int exitCode() {
    return warned ? ExitCodes.PROBLEMS : ExitCodes.OK;
  }

  /** Runs work that a signal ends with EINTR at its next progress, so that it can clean up. */
  <T> T stoppable(Supplier<T> work) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  isStopping = true;
                  ended.completeOnTimeout(null, CLEAN_UP_SECONDS_MAX, TimeUnit.SECONDS).join();
                }));
    try {
      return work.get();
    } finally {
      ended.complete(null);
    }
  }

  @Override
  public void progress(long entries) {
    if (isStopping) {
      throw new FsException(Errno.EINTR, "interrupted");
    }
    if (System.nanoTime() - toldNanos >= PERIOD_NANOS) {
      toldNanos = System.nanoTime();
      options.tell(Units.count(entries) + " entries done");
    }
  }

  @Override
  public void skipped(ByteString directory, Set<Setting> settings, String reason) {
    warned = true;
    options.tell(
        "distfs: warning: not restored on %s: %s; %s"
            .formatted(
                Printable.of(directory),
                settings.stream().map(Setting::key).collect(Collectors.joining(", ")),
                reason));
  }

  @Override
  public void failed(Difference entry, String reason) {
    options.tell("distfs: cannot restore " + DiffWriter.text(entry) + ": " + reason);
  }
}
