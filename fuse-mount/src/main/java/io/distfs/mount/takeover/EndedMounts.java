package io.distfs.mount.takeover;

import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.state.MountState;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the last flush of mounts that a keeper holds and that no daemon will serve again. It uses
 * nothing that is named by the device number, which may be another mount's by now. Confined to the
 * main thread.
 *
 * @param clients builds a successor's client for a state
 * @param limit how long a flush may go on without progress before the rest is rescued
 */
public record EndedMounts(
    Supervision supervision, Function<MountState, ResumableClient> clients, Duration limit) {
  private static final Logger LOG = LoggerFactory.getLogger(EndedMounts.class);

  /** Before a new mount, which replaces what a separate keeper holds for the mount point. */
  public void finishKept() {
    Descriptors kept = supervision.fetchKept();
    if (kept != null) {
      new EndedMounts(supervision, this::privateClient, limit).finish(kept, open(kept));
    }
  }

  /** The options are those of the new mount, which may admit users that the old one did not. */
  private ResumableClient privateClient(MountState state) {
    ResumableClient client = clients.apply(state);
    client.keepRescuedFiles();
    return client;
  }

  /** A state that cannot be read is given up, or the keeper would block the mount for ever. */
  MountState open(Descriptors descriptors) {
    try {
      MountState state = descriptors.openState();
      if (!state.owner().isAlive()) {
        var _ = state.records().load();
      }
      return state;
    } catch (FsException e) {
      abandon(descriptors);
      throw e;
    }
  }

  /** Sends or rescues the unsent changes, and only then has the keeper close the descriptors. */
  void finish(Descriptors descriptors, MountState state) {
    if (!state.seize(state.owner())) { // its daemon lives, and does that itself
      descriptors.close();
      return;
    }
    List<StateRecord> records = state.records().load();
    // Before the attempt counts: a wrong setting is no reason to give the changes up.
    ResumableClient client =
        records.stream().anyMatch(EndedMounts::isUnsent) ? clients.apply(state) : null;
    // Bounded, because calls block for as long as a flush that kills its process is repeated.
    boolean mayFlush = state.end() <= MountState.DEATHS_MAX;
    if (mayFlush && client != null) {
      CompletableFuture<Void> done = new CompletableFuture<>();
      Runtime.getRuntime().addShutdownHook(new Thread(done::join, "last-flush"));
      try {
        flush(state, client);
      } finally {
        done.complete(null);
      }
    } else {
      records.forEach(EndedMounts::logLoss);
    }
    abandon(descriptors);
  }

  private static boolean isUnsent(StateRecord record) {
    return record instanceof ReplayRecord.Entry || record instanceof ReplayRecord.Damaged;
  }

  private void flush(MountState state, ResumableClient client) {
    LOG.warn("{} has ended without a daemon; sending its unsent changes", state.identity().point());
    supervision.invocation().reportFlush();
    long incarnation = state.nextIncarnation();
    state.begin(incarnation);
    client.resume(client.inherit(new InheritedState(incarnation, state.records().load())));
    Vfs vfs = client.monitored().vfs();
    vfs.close(limit);
    vfs.unsavedFiles().forEach(line -> LOG.error("not saved: {}", line));
  }

  private static void logLoss(StateRecord record) {
    switch (record) {
      case StateRecord.Dirty dirty ->
          LOG.error("not saved: the last changes of inode {}", dirty.inode());
      case StateRecord.UnsavedLine line -> LOG.error("not saved: {}", line.text());
      default -> {}
    }
  }

  private void abandon(Descriptors descriptors) {
    DescriptorStore store = supervision.store();
    if (store != null) {
      store.drop(descriptors);
    }
    descriptors.close();
    supervision.invocation().reportEnd();
  }
}
