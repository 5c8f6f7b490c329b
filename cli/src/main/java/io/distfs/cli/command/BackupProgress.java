package io.distfs.cli.command;

import io.distfs.cli.view.Units;
import io.distfs.client.backup.BackupListener;
import io.distfs.client.backup.Totals;
import io.distfs.shared.maintenance.TimeToGo;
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
  private long omitted;
  private final TimeToGo estimate = new TimeToGo();
  private Totals total = new Totals(0, 0);
  private long toldNanos = System.nanoTime();

  BackupProgress(ClusterOptions options) {
    this.options = options;
  }

  @Override
  public void progress(long files, long bytes) {
    if (System.nanoTime() - toldNanos >= PERIOD_NANOS) {
      toldNanos = System.nanoTime();
      options.tell(
          total.files() == 0
              ? Units.count(files) + " files and " + Units.bytes(bytes) + " done"
              : share(files, bytes));
    }
  }

  private String share(long files, long bytes) {
    long seconds = estimate.seconds(Math.max(0, total.bytes() - bytes), toldNanos);
    return "%s of %s files and %s of %s done%s"
        .formatted(
            Units.count(files),
            Units.count(total.files()),
            Units.bytes(bytes),
            Units.bytes(total.bytes()),
            seconds < 0 ? "" : ", about " + Units.duration(seconds) + " to go");
  }

  @Override
  public void total(long files, long bytes) {
    total = new Totals(files, bytes);
    long _ = estimate.seconds(bytes, System.nanoTime());
  }

  @Override
  public void notice(String message) {
    options.tell("distfs: " + message);
  }

  @Override
  public void lost(String path) {
    notice("damaged in the backup: " + path);
    lost++;
    list(path);
  }

  @Override
  public void omitted(String path, String cause) {
    notice("left out " + path + ": " + cause);
    omitted++;
    list(path);
  }

  /** The first of the paths that were lost or omitted. */
  List<String> listed() {
    return List.copyOf(listed);
  }

  int exitCode() {
    return lost + omitted == 0 ? ExitCodes.OK : ExitCodes.PROBLEMS;
  }

  private void list(String path) {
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
            "%s %s files, %s%s%s.\n"
                .formatted(
                    verb,
                    Units.count(intact.files()),
                    Units.bytes(intact.bytes()),
                    lost == 0 ? "" : "; " + Units.count(lost) + " damaged",
                    omitted == 0 ? "" : "; " + Units.count(omitted) + " left out"));
    return exitCode();
  }
}
