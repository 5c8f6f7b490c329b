package io.distfs.mount.direct;

import io.distfs.client.call.HeldSync;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.ProcReads;
import io.distfs.shared.proc.BlockingFiles;
import io.distfs.shared.proc.ProcessFiles;
import java.time.Duration;

/** SYNCFS and DESTROY, which hold sync(2), syncfs(2) and umount(2). Thread-safe. */
final class SyncOperations {
  private static final Duration INSPECTION_LIMIT = Duration.ofMillis(200);

  private final Vfs vfs;
  private final Duration limit;
  private volatile boolean isOwnUnmount;

  /**
   * @param limit how long a call is held without progress
   */
  SyncOperations(Vfs vfs, Duration limit) {
    this.vfs = vfs;
    this.limit = limit;
  }

  void syncAll(Exchange exchange, ResentOutcomes resent) {
    int caller = exchange.pid();
    new HeldSync(limit, () -> isInSyncfs(caller)).run(vfs::syncAll);
    resent.reportToSyncfs(exchange);
    boolean _ = exchange.ok();
  }

  void destroy(Exchange exchange) {
    if (!isOwnUnmount) {
      new HeldSync(limit, () -> false).run(vfs::syncAll);
    }
    boolean _ = exchange.ok();
  }

  /** In an outage, the daemon would otherwise wait out the deadline twice. */
  void expectOwnUnmount() {
    isOwnUnmount = true;
  }

  /** sync(2) and a suspend send the same request, and discard its error. */
  private static boolean isInSyncfs(int thread) {
    return thread != 0
        && ProcReads.within(
            INSPECTION_LIMIT, ProcessFiles.ofThread(thread), BlockingFiles::isInSyncfs, false);
  }
}
