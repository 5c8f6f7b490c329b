package io.distfs.server.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.ReplicaInvariant;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.ServerState;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.WalkRecord;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StoreReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RepairLoop} over fake servers and a fake clock. Rows change only through {@link
 * ReplicaInvariant}; reports and deletions lag by up to a second. Unchanged rows are computed, so a
 * table of any size takes no memory.
 */
final class SimulatedCluster implements RepairSnapshot {
  static final int BLOCK_BYTES = 128 << 10;
  private static final HostPort ADDRESS = new HostPort("127.0.0.1", 7400);

  RepairLoop loop = newLoop();

  /** Orders for which this holds fail. */
  BiPredicate<ServerId, BlockId> failing = (_, _) -> false;

  /** Sees each row before and after a change. */
  BiConsumer<BlockRow, BlockRow> onChange = (_, _) -> {};

  boolean ordersHang;

  long rebalanceBytesPerSecond;
  long rowsRead;
  long lookups;
  long ordersSent;
  int trackedMax;

  private final Map<ServerId, Server> servers = new TreeMap<>();
  private final Map<BlockId, BlockRow> changed = new HashMap<>();
  private final Set<List<Object>> confirmed = new HashSet<>();
  private final Deque<Runnable> responses = new ArrayDeque<>();
  private ServerStates states = ServerStates.NORMAL;
  private LongFunction<List<ServerId>> holders = _ -> List.of();
  private long blocks;
  private int replicas = 3;
  private long epoch = 1;
  private long index = 1;
  private long nanos;
  private boolean woken;
  private WalkRecord storedWalk = WalkRecord.NONE;

  /** One fake server; sizes are in blocks. */
  static final class Server {
    String domain = "";
    int weight = 100;
    long capacity;
    long stored;
    boolean running = true;
    boolean inventoried = true;
    int uploads;
    int repairCopies = 1;
    long uncommittedBlock;
    private long deletionsQueued;
    private long deletionsDone;
    private @Nullable ServerReport report;
  }

  /** Servers 1 to n with these capacities, in blocks. */
  SimulatedCluster(long... capacities) {
    for (long capacity : capacities) {
      Server server = new Server();
      server.capacity = capacity;
      servers.put(new ServerId(servers.size() + 1), server);
    }
  }

  private RepairLoop newLoop() {
    return new RepairLoop(
        new RepairPorts(
            () -> this,
            this::reports,
            this::order,
            this::apply,
            this::wake,
            this::now,
            () -> this.rebalanceBytesPerSecond));
  }

  void changeLeader() {
    loop = newLoop();
  }

  static List<ServerId> ids(int... numbers) {
    return Arrays.stream(numbers).mapToObj(ServerId::new).toList();
  }

  SimulatedCluster fill(long count, int... on) {
    List<ServerId> all = ids(on);
    return fill(count, _ -> all);
  }

  /** Blocks 1 to {@code count}. */
  SimulatedCluster fill(long count, LongFunction<List<ServerId>> placement) {
    blocks = count;
    holders = placement;
    for (long block = 1; block <= count; block++) {
      for (ServerId id : placement.apply(block)) {
        if (servers.containsKey(id)) {
          server(id.value()).stored++;
        }
      }
    }
    return this;
  }

  Server server(int number) {
    return Objects.requireNonNull(servers.get(new ServerId(number)));
  }

  SimulatedCluster inDomains(String... domains) {
    for (int i = 0; i < domains.length; i++) {
      server(i + 1).domain = domains[i];
    }
    return this;
  }

  void setReplicas(int count) {
    replicas = count;
    epoch++;
  }

  void setState(int server, ServerState state) {
    states = states.with(new ServerId(server), state);
    epoch++;
  }

  void markBad(long block, int server) {
    changed.put(new BlockId(block), rowOf(block).withBad(new ServerId(server)));
    loop.noteChanged(new BlockId(block));
  }

  /** Commits a new block that has too few replicas. */
  void writeDegraded(int... on) {
    BlockId block = new BlockId(++blocks);
    changed.put(block, newRow(block, ids(on)));
    index++;
    loop.noteChanged(block);
  }

  /** One step, and none of those that it asks for. */
  void stepAfter(Duration time) {
    nanos += time.toNanos();
    servers.forEach(this::report);
    loop.step();
  }

  @Override
  public WalkRecord storedWalk() {
    return storedWalk;
  }

  /** Each second: deletions, reports, one tick, and every step that responses cause. */
  void run(int seconds) {
    for (int second = 0; second < seconds; second++) {
      nanos += TimeUnit.SECONDS.toNanos(1);
      servers.forEach(this::report);
      do {
        woken = false;
        loop.step();
        trackedMax = Math.max(trackedMax, loop.trackedBlocks());
        while (!ordersHang && !responses.isEmpty()) {
          responses.remove().run();
        }
      } while (woken);
    }
  }

  private void report(ServerId id, Server server) {
    if (!server.running) {
      server.report = null;
      return;
    }
    server.stored -= server.deletionsQueued - server.deletionsDone;
    server.deletionsDone = server.deletionsQueued;
    server.report =
        new ServerReport(
                id,
                server.capacity * BLOCK_BYTES,
                server.stored * BLOCK_BYTES,
                server.stored,
                index,
                server.deletionsDone,
                false)
            .withStore(
                new StoreReport(
                    epoch,
                    server.domain,
                    server.inventoried,
                    server.uploads,
                    server.uncommittedBlock,
                    false,
                    server.repairCopies));
  }

  private List<ClusterState.Member> reports() {
    return servers.values().stream()
        .flatMap(server -> Stream.ofNullable(server.report))
        .map(report -> new ClusterState.Member(report, 0))
        .toList();
  }

  private CompletableFuture<Void> order(ServerId target, BlockCopy copy) {
    ordersSent++;
    BlockRow row = rowOf(copy.block().block().value());
    if (!row.info().servers().contains(target)) {
      assertThat(copy.deletedBefore()).isEqualTo(newestReclaim(target));
    }
    return CompletableFuture.runAsync(
        () -> {
          if (failing.test(target, row.block())) {
            throw new FsException(Errno.EIO, "injected");
          }
          confirmed.add(List.of(row.block(), row.version(), target));
        },
        responses::add);
  }

  private CompletableFuture<?> apply(Mutation command) {
    index++;
    switch (command) {
      case Mutation.Heal(HealingChange.UpdateReplicas(var updates)) ->
          updates.forEach(this::update);

      case Mutation.SaveWalk(var _, var isComplete, var bytes) ->
          storedWalk = isComplete ? WalkRecord.NONE : new WalkRecord(bytes, 0, ByteString.EMPTY);
      default -> throw new AssertionError(command);
    }
    return CompletableFuture.completedFuture(null);
  }

  private void update(HealingChange.ReplicaUpdate update) {
    assertThat(update.verified())
        .as("confirmed by an order")
        .allMatch(id -> confirmed.remove(List.of(update.block(), update.version(), id)));
    ReplicaInvariant.Accepted accepted =
        Objects.requireNonNull(
            ReplicaInvariant.apply(rowOf(update.block().value()), update, map(), states),
            "the planner broke the invariant");
    put(accepted.row());
    accepted.deletions().forEach(id -> server(id.value()).deletionsQueued++);
  }

  private void put(BlockRow row) {
    onChange.accept(rowOf(row.block().value()), row);
    List<ServerId> before = rowOf(row.block().value()).info().servers();
    row.info().servers().stream()
        .filter(id -> !before.contains(id))
        .forEach(id -> server(id.value()).stored++);
    changed.put(row.block(), row);
  }

  private BlockRow newRow(BlockId block, List<ServerId> on) {
    return new BlockRow(new BlockInfo(block, BLOCK_BYTES, 0, on, on.size()), 0, List.of());
  }

  BlockRow rowOf(long number) {
    BlockRow row = changed.get(new BlockId(number));
    return row == null ? newRow(new BlockId(number), holders.apply(number)) : row;
  }

  /** The number of blocks on each server. */
  List<Long> stored() {
    return servers.values().stream().map(server -> server.stored).toList();
  }

  RepairProgress progress() {
    return Objects.requireNonNull(loop.progress(epoch));
  }

  Node node(int server) {
    return Objects.requireNonNull(progress().cluster().node(new ServerId(server)));
  }

  JobVerdicts verdicts() {
    return new JobVerdicts(progress(), Objects.requireNonNull(progress().census()));
  }

  @Nullable RepairStatus status() {
    return loop.status(epoch);
  }

  private void wake() {
    woken = true;
  }

  private long now() {
    return nanos;
  }

  @Override
  public long appliedIndex() {
    return index;
  }

  @Override
  public ClusterMap map() {
    List<ServerInfo> infos = new ArrayList<>();
    servers.forEach(
        (id, server) ->
            infos.add(
                new ServerInfo(
                    id, new UUID(0, id.value()), ADDRESS, server.weight, server.domain)));
    return new ClusterMap(new ClusterId(new UUID(1, 1)), epoch, Timestamp.EPOCH, replicas, infos);
  }

  @Override
  public ServerStates states() {
    return states;
  }

  @Override
  public @Nullable BlockRow row(BlockId block) {
    rowsRead++;
    lookups++;
    return block.value() > blocks ? null : rowOf(block.value());
  }

  @Override
  public List<BlockRow> rowsAfter(BlockId after, int countMax) {
    List<BlockRow> page =
        LongStream.rangeClosed(after.value() + 1, Math.min(blocks, after.value() + countMax))
            .mapToObj(this::rowOf)
            .toList();
    rowsRead += page.size();
    return page;
  }

  @Override
  public long newestReclaim(ServerId server) {
    return servers.containsKey(server) ? server(server.value()).deletionsQueued : 0;
  }

  @Override
  public void close() {}
}
