package io.distfs.client.fake;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What clients have done to a fake cluster, for tests to look at. Guarded by its cluster's lock.
 */
final class CommandHistory {
  private final Map<SessionId, Long> lastSequences = new HashMap<>();
  private final Map<SessionId, Mutation.ReportHeld> lastReports = new HashMap<>();
  private final List<Mutation> applied = new ArrayList<>();

  /** Whether it is the next of its session: neither a repetition nor early. */
  boolean isNext(Command command) {
    Long last = lastSequences.get(command.session());
    return last != null && command.sequence() == last + 1;
  }

  void note(Command command, Outcome outcome) {
    if (outcome.result() instanceof Result.SessionOpened opened) {
      lastSequences.putIfAbsent(opened.session(), 0L);
    } else if (isNext(command)) {
      lastSequences.put(command.session(), command.sequence());
      noteChange(command.session(), command.mutation(), outcome);
    }
  }

  private void noteChange(SessionId by, Mutation mutation, Outcome outcome) {
    if (mutation instanceof Mutation.Together together
        && outcome.result() instanceof Result.Parts parts) {
      for (int i = 0; i < parts.outcomes().size(); i++) {
        noteChange(by, together.parts().get(i).mutation(), parts.outcomes().get(i));
      }
    } else if (mutation instanceof Mutation.Redo redo
        && outcome.result() instanceof Result.Parts parts) {
      for (int i = 0; i < parts.outcomes().size(); i++) {
        noteChange(by, redo.steps().get(i).mutation(), parts.outcomes().get(i));
      }
    } else if (outcome.errno() == Errno.OK || outcome.result() instanceof Result.LockDenied) {
      applied.add(mutation);
      if (mutation instanceof Mutation.ReportHeld report) {
        lastReports.put(by, report);
      }
    }
  }

  List<Mutation> applied() {
    return List.copyOf(applied);
  }

  Set<InodeId> held() {
    Set<InodeId> held = new HashSet<>();
    lastReports.values().forEach(report -> held.addAll(report.held()));
    return held;
  }

  long reported() {
    return lastReports.values().stream()
        .mapToLong(Mutation.ReportHeld::orphanSequence)
        .max()
        .orElse(0);
  }

  SessionId newestSession() {
    return Collections.max(lastSequences.keySet());
  }
}
