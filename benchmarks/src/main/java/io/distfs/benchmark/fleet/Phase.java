package io.distfs.benchmark.fleet;

import java.util.Locale;

/** What all clients do at once, in the order of a run. The work per client is fixed. */
public enum Phase {
  /** An operation is the opening of a session. */
  CONNECT,
  /** An operation is one second of one client. */
  IDLE,
  /** Each client lists and reads the same dataset. An operation is a listing or a file. */
  READ,
  /** In its own directory, each client writes, renames and removes small files. */
  BUILD,
  /** An operation writes a large file, fsyncs it and renames it over the previous one. */
  CHECKPOINT,
  /** The leader is killed. Each client then appends to its open log and fsyncs it. */
  FAILOVER,
  /** The clients are killed. Another client then checks and removes each one's log. */
  VANISH;

  /** As printed. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
