package io.distfs.integration.nemesis;

import io.distfs.integration.harness.ConstantMaintenance;
import io.distfs.integration.harness.Drainer;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.history.History;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** One scenario on a cluster, with clients that record what they are answered. */
final class Round {
  /** In the report of replicas that a scrub had to restore. */
  static final String NEEDED_REPAIR = "replicas needed repair, though no disk was harmed";

  private static final int CLIENTS = 5;

  /** After the last fault, so that clients meet what it has left. */
  private static final int REST_MILLIS = 1500;

  /** Three deadlines of an operation: a call is made of several. */
  private static final int CLIENTS_END_SECONDS = 100;

  private final Scenario scenario;
  private final Ensemble ensemble;
  private final @Nullable PlantedBug bug;
  private final Transcript record;

  /**
   * @param ensemble which is well, or has not started yet
   * @param bug with which the servers may never get well; null for the product's
   */
  Round(Scenario scenario, Ensemble ensemble, @Nullable PlantedBug bug) {
    this.scenario = scenario;
    this.ensemble = ensemble;
    this.bug = bug;
    this.record = new Transcript(scenario.excused());
  }

  /**
   * Plays.
   *
   * @param kept where history and logs go
   * @param isLast whether the cluster ends after this round, so that everything may be deleted
   * @return what is wrong, a text each
   */
  List<String> run(Path kept, boolean isLast) throws IOException, InterruptedException {
    List<String> wrong = new ArrayList<>();
    try {
      ensemble.start();
      List<Path> data = ensemble.servers().stream().map(ServerProcess::data).toList();
      try (var compaction = new ConstantMaintenance(Operation.COMPACT, data);
          var scrub = new ConstantMaintenance(Operation.SCRUB, data)) {
        play(scenario.hasRot() ? scrub::awaitSuccess : () -> {});
        System.out.printf(
            "%d bytes compacted, %d replicas restored by scrubs%n",
            compaction.total("bytesFreed"), scrub.total("repaired"));
        // Constant scrubs would otherwise hide replicas that are listed but were never made.
        if (!ensemble.hadDiskFault() && scrub.total("repaired") > 0) {
          wrong.add(scrub.total("repaired") + " " + NEEDED_REPAIR);
        }
      }
      if (bug == null || bug.needsVerify()) {
        ensemble.awaitSound();
      }
      if (bug == null && isLast) {
        ensemble.assertAllSpaceReturns();
      }
    } catch (AssertionError
        | ConditionTimeoutException
        | FsException
        | ExecutionException
        | TimeoutException e) {
      wrong.add(e.toString());
    }
    wrong.addAll(record.wrong());
    History history = record.history();
    wrong.addAll(history.violations());
    System.out.printf("%d calls recorded%n", history.calls().size());
    keep(kept, wrong);
    return wrong;
  }

  private void play(Runnable awaitRepair)
      throws InterruptedException, ExecutionException, TimeoutException {
    SplittableRandom random = new SplittableRandom(scenario.seed());
    Place place = Place.make(ensemble.addresses(), "seed" + scenario.seed());
    Actor first = new Actor(0, place, record, random.split());
    boolean dataServices = bug == null && scenario.hasDataServices();
    try (Overwriter overwriter = new Overwriter(place, record, random.split(), dataServices);
        TreeKeeper keeper = dataServices ? new TreeKeeper(place, record, random.split()) : null) {
      List<Consumer<AtomicBoolean>> clients = new ArrayList<>(List.of(overwriter::writeUntil));
      if (keeper != null) {
        place.enableDataServices(scenario.seed());
        clients.add(keeper::workUntil);
      }

      if (Scenario.changesClasses(scenario.seed())) {
        clients.add(
            new ClassChanger(place, ensemble.servers().stream().map(ServerProcess::data).toList())
                ::changeUntil);
      }
      if (bug != null) {
        ensemble.settle(); // if the folder were lost too, there would be no answers to judge
      }
      first.makeFiles();
      for (int number = 1; number <= CLIENTS; number++) {
        Actor actor = new Actor(number, place, record, random.split());
        clients.add(over -> callAndEnd(actor, over));
      }
      clients.add(new Prober(CLIENTS + 1, place, record)::probeUntil);
      harmBeside(clients, awaitRepair);
      ensemble.awaitLeader(); // the last fault may have left none, and to start takes time
      awaitRepair.run();
      first.readAll();
      overwriter.checkAnew();
      if (keeper != null) {
        ensemble.awaitAllBack();
        keeper.finish();
      }
    } finally {
      first.end();
    }
  }

  private void harmBeside(List<Consumer<AtomicBoolean>> clients, Runnable awaitRepair)
      throws InterruptedException, ExecutionException, TimeoutException {
    AtomicBoolean over = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(clients.size());
    try {
      List<Future<?>> running = new ArrayList<>();
      clients.forEach(client -> running.add(threads.submit(() -> client.accept(over))));
      try (Drainer drainer = new Drainer(ensemble.addresses(), ensemble.servers())) {
        drainer.awaitBegun();
        harm(awaitRepair);
        pause(REST_MILLIS);
      }
      over.set(true);
      for (Future<?> client : running) {
        client.get(CLIENTS_END_SECONDS, TimeUnit.SECONDS);
      }
    } finally {
      over.set(true);
      threads.shutdownNow(); // a client that hangs would hold up all that comes after
    }
  }

  /** Ends in any case: a session that is left would bother the next cluster. */
  private static void callAndEnd(Actor actor, AtomicBoolean over) {
    try {
      actor.callUntil(over);
    } finally {
      actor.end();
    }
  }

  private record Turn(int millis, Runnable what) {}

  /**
   * In the order of the scenario, each as long as it says or longer: a busy machine may be late.
   */
  private void harm(Runnable awaitRepair) {
    List<Turn> turns = new ArrayList<>();
    for (Fault fault : scenario.faults()) {
      turns.add(new Turn(fault.beginMillis(), () -> begin(fault, awaitRepair)));
      turns.add(new Turn(fault.endMillis(), () -> ensemble.end(fault)));
    }
    turns.sort(Comparator.comparingInt(Turn::millis));
    int at = 0;
    for (Turn turn : turns) {
      pause(turn.millis() - at);
      at = turn.millis();
      turn.what().run();
    }
  }

  private void begin(Fault fault, Runnable awaitRepair) {
    if (bug == null && scenario.leavesMajority()) {
      ensemble.awaitAllBack();
      awaitRepair.run();
    }
    ensemble.begin(fault, scenario.metadataRot());
  }

  private static void pause(int millis) {
    long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  private void keep(Path kept, List<String> wrong) throws IOException {
    Files.createDirectories(kept);
    Files.writeString(kept.resolve("scenario"), scenario + "\n");
    Files.writeString(kept.resolve("wrong"), String.join("\n\n", wrong) + "\n");
    Files.writeString(kept.resolve("history"), record.history() + "\n");
    int number = 1;
    for (ServerProcess server : ensemble.servers()) {
      if (Files.exists(server.log())) { // not if it never joined
        Files.copy(
            server.log(),
            kept.resolve("server" + number++ + ".log"),
            StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }
}
