package io.distfs.rules.apply;

import io.distfs.shared.id.InodeId;
import java.util.List;

/**
 * The write leases that quotas need back after a log entry. A hint for the leader, not state.
 *
 * @param all whether limits have changed, so that any lease may lie under a tight quota
 * @param inodes changed under a tight quota, or where a scope or the depth permits no write lease
 */
public record QuotaRecalls(boolean all, List<InodeId> inodes) {
  /** No lease is affected. */
  public static final QuotaRecalls NONE = new QuotaRecalls(false, List.of());
}
