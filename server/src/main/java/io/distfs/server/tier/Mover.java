package io.distfs.server.tier;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.StoreTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.leader.LeaderGrant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.BlockMove;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.StorageChange;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.BlockRpcs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's side of moving blocks to another class. Confined to the lane of {@link Migrator}.
 *
 * <pre>
 *  row, version, IDs --> servers write the new form and read it back --> MoveBlocks: deletes the old form
 *                                   +--- failure, or the row has changed --> MoveBlocks: deletes the new one
 * </pre>
 *
 * Safety rests on the state machine. A form whose command is lost is swept once its IDs are closed.
 */
public final class Mover {
  private static final Logger LOG = LoggerFactory.getLogger(Mover.class);

  /** An order may queue behind the rest of its batch. */
  private static final Duration ORDER_LIMIT = Duration.ofMinutes(2);

  private static final int IDS_PER_BATCH_MAX =
      1
          + StorageChange.MoveBlocks.MOVES_MAX
              * (StorageClass.Coded.DATA_MAX + StorageClass.Coded.PARITY_MAX);

  private final LeaderContext cluster;
  private final Orders orders;
  private final UploadGate uploads;
  private final Set<StorageClass.InStore> unrecorded = new LinkedHashSet<>();
  private final LongAdder bytesMoved = new LongAdder();
  private final LeaderGrant grant;

  /** The term of the last check for abandoned IDs; -1 if the grant was used since. */
  private long checkedTerm = -1;

  /** A block and where it belongs. */
  record Request(BlockId block, StorageClass target, long bytes) {}

  /** Moves on one route depend on the same servers and stores. */
  record Route(StorageClass from, StorageClass to) {}

  /**
   * Without bytes and failure if the block changed meanwhile.
   *
   * @param stalls whether servers have tried it and failed through no fault of this block
   */
  record Ended(Route route, long bytesMoved, @Nullable FsException failure, boolean stalls) {}

  private record Flight(
      Route route,
      long version,
      BlockInfo planned,
      Map<ServerId, CompletableFuture<BlockInfo>> responses) {}

  /** A mover that works while this server leads. */
  public Mover(LeaderContext cluster, Orders orders, UploadGate uploads) {
    this.uploads = uploads;
    this.cluster = cluster;
    this.orders = orders;
    this.grant = LeaderGrant.ofMoves(cluster);
  }

  /** By this server since it started. Thread-safe. */
  public long bytesMoved() {
    return bytesMoved.sum();
  }

  void closeAbandonedIds() {
    long term = cluster.raft().term();
    if (checkedTerm != term) {
      grant.closeAbandonedIds();
      checkedTerm = term;
    }
  }

  /** Moves at most {@link StorageChange.MoveBlocks#MOVES_MAX} blocks at once, with one commit. */
  List<Ended> move(List<Request> requests, Predicate<Route> isOpen) {
    List<Ended> ended = new ArrayList<>();
    List<Request> admitted = admit(requests, isOpen, ended::add);
    checkedTerm = -1;
    if (!grant.has(IDS_PER_BATCH_MAX)
        || !cluster.read(state -> new StoreTable(state).isOpen(grant.nextId()))) {
      grant.renew();
    }
    ended.addAll(grant.abandonOnFailure(() -> moveAdmitted(admitted, isOpen)));
    return ended;
  }

  private List<Ended> moveAdmitted(List<Request> admitted, Predicate<Route> isOpen) {
    List<Ended> ended = new ArrayList<>();
    long firstId = grant.draw(1); // so that a batch without shards is applied once, too
    List<Flight> flights = cluster.facts(facts -> beginAll(admitted, isOpen, facts, ended::add));
    if (!flights.isEmpty()) {
      ended.addAll(finish(firstId, flights));
    }
    return ended;
  }

  /** Returns when the stores record the moves so far. Their monitor would take a few seconds. */
  void recordUploads() {
    List<StorageClass.InStore> stores = List.copyOf(unrecorded);
    unrecorded.clear();
    for (StorageClass.InStore store : stores) {
      try {
        uploads.record(store);
      } catch (FsException e) { // the data has moved, and the monitor keeps trying
        LOG.warn("store {} does not record the last moves yet: {}", store.name(), e.detail());
      }
    }
  }

  /** Leaves out the moves to stores that refuse, each of which is asked once. */
  private List<Request> admit(
      List<Request> requests, Predicate<Route> isOpen, Consumer<Ended> refused) {
    Map<StorageClass.InStore, Optional<FsException>> refusals = new HashMap<>();
    List<Request> admitted = new ArrayList<>();
    for (Request request : requests) {
      if (request.target() instanceof StorageClass.InStore store) {
        Optional<Route> route = routeOf(request).filter(isOpen);
        if (route.isEmpty()) {
          continue;
        }
        Optional<FsException> refusal = refusals.computeIfAbsent(store, this::refusal);
        if (refusal.isPresent()) {
          refused.accept(new Ended(route.get(), 0, refusal.get(), true));
          continue;
        }
      }
      admitted.add(request);
    }
    return admitted;
  }

  /** Empty if the block is gone, or has arrived. */
  private Optional<Route> routeOf(Request request) {
    return cluster
        .facts(facts -> Optional.ofNullable(facts.block(request.block())))
        .map(row -> new Route(row.location().storageClass(), request.target()))
        .filter(route -> !route.from().equals(route.to()));
  }

  private Optional<FsException> refusal(StorageClass.InStore store) {
    try {
      uploads.admit(store);
      unrecorded.add(store);
      return Optional.empty();
    } catch (FsException e) {
      return Optional.of(e);
    }
  }

  private List<Flight> beginAll(
      List<Request> requests, Predicate<Route> isOpen, StateFacts facts, Consumer<Ended> refused) {
    MoveTargets targets = new MoveTargets(cluster.capacity(), Scheduler.current().random());
    List<Flight> flights = new ArrayList<>();
    for (Request request : requests) {
      BlockRow row = facts.row(request.block());
      if (row == null) {
        continue;
      }
      Route route = new Route(row.info().location().storageClass(), request.target());
      if (!route.from().equals(route.to()) && isOpen.test(route)) {
        try {
          requireSource(row);
          BlockInfo planned = targets.plan(row.info(), route.to(), grant::draw);
          flights.add(
              new Flight(
                  route,
                  row.version(),
                  planned,
                  planned.location().isMoved()
                      ? orderMove(targets.worker(row), row, planned)
                      : orderCopies(row, planned, facts)));
        } catch (FsException e) {
          refused.accept(new Ended(route, 0, e, false));
        }
      }
    }
    return flights;
  }

  private void requireSource(BlockRow row) {
    if (!row.survivesOn(server -> cluster.areUp(List.of(server)))) {
      throw new FsException(
          Errno.EHOSTDOWN,
          "block " + row.block() + " is damaged, or on servers that are down; see 'distfs health'");
    }
  }

  private Map<ServerId, CompletableFuture<BlockInfo>> orderMove(
      ServerId worker, BlockRow row, BlockInfo planned) {
    return Map.of(
        worker,
        orders.call(
            worker,
            BlockRpcs.BLOCK_MOVE,
            new BlockMove(row.info(), planned.location()),
            ORDER_LIMIT));
  }

  /** The deletions are read with the row: one that is queued later raises its version. */
  private Map<ServerId, CompletableFuture<BlockInfo>> orderCopies(
      BlockRow row, BlockInfo planned, StateFacts facts) {
    BlockInfo source = row.info().at(row.info().location(), planned.servers());
    Map<ServerId, CompletableFuture<BlockInfo>> responses = new LinkedHashMap<>();
    for (ServerId server : planned.servers()) {
      BlockCopy copy = new BlockCopy(source, facts.newestReclaim(server), true);
      responses.put(
          server,
          orders.call(server, BlockRpcs.BLOCK_COPY, copy, ORDER_LIMIT).thenApply(_ -> planned));
    }
    return responses;
  }

  private List<Ended> finish(long firstId, List<Flight> flights) {
    List<StorageChange.Move> moves = new ArrayList<>();
    Map<BlockId, FsException> failures = new HashMap<>();
    for (Flight flight : flights) {
      try {
        moves.add(new StorageChange.Move(await(flight), flight.version(), true));
      } catch (FsException e) {
        moves.add(new StorageChange.Move(flight.planned(), flight.version(), false));
        failures.put(flight.planned().block(), e);
      }
    }
    Result _ =
        grant.commit(
            new Mutation.Storage(new StorageChange.MoveBlocks(firstId, grant.nextId(), moves)));
    return cluster.facts(
        facts ->
            flights.stream()
                .map(
                    flight ->
                        end(
                            flight,
                            facts.row(flight.planned().block()),
                            failures.get(flight.planned().block())))
                .toList());
  }

  private BlockInfo await(Flight flight) {
    BlockInfo written = flight.planned();
    for (Map.Entry<ServerId, CompletableFuture<BlockInfo>> order : flight.responses().entrySet()) {
      try {
        written = cluster.awaitFrom(order.getKey(), order.getValue());
      } catch (FsException e) {
        throw new FsException(e.errno(), "server " + order.getKey() + ": " + e.detail(), e);
      }
    }
    return written;
  }

  private Ended end(Flight flight, @Nullable BlockRow row, @Nullable FsException failure) {
    if (row != null && row.info().location().storageClass().equals(flight.route().to())) {
      bytesMoved.add(row.info().length());
      return new Ended(flight.route(), row.info().length(), null, false);
    }
    FsException cause = row != null && row.version() == flight.version() ? failure : null;
    return new Ended(flight.route(), 0, cause, cause != null && cause.errno() != Errno.EIO);
  }
}
