package io.distfs.backup.schedule;

import io.distfs.client.backup.BackupListener;
import io.distfs.server.leader.LeaderContext;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the leader's work on backups, and ends it when this server stops leading. Not
 * thread-safe, but for notices.
 */
final class LogListener implements BackupListener {
  private static final Logger LOG = LoggerFactory.getLogger(LogListener.class);
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final LeaderContext cluster;
  private final String subject;
  private final Consumer<String> onProgress;
  private long toldNanos = Scheduler.current().nanos();

  LogListener(LeaderContext cluster, String subject, Consumer<String> onProgress) {
    this.cluster = cluster;
    this.subject = subject;
    this.onProgress = onProgress;
  }

  @Override
  public void progress(long files, long bytes) {
    long now = Scheduler.current().nanos();
    if (now - toldNanos >= PERIOD_NANOS) {
      toldNanos = now;
      cluster.requireActive();
      onProgress.accept(files + " files and " + ByteSize.about(bytes) + " done");
    }
  }

  @Override
  public void notice(String message) {
    LOG.warn("backup of {}: {}", subject, message);
  }

  @Override
  public void lost(String path) {
    notice("damaged: " + path);
  }

  @Override
  public void omitted(String path, String cause) {
    notice("cannot read " + path + ": " + cause);
  }
}
