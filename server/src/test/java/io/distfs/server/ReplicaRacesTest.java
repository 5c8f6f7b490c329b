package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.RewrittenLog;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.server.repair.CopyClient;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.message.StoreReport;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.wire.AdminCodec;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.ServerRequestCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Directed faults on two real servers, at the moments at which repair could lose data. Each is
 * played with the product, which must keep the data, and with the injected bug that it is aimed at,
 * which must lose it.
 */
class ReplicaRacesTest {
  private static final Duration SOON = Duration.ofSeconds(90);
  private static final int PAGE = 4096;
  private static final ServerId ONE = new ServerId(1);
  private static final ServerId TWO = new ServerId(2);

  @AutoClose private InProcessCluster cluster;
  private TestClient client;
  private final List<MetadataState> states = new CopyOnWriteArrayList<>();
  private final byte[] bytes = new byte[20 * PAGE];

  /** The first server to confirm an order. The leader hears of none before {@code released}. */
  private final CompletableFuture<ServerId> confirmed = new CompletableFuture<>();

  private final CompletableFuture<Boolean> released = new CompletableFuture<>();

  enum Bug {
    VERSION_NOT_COMPARED,
    TRIM_WITHOUT_VERIFICATION,
    DRAINED_WITH_AN_UNCOMMITTED_BLOCK
  }

  @BeforeEach
  void format(@TempDir Path folder) {
    cluster =
        new InProcessCluster(folder).smallDisks().sessionTimeout(SOON).patience(SOON).format(2, 2);
    client = cluster.newClient();
  }

  @ParameterizedTest
  @EnumSource
  void productKeepsTheData(Bug aim) throws IOException {
    start(null);
    assertThat(read(play(aim))).isEqualTo(bytes);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void injectedBugLosesIt(Bug bug) throws IOException {
    start(bug);
    BlockId block = play(bug);
    assertThatThrownBy(() -> read(block))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isIn(Errno.EIO, Errno.ENOENT));
  }

  /** As after a power cut during a copy, which was never confirmed. */
  @Test
  void tornCopyIsReplacedWithoutBlamingTheDisk() throws IOException {
    start(null);
    released.complete(true);
    BlockId block = client.grantBlock();
    assertThat(upload(block, ONE, List.of(TWO))).contains(TWO);
    rot(TWO, 3);

    commit(block, List.of(ONE));

    await(() -> confirmed.isDone() && row(states.getFirst(), block).isIntactOn(TWO));
    assertThat(client.readBlock(cluster.address(TWO), block, 0, bytes.length)).isEqualTo(bytes);
    assertThat(cluster.server(TWO).metrics().scrape().lines())
        .filteredOn(line -> line.startsWith("distfs_disk_errors_total"))
        .isNotEmpty()
        .allMatch(line -> line.endsWith(" 0.0"));
  }

  private BlockId play(Bug aim) throws IOException {
    BlockId block = client.grantBlock();
    switch (aim) {
      case VERSION_NOT_COMPARED -> rotBetweenVerificationAndCommit(block);
      case TRIM_WITHOUT_VERIFICATION -> trimOfSilentlyDamagedReplicas(block);
      case DRAINED_WITH_AN_UNCOMMITTED_BLOCK -> drainBetweenUploadAndCommit(block);
    }
    return block;
  }

  private void rotBetweenVerificationAndCommit(BlockId block) throws IOException {
    commit(block, upload(block, ONE, List.of(TWO)));
    wantOneReplica();
    await(confirmed::isDone);
    rot(confirmed.join(), 0);
    assertThatThrownBy(() -> client.readBlock(cluster.address(confirmed.join()), block, 0, PAGE))
        .hasMessageContaining("EIO");
    await(() -> !row(states.getFirst(), block).bad().isEmpty());
    released.complete(true);
    awaitTrim(block);
  }

  private void trimOfSilentlyDamagedReplicas(BlockId block) throws IOException {
    released.complete(true);
    commit(block, upload(block, ONE, List.of(TWO)));
    rot(ONE, 1);
    rot(TWO, 2);
    wantOneReplica();
    awaitTrim(block);
  }

  /** The administrator removes the server as soon as the drain says so. */
  private void drainBetweenUploadAndCommit(BlockId block) {
    released.complete(true);
    wantOneReplica();
    List<ServerId> holders = upload(block, TWO, List.of());
    boolean waits = awaitDrain("has not committed|is drained").contains("has not committed");
    if (waits) {
      commit(block, holders);
      awaitDrain("is drained");
    }
    askLeader(
        MessageKind.SERVER_ADMIN,
        ServerRequestCodec.REQUEST.encode(new ServerRequest.Remove(TWO, false)));
    await(() -> leaderState().map().server(TWO) == null);
    if (!waits) {
      commit(block, holders);
    }
  }

  /** The parts of one server. */
  private final class Parts implements ServerParts {
    private final @Nullable Bug bug;

    Parts(@Nullable Bug bug) {
      this.bug = bug;
    }

    @Override
    public ReplicatedState state(ReplicatedState usual) {
      MetadataState state = (MetadataState) usual;
      states.add(state);
      return bug == Bug.VERSION_NOT_COMPARED
          ? new RewrittenLog(usual, command -> withCurrentVersions(command, state))
          : usual;
    }

    @Override
    public CopyClient copies(CopyClient usual) {
      return (target, copy) ->
          bug == Bug.TRIM_WITHOUT_VERIFICATION
              ? CompletableFuture.allOf()
              : CompletableFuture.allOf(
                  usual.order(target, copy).thenRun(() -> confirmed.complete(target)), released);
    }

    /** With the bug, the leader goes by the rows alone. */
    @Override
    public ServerReport report(ServerReport usual) {
      StoreReport store = Objects.requireNonNull(usual.store());
      return bug != Bug.DRAINED_WITH_AN_UNCOMMITTED_BLOCK
          ? usual
          : new ServerReport(
                  usual.server(),
                  usual.totalBytes(),
                  usual.usedBytes(),
                  0,
                  usual.appliedIndex(),
                  usual.reclaimedUpTo(),
                  false)
              .withOpening(usual.opening())
              .withStore(new StoreReport(store.epoch(), "", store.inventoried(), 0, 0));
    }
  }

  private static Command withCurrentVersions(Command command, MetadataState state) {
    if (!(command.mutation() instanceof Mutation.Heal(HealingChange.UpdateReplicas(var updates)))) {
      return command;
    }
    var current =
        updates.stream()
            .map(
                each ->
                    new HealingChange.ReplicaUpdate(
                        each.block(),
                        row(state, each.block()).version(),
                        each.verified(),
                        each.dropped()));
    return Command.system(new Mutation.Heal(new HealingChange.UpdateReplicas(current.toList())));
  }

  private void start(@Nullable Bug bug) {
    new Random(1).nextBytes(bytes);
    cluster.parts(_ -> new Parts(bug)).startAll();
    client.open();
    await(
        () ->
            leaderState().reports().stream().filter(member -> !member.report().opening()).count()
                == 2);
  }

  private List<ServerId> upload(BlockId block, ServerId first, List<ServerId> chain) {
    BlockPiece.Reply reply = client.writeBlock(block, bytes, cluster.address(first), chain);
    assertThat(reply.failed()).isEmpty();
    return reply.forced();
  }

  private void commit(BlockId block, List<ServerId> holders) {
    assertThat(client.commit(client.create("file"), block, bytes, holders, 2).errno())
        .isEqualTo(Errno.OK);
  }

  private void wantOneReplica() {
    askLeader(
        MessageKind.ADMIN,
        AdminCodec.REQUEST.encode(new AdminRequest.ChangeMembers(new MemberChange.SetCopies(1))));
  }

  /** Flips a bit in one page of a server's replica. */
  private void rot(ServerId server, int page) throws IOException {
    Path file = cluster.data(server).resolve("blocks/00000000.blk");
    String start = new String(bytes, page * PAGE, PAGE, StandardCharsets.ISO_8859_1);
    int offset = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(start);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.SYNC)) {
      assertThat(
              channel.write(ByteBuffer.wrap(new byte[] {(byte) (bytes[page * PAGE] ^ 1)}), offset))
          .isOne();
    }
  }

  private void awaitTrim(BlockId block) {
    await(
        () ->
            states.stream()
                    .allMatch(
                        state ->
                            state.clusterMap().replicas() == 1
                                && row(state, block).info().servers().size() == 1)
                && leaderState().reports().stream()
                        .mapToLong(member -> member.report().blocks())
                        .sum()
                    == 1);
  }

  private String awaitDrain(String wanted) {
    ByteBuffer request =
        MaintenanceCodec.JOB_REQUEST.encode(new JobRequest(Operation.DRAIN, 1, TWO.value()));
    return Awaitility.await()
        .atMost(SOON)
        .until(
            () ->
                MaintenanceCodec.PROGRESS.decode(askLeader(MessageKind.MAINTAIN, request)).detail(),
            Pattern.compile(wanted).asPredicate());
  }

  /** From its one holder, or from the one server that is left. */
  private byte[] read(BlockId block) {
    List<ServerInfo> servers = leaderState().map().servers();
    ServerId holder =
        servers.size() == 1
            ? servers.getFirst().id()
            : row(states.getFirst(), block).info().servers().getFirst();
    return client.readBlock(cluster.address(holder), block, 0, bytes.length);
  }

  private ByteBuffer askLeader(MessageKind kind, ByteBuffer request) {
    return Awaitility.await()
        .atMost(SOON)
        .ignoreExceptionsMatching(
            e ->
                e instanceof NotLeaderException
                    || (e instanceof FsException known && known.errno() == Errno.EAGAIN))
        .until(
            () ->
                AdminCall.ask(
                    cluster.data(cluster.leader()).resolve("admin"),
                    kind,
                    request.duplicate(),
                    SOON),
            Objects::nonNull);
  }

  private static BlockRow row(MetadataState state, BlockId block) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      return Objects.requireNonNull(new StateFacts(snapshot).row(block));
    }
  }

  private ClusterState leaderState() {
    return client.cluster(cluster.address(cluster.leader()));
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(SOON).until(condition);
  }
}
