package io.distfs.server.metadata;

import io.distfs.rules.row.MetaReader;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes one kind of background work, one bounded command at a time. The state records what is
 * left, so any leader can continue. Thread-safe.
 */
final class StepwiseUpkeep {
  private static final Logger LOG = LoggerFactory.getLogger(StepwiseUpkeep.class);

  private final SystemCommands commands;
  private final Function<MetaReader, @Nullable Mutation> nextStep;
  private final AtomicBoolean isInFlight = new AtomicBoolean();

  StepwiseUpkeep(SystemCommands commands, Function<MetaReader, @Nullable Mutation> nextStep) {
    this.nextStep = nextStep;
    this.commands = commands;
  }

  /** Starts on the work that the state shows, unless some is in progress. */
  void run(MetaReader state) {
    Mutation next = nextStep.apply(state);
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
