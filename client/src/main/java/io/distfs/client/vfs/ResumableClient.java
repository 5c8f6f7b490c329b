package io.distfs.client.vfs;

import io.distfs.client.block.RingPlacement;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.file.FileTransfer;
import io.distfs.client.journal.Backlog;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.lease.LeaseKeeper;
import io.distfs.client.loss.LossLedger;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.PeerRpc;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client whose session, open files, locks and errors can pass to another process through a {@link
 * StateJournal}. Not part of the supported API. One thread at a time changes its phase.
 *
 * <pre>
 *   connect -----------------------+
 *                                  v
 *   successor -> inherit -> resume -> serving -> drain -> freeze -> leave
 *                                       ^----------- thaw ---+
 * </pre>
 */
public final class ResumableClient {
  private static final Logger LOG = LoggerFactory.getLogger(ResumableClient.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
  private static final int LOGGED_PATHS_MAX = 1000;

  private final ClientAssembly.Assembled parts;
  private final MetadataClient metadata;
  private final FileTransfer files;
  private final LeaseKeeper leases;
  private final DistfsClient.Monitored monitored;
  private volatile boolean knowsAppliedRequests = true;

  /** A predecessor's handles, by the kernel's numbers, and its records that belong to none. */
  public record Reopened(
      InheritedState left,
      Map<Long, Vfs.OpenFile> files,
      Map<Long, Vfs.OpenDirectory> directories,
      Set<StateRecord.Key> unclaimed) {}

  private ResumableClient(
      PeerRpc rpc, ClientSettings settings, List<HostPort> seeds, StateJournal journal) {
    this(
        ClientAssembly.assemble(
            settings,
            new ClientAssembly.Outside(
                DistfsClient.calls(settings, rpc),
                new RingPlacement(),
                ClientClock.system(),
                seeds),
            journal),
        rpc);
  }

  /** Over assembled parts. The transport serves only the probe. */
  ResumableClient(ClientAssembly.Assembled parts, PeerRpc rpc) {
    this.parts = parts;
    metadata = parts.vfs().metadata();
    files = parts.files().transfer();
    leases = parts.leases();
    monitored = new DistfsClient.Monitored(parts.vfs(), parts.vfs().probe(rpc));
  }

  /** As {@link DistfsClient#connect(ClientSettings, Duration, Consumer)}. */
  public static ResumableClient connect(
      ClientSettings settings, StateJournal journal, Duration silenceMax, Consumer<String> onWait) {
    List<HostPort> seeds = DistfsClient.seeds(settings);
    try {
      return new ResumableClient(DistfsClient.transport(settings, null), settings, seeds, journal)
          .connected(metadata -> metadata.connect(silenceMax, onWait));
    } catch (FsException e) {
      if (e.errno() != Errno.EIO || settings.servers().containsAll(seeds)) {
        throw e;
      }
      // A learned address responded first, for a cluster that has been recovered since.
      return new ResumableClient(
              DistfsClient.transport(settings, null), settings, settings.servers(), journal)
          .connected(metadata -> metadata.connect(silenceMax, _ -> {}));
    }
  }

  /** Connects over a given transport, which it takes over. */
  public static ResumableClient connectOver(
      PeerRpc rpc, ClientSettings settings, StateJournal journal) {
    return new ResumableClient(rpc, settings, DistfsClient.seeds(settings), journal)
        .connected(MetadataClient::connect);
  }

  /**
   * As {@link #connectOver(PeerRpc, ClientSettings, StateJournal)}, waiting so long for a server.
   */
  public static ResumableClient connectOver(
      PeerRpc rpc, ClientSettings settings, StateJournal journal, Duration silenceMax) {
    return new ResumableClient(rpc, settings, DistfsClient.seeds(settings), journal)
        .connected(metadata -> metadata.connect(silenceMax, _ -> {}));
  }

  private ResumableClient connected(Consumer<MetadataClient> connect) {
    var _ = parts.connect(connect);
    return this;
  }

  /** A client without a session, which accepts only servers of this cluster. */
  public static ResumableClient successor(
      ClusterId cluster, ClientSettings settings, StateJournal journal) {
    return successorOver(DistfsClient.transport(settings, cluster), settings, journal);
  }

  /** As {@link #successor} over a given transport. */
  public static ResumableClient successorOver(
      PeerRpc rpc, ClientSettings settings, StateJournal journal) {
    return new ResumableClient(rpc, settings, DistfsClient.seeds(settings), journal).asSuccessor();
  }

  /** Leaves the leases to the predecessor until {@link #resume}. */
  ResumableClient asSuccessor() {
    leases.setPaused(true);
    return this;
  }

  /** See {@link SessionTransfer#inheritScope}. Before any other use of a successor. */
  public void inheritScope(@Nullable Scope scope) {
    metadata.transfer().inheritScope(scope);
  }

  /** Has root keep all rescued files, instead of giving them to their owners. */
  public void keepRescuedFiles() {
    parts.files().rescue().keepFromOwners();
  }

  /** The filesystem and its probe. */
  public DistfsClient.Monitored monitored() {
    return monitored;
  }

  /** Known once a server has responded. */
  public ClusterId cluster() {
    return metadata.map().cluster();
  }

  /** Proves that the cluster accepts this process, without using a session. */
  public void awaitLeader(Duration limit) {
    metadata.transfer().awaitLeader(Deadline.in(ClientClock.system(), limit));
    Answer _ = metadata.query(new Query.StatFilesystem());
    metadata.requireSupportedLevel();
  }

  /** What the front end has to record with a handle. */
  public StateRecord.Open describe(Vfs.OpenFile file) {
    OpenHandle open = FileCalls.handle(file);
    return new StateRecord.Open(
        open.inode(),
        open.number(),
        open.openFlags(),
        open.onlyAppends(),
        files.wasLive(open.inode()),
        open.descriptor().directory());
  }

  /** Whether the next change of an inode is to fail. */
  public boolean isFenced(InodeId inode) {
    return parts.files().ledger().isFenced(inode);
  }

  /** See {@link FileTransfer#hasLostChanges}. */
  public boolean hasLostChanges(InodeId inode) {
    return files.hasLostChanges(inode);
  }

  /**
   * Rebuilds a predecessor's state in memory. Sends and records nothing, so the predecessor may
   * still go on. ENFILE.
   */
  public Reopened inherit(InheritedState left) {
    metadata.changes().inherit(left);
    knowsAppliedRequests = left.isQuiesced() || metadata.changes().backlog().isComplete();
    metadata.transfer().inherit(left);
    files.inherit(left);
    Reopener reopener = parts.vfs().reopener(left);
    Map<Long, Vfs.OpenFile> openFiles = new HashMap<>();
    left.all(StateRecord.FileHandle.class)
        .forEach(file -> openFiles.put(file.handle(), reopener.file(file.open())));
    Map<Long, Vfs.OpenDirectory> directories = new HashMap<>();
    left.all(StateRecord.DirectoryHandle.class)
        .forEach(
            directory ->
                directories.put(directory.handle(), reopener.directory(directory.inode())));
    return new Reopened(left, openFiles, directories, reopener.unclaimed());
  }

  /** Takes the predecessor's place, once that can no longer act. Waits for no server. */
  public void resume(Reopened state) {
    state.unclaimed.forEach(metadata.journal()::remove);
    List<StateRecord.Dirty> marks = state.left.all(StateRecord.Dirty.class);
    MetaSession session = metadata.sessionIfAlive();
    if (session != null) { // before the marks are cleared
      parts
          .files()
          .rescue()
          .inherit(
              session, marks.stream().map(StateRecord.Dirty::inode).collect(Collectors.toSet()));
    }
    metadata.changes().resume();
    List<StateRecord.Dirty> lost = resolve(marks, state.left);
    state
        .left
        .all(StateRecord.Remembered.class)
        .forEach(unused -> metadata.journal().remove(unused.key()));
    metadata.transfer().resume();
    parts.locks().inherit(state.left);
    leases.setPaused(false);
    parts.start().run();
    // Not left to the first keep-alive: in an outage the kernel would go on serving its pages.
    parts.background().execute(parts.frontEnd()::forgetContent);
    parts
        .background()
        .execute(
            () -> lost.stream().limit(LOGGED_PATHS_MAX).forEach(dirty -> logPath(dirty.inode())));
  }

  /** Leaves the marks to the replay, and returns those that have become losses instead. */
  private List<StateRecord.Dirty> resolve(List<StateRecord.Dirty> marks, InheritedState left) {
    Backlog backlog = metadata.changes().backlog();
    // The predecessor may have died between the error of a lost write and its fence.
    Set<InodeId> failed =
        left.all(StateRecord.Errors.class).stream()
            .filter(errors -> !errors.isReported())
            .map(StateRecord.Errors::inode)
            .collect(Collectors.toSet());
    Map<Boolean, List<StateRecord.Dirty>> byLoss =
        marks.stream()
            .collect(
                Collectors.partitioningBy(
                    mark -> !backlog.isComplete() || failed.contains(mark.inode())));
    List<StateRecord.Dirty> lost = byLoss.getOrDefault(true, List.of());
    lost.forEach(files::lose);
    LossLedger ledger = parts.files().ledger();
    byLoss.getOrDefault(false, List.of()).forEach(ledger::markUntilReplayed);
    if (backlog.isEmpty()) {
      ledger.endReplay();
    }
    return lost;
  }

  /** False if the predecessor has left no complete journal, as a daemon of 0.4.0 does. */
  public boolean knowsAppliedRequests() {
    return knowsAppliedRequests;
  }

  /**
   * What a request that a dead daemon had read has changed; null if it can be executed again. Waits
   * for the replay. ETIMEDOUT; EIO if the replay has left the change in doubt.
   */
  public ReplayRecord.@Nullable Applied applied(long request) {
    metadata.replays().await();
    ReplayRecord.Applied applied = metadata.changes().requests().find(request);
    if (applied != null && applied.isInDoubt()) {
      throw new FsException(Errno.EIO, "outcome unknown: the daemon died during this request");
    }
    return applied;
  }

  /** The kernel has the response to a request. Cheap. */
  public void answered(long request) {
    metadata.changes().requests().answered(request);
  }

  private void logPath(InodeId inode) {
    try {
      LOG.error(
          "inode {}, whose last changes may be lost, is {}",
          inode,
          new String(
              metadata.queryBytes(new Query.GetPath(inode)).toByteArray(), StandardCharsets.UTF_8));
    } catch (FsException e) {
      LOG.debug("inode {} has no known path: {}", inode, e.getMessage());
    }
  }

  /**
   * Commits the changes made so far, while calls go on. Losses are left to their files. ETIMEDOUT.
   */
  public void drain(Deadline deadline) {
    Duration limit = deadline.left();
    Void _ =
        Waiting.on(
            CompletableFuture.runAsync(
                () -> {
                  parts.files().sync().syncNames();
                  parts.vfs().flushAccessTimes(deadline);
                },
                parts.background()),
            limit,
            "the commit of buffered changes");
  }

  /**
   * Commits the rest and stops speaking for the session. No call may be running, or begin before
   * {@link #thaw}.
   *
   * @throws FsException EBUSY with what is unfinished at the deadline
   */
  public void freeze(Deadline deadline) {
    await(deadline, "rescued data is still being delivered", files::pauseRedelivery);
    await(
        deadline,
        "the servers have not confirmed all changes",
        () -> {
          files.flushSoon();
          return files.isSettled();
        });
    await(deadline, "undeliverable data is still being saved", parts.files().rescue()::isIdle);
    await(deadline, "the servers have not taken back the locks", parts.locks()::returnDelegations);
    // Only now: a commit may have waited for a mount that waits for a lease of this one.
    leases.setPaused(true);
    await(deadline, "the servers do not respond", metadata.transfer()::freeze);
  }

  private static void await(Deadline deadline, String obstacle, BooleanSupplier isDone) {
    while (!isDone.getAsBoolean()) {
      if (deadline.passed()) {
        throw new FsException(Errno.EBUSY, obstacle);
      }
      Waiting.pause(POLL_INTERVAL);
    }
  }

  /** Undoes {@link #freeze}, also one that has failed. */
  public void thaw() {
    metadata.transfer().thaw();
    files.resumeRedelivery();
    leases.setPaused(false);
  }

  /** Before an exit without {@link #freeze}: saves what cannot be sent, which costs the session. */
  public void rescueUnsent(Duration limit) {
    try {
      drain(Deadline.in(ClientClock.system(), limit));
    } catch (FsException e) {
      MetaSession session = metadata.sessionIfAlive();
      if (session != null && parts.files().ledger().hasMarks()) {
        LOG.warn("giving up session {}: {}", session.id(), e.detail());
        session.abandon();
      }
      if (!metadata.replays().isOpen()) {
        parts.vfs().close(Duration.ZERO);
      }
    }
  }

  /** Disconnects, and leaves the session to another process. */
  public void leave() {
    metadata.leave();
    parts.disconnect().run();
  }
}
