package io.distfs.shared.message;

import io.distfs.shared.id.ServerId;

/** An administrator's request about one server of the cluster map. Immutable. */
public sealed interface ServerRequest {
  /** The server concerned. */
  ServerId server();

  /**
   * Checks whether the server can be drained, and changes nothing. Returns a {@link DrainEstimate}.
   */
  record EstimateDrain(ServerId server) implements ServerRequest {}

  /** Lets a draining or drained server accept blocks again. */
  record CancelDrain(ServerId server) implements ServerRequest {}

  /** Suspends healing for the server for this long; 0 resumes it. */
  record Quiet(ServerId server, long seconds) implements ServerRequest {
    /** The longest suspension: 30 days. */
    public static final long SECONDS_MAX = 30L * 24 * 60 * 60;
  }

  /**
   * Begins the removal of a server that is drained, or whose replicas have been replaced.
   *
   * @param lost whether the replicas of an unresponsive server are given up instead
   */
  record Remove(ServerId server, boolean lost) implements ServerRequest {}

  /**
   * What a drain would move.
   *
   * @param bytesPerSecond the rate of the leader's last repair; 0 if it has measured none
   */
  record DrainEstimate(long bytes, long bytesPerSecond) {}
}
