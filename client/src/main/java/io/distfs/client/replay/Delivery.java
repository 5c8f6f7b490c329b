package io.distfs.client.replay;

import io.distfs.client.call.Waiting;
import io.distfs.client.file.FileServices;
import io.distfs.client.journal.Backlog;
import io.distfs.client.journal.ReplayRecord.Attempt;
import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.Entry;
import io.distfs.client.journal.ReplayRecord.Unlinked;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.Together;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the steps of a backlog in one session, a command at a time. What is applied leaves the
 * journal, and the rest stays there. Used once.
 *
 * <p>The session that made the changes still has its write leases, so they are sent as they are,
 * and a failure concerns only its file. In another session each step is <em>checked</em>, and the
 * first failure is the end, unless no later step can depend on that one.
 */
final class Delivery {
  private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);
  private static final int COMMAND_BYTES_MAX = 512 << 10;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final MetadataClient metadata;
  private final MetaSession session;
  private final FileServices files;
  private final Backlog backlog;
  private final StepCommands commands;
  private final Deque<Step> steps = new ArrayDeque<>();
  private final Set<InodeId> failedFiles = new HashSet<>();

  /** For each inode, the order of the last step that changes one of its directory entries. */
  private final Map<InodeId, Long> lastNamed = new HashMap<>();

  /** The first positions of the steps at which the last successor has died. */
  private final Set<Long> suspects = new HashSet<>();

  private final @Nullable Attempt fatal;

  /** Null unless the steps are checked. */
  private final @Nullable ExpectedVersions versions;

  Delivery(
      MetadataClient metadata,
      FileServices files,
      MetaSession session,
      Backlog backlog,
      boolean isChecked) {
    this.metadata = metadata;
    this.session = session;
    this.files = files;
    this.backlog = backlog;
    this.commands = new StepCommands(session, files.transfer(), backlog);
    this.versions = isChecked ? new ExpectedVersions(backlog) : null;
    Step.allOf(backlog).stream()
        .takeWhile(step -> backlog.precedesDamage(step.order()))
        .filter(this::isSendable)
        .forEach(steps::add);
    for (Change change : backlog.all(Change.class)) {
      if (!Footprint.of(change.mutation()).entries().isEmpty()) {
        change.after().forEach(after -> lastNamed.merge(after.inode(), change.order(), Math::max));
      }
    }
    fatal = backlog.get(Attempt.KEY, Attempt.class);
    if (fatal != null) {
      long first = fatal.position();
      steps.stream()
          .map(Delivery::positionOf)
          .dropWhile(position -> position != first)
          .limit(fatal.steps())
          .forEach(suspects::add);
    }
  }

  /** Pages are merged with what they were read from, which only the dead daemon knew. */
  private boolean isSendable(Step step) {
    return switch (step) {
      case Step.Queued(Change change) -> versions == null || !change.isRelocation();
      case Step.Buffered buffered -> !buffered.needsMerge();
      case Step.Reserved _ -> true;
    };
  }

  /**
   * Throws what has stopped it.
   *
   * @param superseded gets the steps that a later change of another client has made needless
   */
  void run(Consumer<Step> superseded) {
    while (!steps.isEmpty()) {
      List<Step> batch = nextBatch();
      if (isSuspect(batch.getFirst()) && fatal != null && fatal.isSecond()) {
        throw new FsException(Errno.EIO, "two daemons have died while sending the next one");
      }
      if (versions != null) {
        redo(batch, versions, superseded);
      } else {
        resend(batch);
      }
      if (batch.stream().anyMatch(Delivery::freesSpace)) {
        files.events().removed();
      }
    }
  }

  private static boolean freesSpace(Step step) {
    return step instanceof Step.Queued(Change change)
        && change.after().stream().anyMatch(after -> after.nlink() == 0);
  }

  private boolean isSuspect(Step step) {
    return suspects.contains(positionOf(step));
  }

  private static long positionOf(Step step) {
    return step.entries().getFirst().position();
  }

  private List<Step> nextBatch() {
    List<Step> batch = new ArrayList<>(List.of(steps.remove()));
    int bytes = bytesOf(batch.getFirst());
    while (!steps.isEmpty()
        && !goesAlone(batch.getFirst())
        && !goesAlone(steps.element())
        && batch.size() < Together.PARTS_MAX
        && bytes + bytesOf(steps.element()) <= COMMAND_BYTES_MAX) {
      bytes += bytesOf(steps.element());
      batch.add(steps.remove());
    }
    return batch;
  }

  /**
   * An adopter learns only whether all steps of a command were applied, so a redo must not go on
   * after a part of one. The leader checks a scoped key before the command, and would refuse a step
   * that needs an earlier one.
   */
  private boolean goesAlone(Step step) {
    return isSuspect(step)
        || (versions != null
            && (metadata.scope() != null
                || setsOnlyDirectoryTimes(step)
                || changesOnlyUnlinked(step)));
  }

  /** A step with an upload goes alone: that needs the settings of a file that exists. */
  private int bytesOf(Step step) {
    return step instanceof Step.Queued(Change change) && (versions == null || !change.hasBlocks())
        ? Footprint.of(change.mutation()).cost().payloadBytes()
        : COMMAND_BYTES_MAX + 1;
  }

  private void resend(List<Step> batch) {
    Step first = batch.getFirst();
    try {
      switch (first) {
        case Step.Queued _ -> {
          List<Together.Part> parts =
              batch.stream().map(step -> ((Step.Queued) step).change().part()).toList();
          Result _ = send(batch, () -> new Together(parts, true, List.of()));
        }
        case Step.Buffered buffered -> write(buffered);
        case Step.Reserved reserved ->
            advance(reserved, send(batch, () -> commands.partOf(first).mutation()));
      }
    } catch (FsException e) {
      if (!session.alive() || first instanceof Step.Queued) {
        throw e;
      }
      LOG.error("acknowledged data is refused: {}", e.getMessage());
    }
  }

  /**
   * After a failure the file ends there: later bytes would lie behind zeros that were not written.
   */
  private void write(Step.Buffered step) {
    if (failedFiles.add(step.inode())) {
      Result _ = send(List.of(step), () -> commands.partOf(step).mutation());
      failedFiles.remove(step.inode());
    }
  }

  /** One command reserves a bounded number of segments. */
  private void advance(Step.Reserved step, Result result) {
    Step.Reserved rest = step.after(((Result.Advanced) result).done());
    if (rest != null) {
      steps.addFirst(rest);
    } else {
      metadata.changes().removeReservation(step.reservation().position());
    }
  }

  private void redo(List<Step> batch, ExpectedVersions versions, Consumer<Step> superseded) {
    Step first = batch.getFirst();
    if (changesOnlyUnlinked(first) && failedFiles.contains(first.inode())) {
      return;
    }
    List<List<InodeVersion>> unchanged = batch.stream().map(versions::advance).toList();
    try {
      var parts = (Result.Parts) send(batch, () -> checked(batch, unchanged));
      Outcome last = parts.outcomes().getLast();
      if (last.errno() != Errno.OK) {
        throw new FsException(
            last.errno(), "the next one conflicts with a later change, or is refused");
      }
      if (first instanceof Step.Reserved reserved) {
        advance(reserved, last.result());
      }
    } catch (FsException e) {
      versions.retreat(first);
      if (session.alive() && changesOnlyUnlinked(first)) {
        LOG.error("changes of the unlinked inode {} are not sent: {}", first.inode(), e.errno());
        failedFiles.add(first.inode());
      } else if (e.errno() == Errno.ESTALE && setsOnlyDirectoryTimes(first)) {
        superseded.accept(first);
      } else {
        throw e;
      }
    }
  }

  /** The servers may have freed such a file with the session, and no path leads to it. */
  private boolean changesOnlyUnlinked(Step step) {
    boolean isUnlinked =
        step instanceof Step.Queued(Change change)
            ? change.after().getFirst().nlink() == 0
            : backlog.get(Unlinked.key(step.inode()), Unlinked.class) != null;
    return isUnlinked && step.order() > lastNamed.getOrDefault(step.inode(), -1L);
  }

  private Mutation checked(List<Step> batch, List<List<InodeVersion>> unchanged) {
    List<Mutation.Redo.Step> checked = new ArrayList<>();
    for (Step step : batch) {
      Together.Part part = commands.partOf(step);
      checked.add(
          new Mutation.Redo.Step(part.time(), part.mutation(), unchanged.get(checked.size())));
    }
    return new Mutation.Redo(checked);
  }

  /** Another client's new entry has moved these times since, as it would have after the step. */
  private static boolean setsOnlyDirectoryTimes(Step step) {
    return step instanceof Step.Queued(Change change)
        && change.after().getFirst().type() == FileType.DIRECTORY
        && change.mutation() instanceof Mutation.SetAttributes set
        && set.change().equals(AttributeChange.ofTimes(set.change().atime(), set.change().mtime()));
  }

  private CompletableFuture<Outcome> submit(List<Step> batch, Supplier<Mutation> command) {
    List<Long> positions =
        batch.stream().flatMap(step -> step.entries().stream()).map(Entry::position).toList();
    Step first = batch.getFirst();
    return metadata
        .changes()
        .attempt(
            new Attempt(positionOf(first), batch.size(), isSuspect(first)),
            () -> session.submitPatiently(command.get(), positions));
  }

  /** EAGAIN means that other sessions have yet to release their leases. */
  private Result send(List<Step> batch, Supplier<Mutation> command) {
    while (true) {
      boolean isApplied = false;
      try {
        Result result = metadata.awaitPatiently(submit(batch, command), "replay of the journal");
        metadata.replays().noteProgress();
        isApplied =
            !(result instanceof Result.Parts parts)
                || parts.outcomes().getLast().errno() == Errno.OK;
        return result;
      } catch (FsException e) {
        if (e.errno() != Errno.EAGAIN || !session.alive()) {
          throw e;
        }
      } finally {
        commands.endUploads(isApplied);
      }
      Waiting.pause(RETRY_PAUSE);
    }
  }
}
