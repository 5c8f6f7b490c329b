package io.distfs.shared.health;

import io.distfs.shared.id.ServerId;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * What a server has measured for {@link Health}, beyond the cluster state. Immutable.
 *
 * @param servers those that sent their vitals
 * @param unreachable those that did not respond at all
 * @param voters as of the observer's log; empty if unknown
 * @param repairIdle how long replicas have been missing without one being made
 * @param totalBytes size of the filesystem; 0 if unknown
 * @param slow at most one for each disk and server
 */
public record Observations(
    List<Polled> servers,
    Set<ServerId> unreachable,
    Set<ServerId> voters,
    Duration repairIdle,
    long totalBytes,
    long freeBytes,
    List<Slowness> slow) {

  /** Where only the cluster state is at hand. */
  public static final Observations NONE =
      new Observations(List.of(), Set.of(), Set.of(), Duration.ZERO, 0, 0, List.of());

  /** A server's vitals, with the observer's Unix times of request and response. */
  public record Polled(ServerId server, Vitals vitals, long askedMillis, long answeredMillis) {
    /** How far the clocks differ at least: a slow response is no skew. */
    long skewMillis() {
      return Math.max(askedMillis - vitals.clockMillis(), vitals.clockMillis() - answeredMillis);
    }
  }
}
