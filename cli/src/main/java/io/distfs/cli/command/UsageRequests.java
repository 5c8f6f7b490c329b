package io.distfs.cli.command;

import io.distfs.cli.view.Units;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.tree.QuotaListing;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** What the commands for usage and quotas request of the servers. */
final class UsageRequests {
  private static final Duration POLL = Duration.ofMillis(200);

  private static final int POLLS_PER_MESSAGE = 25;

  private final AdminSession session;
  private final ClusterOptions options;

  UsageRequests(AdminSession session, ClusterOptions options) {
    this.session = session;
    this.options = options;
  }

  /** Has all mounts flush, and names those that do not. Returns the exit status. */
  int flushMounts() {
    List<AwaitedMount> unflushed = session.flushMounts();
    for (AwaitedMount mount : unflushed) {
      options.tell(
          "distfs: warning: mount "
              + FileName.printable(mount.name().toByteArray())
              + " is unresponsive; its latest changes are not counted");
    }
    return unflushed.isEmpty() ? ExitCodes.OK : ExitCodes.PROBLEMS;
  }

  /** Starts counting if need be, and waits for exact totals. */
  Answer.Usage counted(InodeId directory) throws InterruptedException {
    for (int polls = 1; ; polls++) {
      Answer.Usage usage = (Answer.Usage) session.metadata().query(new Query.GetUsage(directory));
      if (!usage.isEnabled()) {
        change(new Mutation.CountUsage());
      } else if (usage.inodesToCount() == 0) {
        return usage;
      } else {
        if (polls % POLLS_PER_MESSAGE == 0) {
          options.tell(
              "Counting usage: about " + Units.count(usage.inodesToCount()) + " inodes left.");
        }
        Thread.sleep(POLL);
      }
    }
  }

  /**
   * Returns when the limits among these changes hold on all responsive mounts: the leader ends a
   * flush only when they have released their earlier write leases.
   */
  void awaitEnforced(Map<Setting, Long> changes) throws InterruptedException {
    if (Quota.isSetBy(changes)) {
      Answer.Usage _ = counted(session.metadata().root());
      long countedNanos = System.nanoTime();
      int _ = flushMounts(); // the limit is set all the same
      Thread.sleep(Quota.HINT_TIME.minusNanos(System.nanoTime() - countedNanos));
    }
  }

  List<QuotaStatus> quotas() {
    return QuotaListing.all(session.metadata()::query);
  }

  void change(Mutation mutation) {
    Result _ = session.change(mutation);
  }
}
