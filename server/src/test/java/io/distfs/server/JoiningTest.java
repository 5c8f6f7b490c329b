package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.raft.RaftGroup;
import io.distfs.server.raft.Voters;
import io.distfs.server.setup.Entry;
import io.distfs.server.setup.Joining;
import io.distfs.server.setup.ServerBeside;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.WaitingServer;
import io.distfs.shared.transport.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Folders become servers of a cluster that runs, all of one machine. */
class JoiningTest {
  private static final Duration SOON = Duration.ofSeconds(40);

  @TempDir private Path folder;
  private final HostPort first = FreePort.next();
  private final List<ServerAssembly> running = new ArrayList<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final List<Path> former = new ArrayList<>();
  private final TestClient client = new TestClient(List.of(first));
  private final List<RaftEngine> engines = new CopyOnWriteArrayList<>();
  private final ServerParts watching =
      new ServerParts() {
        @Override
        public RaftEngine engine(RaftEngine usual) {
          engines.add(usual);
          return usual;
        }
      };

  @BeforeEach
  void begin() {
    Formatter.format(
        data(1), Formatter.newCluster(List.of(first), 1, Instant.now()), new ServerId(1));
    NodeKey.loadOrMake(data(1).resolve("key.p12"));
    start(1, first);
  }

  @AfterEach
  void end() {
    client.close();
    running.reversed().forEach(ServerAssembly::close);
  }

  private Path data(int number) {
    return folder.resolve("data" + number);
  }

  private ServerAssembly start(int number, HostPort address) {
    ServerAssembly started =
        ServerAssembly.start(ServerSettings.of(data(number), address), watching, failure::complete);
    running.add(started);
    return started;
  }

  private Administrator administrator() {
    return new Administrator(List.of(data(1), data(2), data(3)));
  }

  private Token token(Token.Role role) {
    return administrator().token(role, 3600, IssuedToken.ANY_NUMBER);
  }

  private Joining joining(int number, HostPort address, @Nullable ServerId replaces) {
    return new Joining(data(number), address, address, address, replaces, false);
  }

  private void await(Predicate<ClusterState> expected) {
    Awaitility.await().atMost(SOON).until(() -> expected.test(client.cluster(first)));
  }

  private static boolean waitsFor(ClusterState state, WaitingServer.Reason reason) {
    return state.local().waiting().stream().anyMatch(each -> each.reason() == reason);
  }

  @Test
  void secondServerWaitsForAThirdAndALostOneIsReplaced() {
    Token token = token(Token.Role.SERVER);
    HostPort second = FreePort.next();
    assertThat(joining(2, second, null).by(Entry.by(token), former::add))
        .isEqualTo(new ServerId(2));
    await(state -> waitsFor(state, WaitingServer.Reason.START));
    start(2, second);
    await(state -> waitsFor(state, WaitingServer.Reason.THIRD_SERVER));

    HostPort third = FreePort.next();
    assertThat(joining(3, third, null).by(Entry.by(token), former::add)).isEqualTo(new ServerId(3));
    ServerAssembly lost = start(3, third);
    await(state -> state.map().servers().size() == 3 && state.map().replicas() == 3);

    Joining another = joining(4, FreePort.next(), new ServerId(3));
    assertThatThrownBy(() -> another.by(Entry.by(token), former::add))
        .hasMessageContaining("server 3 is still running: stop it before it is replaced");
    lost.close();
    assertThat(another.by(Entry.by(token), former::add)).isEqualTo(new ServerId(4));
    assertThatThrownBy(
            () -> joining(5, FreePort.next(), new ServerId(9)).by(Entry.by(token), former::add))
        .hasMessageContaining("there is no server 9");
  }

  @Test
  void firstServerOfTheTokenIsReplacedAtItsOwnAddress() {
    Entry entry = Entry.by(token(Token.Role.SERVER));
    for (int number = 2; number <= 3; number++) {
      HostPort address = FreePort.next();
      joining(number, address, null).by(entry, former::add);
      start(number, address);
    }
    await(state -> state.map().servers().size() == 3);
    Token token = token(Token.Role.SERVER);
    assertThat(token.servers().getFirst().address()).isEqualTo(first);
    running.removeFirst().close();

    Joining newDisk = joining(4, first, new ServerId(1));
    Awaitility.await()
        .atMost(SOON)
        .ignoreException(FsException.class) // until the next leader is ready
        .until(() -> newDisk.by(Entry.by(token), former::add), new ServerId(4)::equals);
  }

  @Test
  @Tag("full")
  void serverWhoseVoteWentToANewcomerThatWasRemovedVotesAgain() {
    Entry entry = Entry.by(token(Token.Role.SERVER));
    HostPort second = FreePort.next();
    HostPort third = FreePort.next();
    joining(2, second, null).by(entry, former::add);
    ServerAssembly other = start(2, second);
    joining(3, third, null).by(entry, former::add);
    ServerAssembly away = start(3, third);
    await(state -> state.map().servers().size() == 3);
    away.close();
    // What the removal leaves. A real newcomer is in the map moments after it has its vote.
    leader().reconfigure(new RaftGroup(Set.of(new ServerId(1), new ServerId(2)), Set.of())).join();

    start(3, third);
    Awaitility.await().atMost(SOON).until(() -> leader().voters().size() == 3);
    Awaitility.await("the end of that change: until then the next is refused")
        .atMost(SOON)
        .ignoreExceptions()
        .untilAsserted(() -> leader().reconfigure(leader().group()).join());
    other.close();
    assertThat(administrator().ask(new AdminRequest.ChangeMembers(new MemberChange.SetCopies(2))))
        .isEqualTo(new AdminAnswer.Done());
  }

  private Voters leader() {
    return (Voters)
        Awaitility.await()
            .atMost(SOON)
            .until(
                () -> engines.stream().filter(RaftEngine::isLeader).findAny(), Optional::isPresent)
            .orElseThrow();
  }

  @Test
  void serverWithTheOnlyCopiesIsReplacedOnlyByWhoGivesThemUp() {
    Token token = token(Token.Role.SERVER);
    List<HostPort> addresses = List.of(first, FreePort.next(), FreePort.next());
    joining(2, addresses.get(1), null).by(Entry.by(token), former::add);
    start(2, addresses.get(1));
    joining(3, addresses.get(2), null).by(Entry.by(token), former::add);
    ServerAssembly lost = start(3, addresses.get(2));
    await(state -> state.map().servers().size() == 3);
    administrator().ask(new AdminRequest.ChangeMembers(new MemberChange.SetCopies(1)));
    try (TestClient writer = new TestClient(addresses)) {
      writer.open();
      InodeId file = writer.create("file");
      BlockId block = writer.grantBlock();
      byte[] bytes = new byte[100_000];
      var _ = writer.writeBlock(block, bytes, addresses.get(2), List.of());
      var _ = writer.commit(file, block, bytes, List.of(new ServerId(3)), 1);
    }
    lost.close();
    HostPort fourth = FreePort.next();
    Entry entry = Entry.by(token);
    assertThatThrownBy(() -> joining(4, fourth, new ServerId(3)).by(entry, former::add))
        .hasMessageContaining("only server 3 has a copy of 1 block: start it again")
        .hasMessageContaining("--lost");
    Joining givesUp = new Joining(data(4), fourth, fourth, fourth, new ServerId(3), true);
    assertThat(givesUp.by(entry, former::add)).isEqualTo(new ServerId(4));
    start(4, fourth);
    ClusterState seated =
        Awaitility.await()
            .atMost(SOON)
            .pollInterval(Duration.ofMillis(2))
            .until(
                () -> client.cluster(first), state -> state.map().server(new ServerId(3)) == null);
    RepairStatus copies = seated.local().repair();
    assertThat(copies == null || !copies.isWhole()).as("what is told by the old map").isTrue();
    assertThat(client.verify(first).problems())
        .containsExactly("/file has lost data: no server of the cluster has a copy of all of it");
  }

  @Test
  void endedInTheMiddleItGetsTheSameNumberAgain() throws Exception {
    Token token = token(Token.Role.SERVER);
    HostPort second = FreePort.next();
    assertThat(joining(2, second, null).by(Entry.by(token), former::add))
        .isEqualTo(new ServerId(2));
    Files.delete(data(2).resolve("server.json")); // written last
    assertThat(joining(2, second, null).by(Entry.by(token), former::add))
        .isEqualTo(new ServerId(2));
    start(2, second);
    administrator().ask(new AdminRequest.ChangeMembers(new MemberChange.Pair()));
    await(state -> state.map().servers().size() == 2 && state.map().replicas() == 2);
    assertThatThrownBy(
            () ->
                administrator().ask(new AdminRequest.ChangeMembers(new MemberChange.SetCopies(3))))
        .hasMessageContaining("want 1 to 2 copies");
  }

  @Test
  void folderThatIsOverBecomesAServerAnewAndKeepsWhatItWas() throws Exception {
    Token token = token(Token.Role.SERVER);
    HostPort second = FreePort.next();
    joining(2, second, null).by(Entry.by(token), former::add);
    assertThat(joining(2, second, null).isMember()).isTrue();
    Files.createDirectories(data(2).resolve("blocks"));
    Files.writeString(data(2).resolve("blocks/1.blk"), "a block");
    Files.writeString(data(2).resolve("ended"), "replaced");
    assertThat(joining(2, second, null).isMember()).isFalse();
    assertThat(joining(2, second, null).by(Entry.by(token), former::add))
        .isEqualTo(new ServerId(3));
    assertThat(former).containsExactly(data(2).resolve("former-1"));
    assertThat(former.getFirst().resolve("blocks/1.blk")).hasContent("a block");
    assertThat(former.getFirst().resolve("server.json")).content().contains("\"server\" : 2");
    assertThat(data(2).resolve("blocks")).doesNotExist();
  }

  @Test
  void rootOfTheMachineNeedsNoToken() {
    Token _ = token(Token.Role.SERVER); // it leads, and its key is known
    HostPort second = FreePort.next();
    assertThat(joining(2, second, null).by(new ServerBeside(first), former::add))
        .isEqualTo(new ServerId(2));
  }

  @Test
  void serverWhoseKeyWasRemovedGetsAnotherAndKeepsItsNumber() {
    Token token = token(Token.Role.SERVER);
    HostPort second = FreePort.next();
    joining(2, second, null).by(Entry.by(token), former::add);
    KeyId before = NodeKey.load(data(2).resolve("key.p12")).id();
    AdminAnswer.Keys keys = (AdminAnswer.Keys) administrator().ask(new AdminRequest.ListKeys(0));
    administrator().ask(new AdminRequest.RemoveKey(keys.keys().getLast().number()));
    assertThat(joining(2, second, null).by(Entry.by(token), former::add))
        .isEqualTo(new ServerId(2));
    assertThat(NodeKey.load(data(2).resolve("key.p12")).id()).isNotEqualTo(before);
    assertThat(former).isEmpty();
  }

  @Test
  void anotherFilesystemWithFilesIsLeftAlone() {
    Entry entry = Entry.by(token(Token.Role.SERVER));
    HostPort second = FreePort.next();
    ServerAssembly alone = startAlone(second);
    try (TestClient writer = new TestClient(List.of(second))) {
      writer.open();
      writer.create("file");
    }
    Joining joining = joining(2, second, null);
    assertThatThrownBy(() -> joining.isNeeded(entry))
        .hasMessageContainingAll("is server 1 of another cluster than the token's", "holds files");
    alone.close();
    assertThatThrownBy(() -> joining.by(entry, former::add))
        .hasMessageContainingAll("holds files", "move the directory away");
    assertThat(DataFolder.isEnded(data(2))).isFalse();
    assertThat(former).isEmpty();
  }

  @Test
  void emptyFilesystemOfAFirstStartIsSetAside() {
    Entry entry = Entry.by(token(Token.Role.SERVER));
    HostPort second = FreePort.next();
    ServerAssembly alone = startAlone(second);
    Joining joining = joining(2, second, null);
    assertThat(joining.isMember()).isFalse();
    assertThat(joining.isNeeded(entry)).isTrue();
    alone.close();
    assertThat(joining.by(entry, former::add)).isEqualTo(new ServerId(2));
    assertThat(former).containsExactly(data(2).resolve("former-1"));
    assertThat(joining(1, first, null).isNeeded(entry)).as("the token's own server").isFalse();
  }

  private ServerAssembly startAlone(HostPort address) {
    Formatter.format(
        data(2), Formatter.newCluster(List.of(address), 1, Instant.now()), new ServerId(1));
    ServerAssembly alone = start(2, address);
    Awaitility.await().atMost(SOON).until(alone::isReady);
    return alone;
  }

  @Test
  void whoCannotJoinIsToldTheRemedy() {
    HostPort second = FreePort.next();
    assertThatThrownBy(
            () -> joining(2, second, null).by(Entry.by(token(Token.Role.MOUNT)), former::add))
        .hasMessageContaining("'distfs token server' creates one for servers");
    HostPort closed = FreePort.next();
    Joining elsewhere = new Joining(data(2), second, second, closed, null, false);
    assertThatThrownBy(() -> elsewhere.by(Entry.by(token(Token.Role.SERVER)), former::add))
        .hasMessageContaining(
            "server 1 cannot reach %s: open TCP port %d there".formatted(closed, closed.port()));
    assertThatThrownBy(
            () -> joining(2, first, null).by(Entry.by(token(Token.Role.SERVER)), former::add))
        .hasMessageContaining("cannot listen on " + first);
  }
}
