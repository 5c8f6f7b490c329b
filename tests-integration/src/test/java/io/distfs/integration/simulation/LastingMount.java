package io.distfs.integration.simulation;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.transport.Identity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A mount that outlives its daemons: the kernel's handles, the journal, and calls that wait while
 * no daemon runs.
 */
final class LastingMount {
  private static final Duration CRASH_POINT_WAIT = Duration.ofMillis(300);
  private static final Duration QUIESCE_MAX = Duration.ofSeconds(2);

  final Host host = new Host("lasting");
  private final Cluster cluster;
  private final Map<StateRecord.Key, StateRecord> records = new LinkedHashMap<>();
  private final Map<Integer, ByteBuffer> chunks = new HashMap<>();
  private final Set<SessionId> sessions = new HashSet<>();
  private final Set<Runnable> calls = new LinkedHashSet<>();
  private CompletableFuture<Daemon> serving = new CompletableFuture<>();
  private Journal owner;
  private int incarnation;
  private long lastHandle;
  private int kills;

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

  /** One process's access to the records. It can kill the process between two writes. */
  final class Journal implements StateJournal {
    final SimulatedProcess process =
        new SimulatedProcess(cluster.simulator, host + "." + incarnation, Duration.ZERO);
    int writesLeft = Integer.MAX_VALUE;

    @Override
    public void put(StateRecord record) {
      count();
      records.put(record.key(), record);
      if (record instanceof StateRecord.Session session) {
        sessions.add(session.id());
      }
    }

    @Override
    public void remove(StateRecord.Key key) {
      count();
      records.remove(key);
    }

    @Override
    public ByteBuffer chunk(int index) {
      return chunks.computeIfAbsent(index, _ -> ByteBuffer.allocateDirect(CHUNK_BYTES));
    }

    private void count() {
      if (writesLeft-- <= 0 && Simulator.caller() != null) {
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
                      () ->
                          ResumableClient.connectOver(
                              transport(), SimulatedMount.settings(cluster, true), owner),
                      "a lasting mount");
              serving.complete(new Daemon(owner, client, kernelOf(client), new HashMap<>()));
            })
        .join();
  }

  private SimulatedRpc transport() {
    return new SimulatedRpc(cluster.network, host, Identity.client());
  }

  private static SimulatedKernel kernelOf(ResumableClient client) {
    SimulatedKernel kernel = new SimulatedKernel(client.monitored().vfs(), Duration.ZERO);
    kernel.vfs.onInvalidate(kernel);
    return kernel;
  }

  boolean wasKilled() {
    return kills > 0;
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

  /** A call that gets EIO if the daemon dies. */
  <T> T once(Function<Daemon, T> call) {
    try {
      return attempt(call);
    } catch (Died e) {
      throw new FsException(Errno.EIO, "outcome unknown", e);
    }
  }

  /** A call that the kernel resends. */
  <T> T repeated(Function<Daemon, T> call) {
    while (true) {
      try {
        return attempt(call);
      } catch (Died _) {
        RunLog.note(() -> "a request is resent");
      }
    }
  }

  private <T> T attempt(Function<Daemon, T> call) {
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
                result.complete(call.apply(daemon));
              } catch (FsException e) {
                result.completeExceptionally(e);
              }
            });
    try {
      return result.join();
    } catch (CompletionException e) {
      throw (RuntimeException) Objects.requireNonNull(e.getCause());
    } finally {
      calls.remove(abort);
    }
  }

  long open(Function<Vfs, Vfs.OpenFile> open) {
    long handle = ++lastHandle;
    return once(
        daemon -> {
          daemon.files.put(handle, open.apply(daemon.vfs()));
          daemon.journal.put(
              new StateRecord.FileHandle(handle, 0, daemon.client.describe(daemon.file(handle))));
          return handle;
        });
  }

  void release(long handle) {
    boolean _ =
        repeated(
            daemon -> {
              daemon.journal.remove(StateRecord.FileHandle.key(handle));
              Vfs.OpenFile file = daemon.files.remove(handle);
              if (file != null) {
                daemon.vfs().release(file);
              }
              return true;
            });
  }

  /**
   * Kills the daemon, at once or at a write to its journal. Its last commands may arrive after its
   * successor's first.
   */
  void crash(Step step) {
    RandomGenerator random = step.random();
    Delay late = Delay.inMount(Delay.OF_COMMANDS);
    if (random.nextBoolean()) {
      host.delays.add(late);
      Cluster.sleep(Duration.ofMillis(random.nextInt(200)));
    }
    if (random.nextBoolean()) {
      owner.writesLeft = random.nextInt(4);
      Cluster.sleep(CRASH_POINT_WAIT);
    }
    kill();
    host.delays.remove(late);
    Cluster.sleep(Duration.ofMillis(step.target()));
    if (random.nextInt(4) == 0) {
      succeed(random.nextInt(8));
      Cluster.sleep(Duration.ofMillis(random.nextInt(1, 20)));
      kill();
    }
    succeed(Integer.MAX_VALUE);
    serving.join();
    Cluster.sleep(Duration.ofMillis(1L << random.nextInt(9)));
    late.release();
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
      succeed(Integer.MAX_VALUE);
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

  private void kill() {
    RunLog.note(() -> owner.process + " is killed");
    kills++;
    owner.process.kill();
    if (serving.isDone()) {
      serving = new CompletableFuture<>();
    }
    List.copyOf(calls).forEach(Runnable::run);
  }

  private void succeed(int writesMax) {
    incarnation++;
    Journal journal = new Journal();
    journal.writesLeft = writesMax;
    owner = journal;
    var _ =
        Cluster.inThread(
            journal.process,
            "main",
            () -> {
              ResumableClient client =
                  ResumableClient.successorOver(
                      transport(), SimulatedMount.settings(cluster, true), journal);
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
        once(
            daemon -> {
              daemon.vfs().close();
              return daemon.vfs().unsavedFiles();
            });
    owner.process.kill();
    cluster.network.closeAbandoned();
    return unsaved;
  }
}
