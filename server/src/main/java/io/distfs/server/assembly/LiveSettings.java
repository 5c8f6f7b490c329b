package io.distfs.server.assembly;

import io.distfs.rules.row.Limits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings that SIGHUP reloads while a server runs. Immutable.
 *
 * @param healAfter how long another server may be unresponsive before this one, as the leader,
 *     marks it out
 * @param domain this server's failure domain; empty for none
 * @param scrubPeriod in which every stored byte is verified once; zero for on command only
 * @param disks directories for blocks; empty for the data directory alone
 * @param rebalanceBytesPerSecond how fast this server, as the leader, rebalances; 0 for no limit
 * @param packInlineAboveBytes from how much inline data on this server, as the leader, packs small
 *     files
 */
public record LiveSettings(
    Duration healAfter,
    String domain,
    Duration scrubPeriod,
    List<Path> disks,
    long rebalanceBytesPerSecond,
    long packInlineAboveBytes) {
  /** Three quarters of what the state machine allows. */
  private static final long PACK_INLINE_ABOVE_DEFAULT = Limits.INLINE_TOTAL_BYTES_MAX / 4 * 3;

  /** Without a configuration. */
  public static final LiveSettings DEFAULT =
      new LiveSettings(Duration.ofMinutes(10), "", Duration.ofDays(7));

  /** Without a limit for rebalancing. */
  public LiveSettings(Duration healAfter, String domain, Duration scrubPeriod, List<Path> disks) {
    this(healAfter, domain, scrubPeriod, disks, 0, PACK_INLINE_ABOVE_DEFAULT);
  }

  /** Without further disks. */
  public LiveSettings(Duration healAfter, String domain, Duration scrubPeriod) {
    this(healAfter, domain, scrubPeriod, List.of());
  }
}
