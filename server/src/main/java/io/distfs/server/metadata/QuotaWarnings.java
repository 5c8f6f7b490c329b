package io.distfs.server.metadata;

import io.distfs.rules.query.LimitReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.health.Health;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reports the quotas that are near a limit, for the health check. Thread-safe. */
public final class QuotaWarnings implements Supplier<List<Activity>> {
  private static final int NAMED_MAX = 5;

  /** A search reads all settings, and several callers ask each second. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final MetadataState state;
  private final LongSupplier nanoClock;
  private volatile @Nullable Found last;

  private record Found(long nanos, List<Activity> activities) {}

  /** Over the state of this server. */
  public QuotaWarnings(MetadataState state, LongSupplier nanoClock) {
    this.state = state;
    this.nanoClock = nanoClock;
  }

  @Override
  public List<Activity> get() {
    long now = nanoClock.getAsLong();
    Found found = last;
    if (found == null || now - found.nanos > KEPT_NANOS) {
      found = new Found(now, search());
      last = found;
    }
    return found.activities;
  }

  private List<Activity> search() {
    List<QuotaStatus> near;
    try (MetaStore.Snapshot view = state.snapshot()) {
      near = new LimitReader(view).nearLimit(NAMED_MAX + 1);
    }
    String detail =
        near.stream()
                .limit(NAMED_MAX)
                .map(QuotaWarnings::describe)
                .collect(Collectors.joining("; "))
            + (near.size() > NAMED_MAX ? "; and more" : "");
    return near.isEmpty()
        ? List.of()
        : List.of(new Activity(Health.QUOTA_NEAR_LIMIT, detail, 0, -1, false));
  }

  private static String describe(QuotaStatus status) {
    Quota quota = status.quota();
    return status.ownerName()
        + (status.isNearBytes()
            ? " uses "
                + ByteSize.about(quota.bytes())
                + limit(quota.bytesLimit(), status.bytes(), ByteSize::about)
            : " has "
                + quota.files()
                + " files"
                + limit(quota.filesLimit(), status.files(), Long::toString));
  }

  private static String limit(long hard, QuotaStatus.Soft soft, LongFunction<String> text) {
    return soft.graceEndSeconds() == 0
        ? " of " + text.apply(hard)
        : ", above its soft limit of %s, which is enforced from %s"
            .formatted(text.apply(soft.limit()), Instant.ofEpochSecond(soft.graceEndSeconds()));
  }
}
