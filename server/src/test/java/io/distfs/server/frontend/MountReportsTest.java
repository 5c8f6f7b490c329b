package io.distfs.server.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.MountReport;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.metrics.Metrics;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class MountReportsTest {
  private static final long SECOND = 1_000_000_000;

  private final MountReports reports = new MountReports();

  private void report(long session, String name, long operations, long nanos) {
    SessionId id = new SessionId(session);
    reports.put(
        new Holder(id, ByteString.of(name)),
        new MountReport(id, "1", new Traffic(operations, 0, 0), 0, 0, 0, null),
        nanos);
  }

  @Test
  void rateIsThatOfTheLatestReportsUntilTheseAreOld() {
    report(1, "a:/m", 100, 0);
    report(1, "a:/m", 300, 2 * SECOND);
    MountReports.Entry entry = Objects.requireNonNull(reports.of(new SessionId(1)));
    assertThat(entry.perSecond(3 * SECOND).operations()).isEqualTo(100);
    assertThat(entry.perSecond(60 * SECOND)).isEqualTo(Traffic.NONE);
  }

  @Test
  void seriesAreBoundedAndFollowTheNewestSessionOfAMount() {
    Metrics metrics = new Metrics();
    reports.exportTo(metrics);
    for (int session = 1; session <= 300; session++) {
      report(session, "host" + session + ":/m", 5, 0);
    }
    report(301, "host1:/m", 7, 0);
    assertThat(
            metrics
                .scrape()
                .lines()
                .filter(line -> line.startsWith("distfs_session_operations_total{")))
        .hasSize(256)
        .anyMatch(line -> line.contains("host1:/m\"} 7"));

    reports.retain(_ -> false);

    assertThat(metrics.scrape()).doesNotContain("host1:/m");
  }
}
