package io.distfs.server.maintenance;

import io.distfs.shared.maintenance.JobProgress;

/** What one maintenance command has started. The work goes on whether or not it is polled. */
@FunctionalInterface
public interface Job {
  /** How far it is. Called on a pool thread; may block for a few seconds. */
  JobProgress progress();
}
