package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.FILE;
import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;

import io.distfs.client.call.CompoundCall;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.transport.Identity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A mount that outlives its daemons: the kernel's handles, the journal, and calls that wait while
 * no daemon runs.
 */
final class LastingMount {
  private static final Duration CRASH_POINT_WAIT = Duration.ofMillis(300);
  private static final int LATE_MILLIS_MAX = 1000;
  private static final Duration QUIESCE_MAX = Duration.ofSeconds(2);

  /** Of the knob; that of the fourth mount. */
  private static final int SYNCHRONOUS_BIT = 8;

  final Host host = new Host("lasting");
  private final Cluster cluster;
  private final Map<StateRecord.Key, StateRecord> records = new LinkedHashMap<>();
  private final Map<Integer, ByteBuffer> chunks = new HashMap<>();
  private final Set<SessionId> sessions = new LinkedHashSet<>();
  private final Set<Runnable> calls = new LinkedHashSet<>();
  private CompletableFuture<Daemon> serving = new CompletableFuture<>();
  private Journal owner;
  private int incarnation;
  private long lastHandle;
  private long lastRequest;
  private int killsInAttempts;
  private int reports;
  private boolean wasRolledBack;

  /** The daemon has died during a call. */
  static final class Died extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** One process of the mount. */
  record Daemon(
      Journal journal,
      ResumableClient client,
      SimulatedKernel kernel,
      Map<Long, Vfs.OpenFile> files) {
    Vfs vfs() {
      return kernel.vfs;
    }

    Vfs.OpenFile file(long handle) {
      return Objects.requireNonNull(files.get(handle));
    }
  }

  /** One process's access to the records. It can kill the process before or after any write. */
  final class Journal implements StateJournal {
    final SimulatedProcess process =
        new SimulatedProcess(cluster.simulator, host + "." + incarnation, Duration.ZERO);
    final CompletableFuture<Void> killed = new CompletableFuture<>();
    int crashPointsLeft = Integer.MAX_VALUE;
    boolean isInAttempt;

    @Override
    public void put(StateRecord record) {
      passCrashPoint();
      records.put(record.key(), record);
      switch (record) {
        case StateRecord.Session session -> sessions.add(session.id());
        case StateRecord.Errors _, StateRecord.UnsavedLine _ -> reports++;
        case ReplayRecord.Attempt _ -> isInAttempt = true;
        default -> {}
      }
      passCrashPoint();
    }

    @Override
    public void remove(StateRecord.Key key) {
      passCrashPoint();
      records.remove(key);
      isInAttempt &= !key.equals(ReplayRecord.Attempt.KEY);
      passCrashPoint();
    }

    @Override
    public ByteBuffer chunk(int index) {
      return chunks.computeIfAbsent(index, _ -> ByteBuffer.allocateDirect(CHUNK_BYTES));
    }

    @Override
    public void discardChunk(int index) {
      chunk(index).duplicate().clear().put(new byte[CHUNK_BYTES]);
    }

    private void passCrashPoint() {
      if (crashPointsLeft-- <= 0 && Simulator.caller() != null) {
        kill();
        new CompletableFuture<Void>().join();
      }
    }
  }

  LastingMount(Cluster cluster) {
    this.cluster = cluster;
    owner = new Journal();
    Cluster.inThread(
            owner.process,
            "main",
            () -> {
              ResumableClient client =
                  Cluster.await(
                      () -> ResumableClient.connectOver(transport(), settings(), owner),
                      "a lasting mount");
              serving.complete(new Daemon(owner, client, kernelOf(client), new HashMap<>()));
            })
        .join();
  }

  private ClientSettings settings() {
    boolean writesBehind = (cluster.scenario.get(Scenario.Knob.SYNCHRONOUS) & SYNCHRONOUS_BIT) == 0;
    return SimulatedMount.settings(cluster, writesBehind);
  }

  private SimulatedRpc transport() {
    return new SimulatedRpc(cluster.network, host, Identity.client());
  }

  private static SimulatedKernel kernelOf(ResumableClient client) {
    SimulatedKernel kernel = new SimulatedKernel(client.monitored().vfs(), Duration.ZERO);
    kernel.vfs.onInvalidate(kernel);
    return kernel;
  }

  /** Whether a successor has had no journal to replay, or may have given a record up. */
  boolean mayLackRecords() {
    return wasRolledBack || killsInAttempts > 1;
  }

  /** Grows with each loss that the mount records. */
  int reports() {
    return reports;
  }

  SimulatedProcess process() {
    return owner.process;
  }

  List<SessionId> sessions() {
    return List.copyOf(sessions);
  }

  boolean hasLostSession() {
    return sessions.size() > 1 || !records.containsKey(StateRecord.Session.KEY);
  }

  /** Whether or not the mount has noticed. */
  boolean hasSessionEnded() {
    return hasLostSession() || !sessions.stream().allMatch(cluster.witness.facts()::hasSession);
  }

  List<StateRecord> records() {
    return List.copyOf(records.values());
  }

  /**
   * A request that must take effect exactly once.
   *
   * @param finish responds to it if a dead daemon has applied it
   */
  <T> T once(Function<Daemon, T> call, BiFunction<Daemon, ReplayRecord.Applied, T> finish) {
    return request(
        call,
        (daemon, request) -> {
          CompoundCall.noteChange();
          if (!daemon.client.knowsAppliedRequests()) {
            throw new FsException(Errno.EIO, "outcome unknown");
          }
          ReplayRecord.Applied applied = daemon.client.applied(request);
          return applied == null ? call.apply(daemon) : finish.apply(daemon, applied);
        });
  }

  /** As {@link #once(Function, BiFunction)} without a result. */
  void once(Consumer<Daemon> call) {
    boolean _ = once(returning(call), (_, _) -> true);
  }

  /** An fsync. It reports each error once, so a dead daemon may have consumed one. */
  void sync(Consumer<Daemon> call) {
    boolean _ =
        request(
            returning(call),
            (daemon, _) -> {
              if (reports > 0) {
                throw new FsException(Errno.EIO, "outcome unknown");
              }
              return returning(call).apply(daemon);
            });
  }

  /** As {@link #repeated} without a result. */
  void run(Consumer<Daemon> call) {
    boolean _ = repeated(returning(call));
  }

  private static Function<Daemon, Boolean> returning(Consumer<Daemon> call) {
    return daemon -> {
      call.accept(daemon);
      return true;
    };
  }

  /** A request that a successor executes again. */
  <T> T repeated(Function<Daemon, T> call) {
    return request(call, (daemon, _) -> call.apply(daemon));
  }

  private <T> T request(Function<Daemon, T> first, BiFunction<Daemon, Long, T> resent) {
    long request = ++lastRequest;
    for (Function<Daemon, T> call = first; ; call = daemon -> resent.apply(daemon, request)) {
      try {
        return attempt(request, call);
      } catch (Died _) {
        RunLog.note(() -> "request " + request + " is resent");
      }
    }
  }

  private <T> T attempt(long request, Function<Daemon, T> call) {
    while (!serving.isDone()) {
      serving.join();
    }
    Daemon daemon = serving.join();
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable abort = () -> result.completeExceptionally(new Died());
    calls.add(abort);
    var _ =
        Cluster.inThread(
            daemon.journal.process,
            "worker",
            () -> {
              try {
                AtomicReference<T> response = new AtomicReference<>();
                CompoundCall.run(request, () -> response.set(call.apply(daemon)));
                result.complete(response.get());
              } catch (FsException e) {
                result.completeExceptionally(e);
              }
              daemon.client.answered(request);
            });
    try {
      return result.join();
    } catch (CompletionException e) {
      throw (RuntimeException) Objects.requireNonNull(e.getCause());
    } finally {
      calls.remove(abort);
    }
  }

  /** Returns the handle of a new file. */
  long create(InodeId directory, FileName name) {
    long handle = ++lastHandle;
    try {
      return once(
          daemon ->
              keep(daemon, handle, vfs -> vfs.create(directory, name, FILE, READ_WRITE, ROOT)),
          (daemon, applied) ->
              keep(
                  daemon,
                  handle,
                  vfs -> vfs.open(Objects.requireNonNull(applied.inode()), READ_WRITE, ROOT)));
    } catch (FsException e) {
      release(handle); // a dead daemon may have recorded it
      throw e;
    }
  }

  /** Returns the handle. */
  long open(InodeId inode, int flags) {
    long handle = ++lastHandle;
    return repeated(daemon -> keep(daemon, handle, vfs -> vfs.open(inode, flags, ROOT)));
  }

  private static long keep(Daemon daemon, long handle, Function<Vfs, Vfs.OpenFile> open) {
    if (!daemon.files.containsKey(handle)) {
      daemon.files.put(handle, open.apply(daemon.vfs()));
      daemon.journal.put(
          new StateRecord.FileHandle(handle, 0, daemon.client.describe(daemon.file(handle))));
    }
    return handle;
  }

  /** A negative offset appends. */
  void write(long handle, long offset, byte[] bytes) {
    Consumer<Daemon> write = daemon -> daemon.kernel.write(daemon.file(handle), offset, bytes);
    if (offset < 0) {
      once(write);
    } else {
      run(write);
    }
  }

  void flush(long handle) {
    run(daemon -> daemon.vfs().closeDescriptor(daemon.file(handle), 0));
  }

  void release(long handle) {
    run(
        daemon -> {
          daemon.journal.remove(StateRecord.FileHandle.key(handle));
          Vfs.OpenFile file = daemon.files.remove(handle);
          if (file != null) {
            daemon.vfs().release(file);
          }
        });
  }

  /** Kills the daemon, and starts successors after the step's time. */
  void crash(Step step) {
    RandomGenerator random = step.random();
    killSoon(random);
    if (step.action() == Action.ROLL_BACK_DAEMON) { // a successor of 0.4.0 skips these records
      wasRolledBack = true;
      records.values().removeIf(ReplayRecord.class::isInstance);
    }
    Faults.last(step);
    restart(random);
  }

  /**
   * Kills the daemon, at once or at a write to its journal. Its last commands may be lost, or
   * arrive after its successor's first.
   */
  void killSoon(RandomGenerator random) {
    Delay lost = Delay.ofChanges(random);
    switch (random.nextInt(3)) {
      case 0 -> host.delays.add(lost);
      case 1 -> host.delayNanos = TimeUnit.MILLISECONDS.toNanos(random.nextInt(LATE_MILLIS_MAX));
      default -> {}
    }
    if (serving.isDone() && random.nextBoolean()) { // so that a backlog builds up
      Cluster.sleep(Duration.ofMillis(random.nextInt(2 << random.nextInt(9))));
    }
    if (random.nextInt(4) > 0) {
      owner.crashPointsLeft = random.nextInt(4 << random.nextInt(8));
      Waiting.upTo(owner.killed, CRASH_POINT_WAIT);
    } else {
      Cluster.sleep(Duration.ofMillis(random.nextInt(1, 20)));
    }
    kill();
    host.delays.remove(lost);
    host.delayNanos = 0;
  }

  /** Starts successors, of which all but the last are killed. */
  void restart(RandomGenerator random) {
    while (random.nextInt(5) < 2) {
      succeed();
      killSoon(random);
    }
    succeed();
    serving.join();
    Cluster.sleep(Duration.ofMillis(1L << random.nextInt(9)));
    cluster.network.closeAbandoned();
  }

  /** A planned take-over. One in four is called off. */
  void upgrade(Step step) {
    Daemon daemon = serving.join();
    serving = new CompletableFuture<>();
    Cluster.awaitTrue(calls::isEmpty, "the calls of the lasting mount");
    Cluster.inThread(
            owner.process,
            "take-over",
            () -> {
              if (!freezes(daemon.client) || step.detail() % 4 == 0) {
                daemon.client.thaw();
                serving.complete(daemon);
              }
            })
        .join();
    if (!serving.isDone()) {
      owner.process.kill();
      cluster.network.closeAbandoned();
      Cluster.sleep(Duration.ofMillis(step.target()));
      succeed();
      serving.join();
    }
  }

  private static boolean freezes(ResumableClient client) {
    try {
      client.freeze(Deadline.in(ClientClock.system(), QUIESCE_MAX));
      return true;
    } catch (FsException e) {
      RunLog.note(() -> "not taken over: " + e.detail());
      return false;
    }
  }

  void kill() {
    if (!owner.killed.complete(null)) {
      return;
    }
    RunLog.note(() -> owner.process + " is killed");
    killsInAttempts += owner.isInAttempt ? 1 : 0;
    owner.process.kill();
    if (serving.isDone()) {
      serving = new CompletableFuture<>();
    }
    List.copyOf(calls).forEach(Runnable::run);
  }

  private void succeed() {
    incarnation++;
    Journal journal = new Journal();
    owner = journal;
    var _ =
        Cluster.inThread(
            journal.process,
            "main",
            () -> {
              ResumableClient client =
                  ResumableClient.successorOver(transport(), settings(), journal);
              SimulatedKernel kernel = kernelOf(client);
              ResumableClient.Reopened reopened =
                  client.inherit(new InheritedState(incarnation, records()));
              client.resume(reopened);
              serving.complete(new Daemon(journal, client, kernel, reopened.files()));
            });
  }

  /** Returns the losses that it reports. */
  List<String> unmount() {
    List<String> unsaved =
        repeated(
            daemon -> {
              daemon.vfs().close();
              return daemon.vfs().unsavedFiles();
            });
    owner.process.kill();
    cluster.network.closeAbandoned();
    return unsaved;
  }
}
