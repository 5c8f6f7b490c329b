package io.distfs.cli.command;

import io.distfs.cli.view.Units;
import io.distfs.client.backup.BackupListener;
import io.distfs.client.backup.Totals;
import io.distfs.shared.store.BackupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * What the backup commands say while they work, and of what was lost. Not thread-safe, but for
 * notices.
 */
final class BackupProgress implements BackupListener {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Of the paths in JSON; standard error has them all. */
  private static final int LISTED_CHARS_MAX = 1 << 20;

  private final ClusterOptions options;
  private final List<String> listed = new ArrayList<>();
  private long listedChars;
  private long lost;
  private long toldNanos = System.nanoTime();

  BackupProgress(ClusterOptions options) {
    this.options = options;
  }

  @Override
  public void progress(long files, long bytes) {
    if (System.nanoTime() - toldNanos >= PERIOD_NANOS) {
      toldNanos = System.nanoTime();
      options.tell(Units.count(files) + " files and " + Units.bytes(bytes) + " done");
    }
  }

  @Override
  public void notice(String message) {
    options.tell("distfs: " + message);
  }

  @Override
  public void lost(String path) {
    notice("damaged in the backup: " + path);
    lost++;
    if (listedChars < LISTED_CHARS_MAX) {
      listed.add(path);
      listedChars += path.length();
    }
  }

  /** Prints the result of a restore or verification, and returns the exit status. */
  int report(String verb, BackupId id, Totals intact) {
    options.print(
        () ->
            new TreeMap<>(
                Map.of(
                    "id",
                    id.toString(),
                    "files",
                    intact.files(),
                    "bytes",
                    intact.bytes(),
                    "lostFiles",
                    listed)),
        () ->
            "%s %s files, %s%s.\n"
                .formatted(
                    verb,
                    Units.count(intact.files()),
                    Units.bytes(intact.bytes()),
                    lost == 0 ? "" : "; " + Units.count(lost) + " damaged"));
    return lost == 0 ? ExitCodes.OK : ExitCodes.PROBLEMS;
  }
}
