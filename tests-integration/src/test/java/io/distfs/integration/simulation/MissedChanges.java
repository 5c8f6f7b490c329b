package io.distfs.integration.simulation;

import io.distfs.integration.simulation.SimulatedMount.Daemon;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.rules.row.SessionState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The one exception to coherence. From the moment that the log records a reader of a stale mount
 * until that mount resumes, the reader may miss what the mount has changed since its last fsync.
 * The mount must not resume once such a reader has changed anything.
 */
final class MissedChanges {
  private final Cluster cluster;
  private final List<Reading> readings = new ArrayList<>();
  private boolean isRefused;

  private static final class Reading {
    final SessionId writer;
    final SessionId reader;
    final long fromNanos;
    long toNanos = Long.MAX_VALUE;
    boolean hasChanged;

    Reading(SessionId writer, SessionId reader, long fromNanos) {
      this.writer = writer;
      this.reader = reader;
      this.fromNanos = fromNanos;
    }

    boolean isBy(SessionId session) {
      return reader.equals(session) || reader.equals(SessionId.SYSTEM);
    }
  }

  MissedChanges(Cluster cluster) {
    this.cluster = cluster;
    cluster.witness.onResult(
        result ->
            isRefused =
                result instanceof Result.Parts parts
                    && parts.outcomes().stream().allMatch(part -> part.errno() != Errno.OK));
    cluster.witness.onCommand(this::committed);
  }

  private void committed(Command command) {
    if (command.mutation() instanceof Mutation.LateDelivery late) {
      late.readers()
          .forEach(
              reader -> readings.add(new Reading(late.session(), reader, cluster.simulator.now())));
    }
    for (Reading reading : readings) {
      if (reading.toNanos == Long.MAX_VALUE) {
        advance(reading, command);
      }
    }
  }

  private void advance(Reading reading, Command command) {
    SessionState writer = cluster.witness.facts().sessionState(reading.writer);
    if (writer != null && writer.staleSince() != null) {
      reading.hasChanged |= reading.isBy(command.session()) && isChange(command);
      return;
    }
    reading.toNanos = cluster.simulator.now();
    if (writer == null) {
      return; // its changes are in doubt
    }
    if (reading.hasChanged) {
      cluster.simulator.fail(
          new Violation(
              Invariant.COHERENCE,
              "session %s resumes after a change by its reader %s"
                  .formatted(reading.writer, reading.reader)));
    }
    long syncedNanos =
        daemons(reading.writer)
            .mapToLong(one -> one.doubts.syncedBefore(reading.fromNanos))
            .min()
            .orElse(0);
    daemons(reading.reader)
        .forEach(one -> one.doubts.missed(reading.fromNanos, reading.toNanos, syncedNanos));
  }

  private boolean isChange(Command command) {
    return !isRefused
        && !command.session().equals(SessionId.SYSTEM)
        && !(command.mutation() instanceof Mutation.TakeSnapshot)
        && !Footprint.of(command.mutation()).inodes().isEmpty();
  }

  private Stream<Daemon> daemons(SessionId session) {
    return cluster.mounts.stream()
        .flatMap(mount -> mount.daemons.stream())
        .filter(daemon -> session.equals(SessionId.SYSTEM) || isOf(daemon, session));
  }

  private boolean isOf(Daemon daemon, SessionId session) {
    return cluster.witness.clientOf(session).equals(daemon.process.toString());
  }

  /** Whether a read that began then may have missed changes of this mount. */
  boolean includeThoseOf(Daemon writer, long begunNanos) {
    return readings.stream().anyMatch(one -> begunNanos <= one.toNanos && isOf(writer, one.writer));
  }
}
