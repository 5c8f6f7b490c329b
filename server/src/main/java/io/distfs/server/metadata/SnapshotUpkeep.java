package io.distfs.server.metadata;

import io.distfs.server.namespace.MetaReader;
import io.distfs.server.namespace.StoredSnapshots;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the background work on snapshots, one bounded command at a time: purging deleted ones,
 * and indexing the hard links of an upgraded filesystem. The state records what is left, so any
 * leader can continue. Thread-safe.
 */
final class SnapshotUpkeep {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotUpkeep.class);

  private final SystemCommands commands;
  private final AtomicBoolean isInFlight = new AtomicBoolean();

  SnapshotUpkeep(SystemCommands commands) {
    this.commands = commands;
  }

  /** Starts on the work that the state shows, unless some is in progress. */
  void run(MetaReader state) {
    Mutation next = new StoredSnapshots(state).upkeep();
    if (next != null && isInFlight.compareAndSet(false, true)) {
      propose(next);
    }
  }

  private void propose(Mutation step) {
    var _ =
        commands
            .propose(step)
            .whenComplete(
                (outcome, failure) -> {
                  if (failure != null) {
                    LOG.debug("{} was not committed; the next round retries", step, failure);
                  } else if (outcome.result() instanceof Result.Collected done && done.more()) {
                    propose(step);
                    return;
                  }
                  isInFlight.set(false);
                });
  }
}
