package io.distfs.integration.simulation;

import io.distfs.shared.id.SessionId;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * A {@link LastingMount} is paused, partitioned or without a daemon, right after changes to a tree.
 * Meanwhile another mount uses that tree, which mostly ends the session, or the session is evicted.
 */
record Absence(Cluster cluster, LastingMount mount, OtherMount other, Commands commands) {
  void play(LastingTree tree, Step step) {
    RandomGenerator random = step.random();
    tree.change(random);
    Delay late = Delay.ofChanges(random);
    mount.host.delays.add(late);
    Cluster.sleep(Duration.ofMillis(random.nextInt(1 << random.nextInt(10))));
    Runnable comeBack = leave(random);
    try {
      act(tree, step, random);
    } finally {
      Faults.last(step);
      mount.host.delays.remove(late);
      late.release();
      comeBack.run();
    }
    if (random.nextInt(3) == 0) { // in the redo
      mount.killSoon(random);
      mount.restart(random);
    }
  }

  /** Returns what ends the absence. */
  private Runnable leave(RandomGenerator random) {
    return switch (random.nextInt(3)) {
      case 0 -> {
        mount.process().pause();
        yield mount.process()::resume;
      }
      case 1 -> {
        mount.host.isOffline = true;
        yield () -> mount.host.isOffline = false;
      }
      default -> {
        mount.kill();
        yield () -> mount.restart(random);
      }
    };
  }

  private void act(LastingTree tree, Step step, RandomGenerator random) {
    if (step.action() == Action.EVICT_TREE) {
      mount.sessions().forEach(this::evict);
    } else if (step.action() == Action.CONTEST_TREE) {
      other.contest(tree, random);
    } else {
      var _ = other.read(tree.name); // its cache must not outlast the replay
      if (random.nextInt(4) > 0) {
        other.addUnrelatedFile(tree.name, random);
      }
    }
  }

  private void evict(SessionId session) {
    Cluster.awaitNone(
        () -> {
          if (!cluster.witness.facts().hasSession(session)) {
            return null;
          }
          commands.evict(session);
          return "the eviction of session " + session;
        });
  }
}
