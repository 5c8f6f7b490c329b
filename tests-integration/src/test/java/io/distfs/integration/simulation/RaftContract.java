package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.PlatformContract.assertFails;
import static io.distfs.integration.simulation.PlatformContract.await;
import static io.distfs.integration.simulation.PlatformContract.failureOf;
import static io.distfs.integration.simulation.PlatformContract.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.assembly.Platform;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Listener;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.transport.TransportServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What the services rely on in a Raft engine, with three members. */
final class RaftContract {
  private final ClusterMap born;
  private final Path directory;
  private final List<Member> members;
  private final List<Integer> committed = new ArrayList<>();

  /** Its state is the list of its entries, which a restart loses. */
  private final class Member implements ReplicatedState {
    private final Platform platform;
    private final ServerInfo self;
    private final List<Integer> applied = new CopyOnWriteArrayList<>();
    private volatile long index;
    private volatile boolean leads;
    private @Nullable RaftMember raft;
    private Runnable stop = () -> {};

    Member(Platform platform, ServerInfo self) {
      this.platform = platform;
      this.self = self;
    }

    void start() {
      applied.clear();
      index = 0;
      Path log = directory.resolve("raft" + self.id());
      Identity identity = Identity.server(born.cluster(), self.id());
      PeerRpc rpc = platform.connectFrom(identity, ServerTrust.own(), null, null);
      platform.prepareLog(log, this);
      RaftMember started =
          platform.startMember(
              RaftSettings.of(self.id(), born, log), this, rpc, Throwable::printStackTrace);
      Listener listener =
          platform.listen(
              TransportServer.Settings.of(self.address()),
              Reception.of(identity, Map.of(MessageKind.RAFT, started.requests())));
      raft = started;
      stop =
          () -> {
            listener.close();
            started.close();
            rpc.close();
            raft = null;
          };
    }

    RaftMember raft() {
      return Objects.requireNonNull(raft);
    }

    @Override
    public Object apply(long at, ByteBuffer entry) {
      assertThat(at).isGreaterThan(index);
      index = at;
      applied.add(entry.getInt());
      return applied.size();
    }

    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    public void saveSnapshot(Path folder) throws IOException {
      throw new IOException("this state has no snapshots");
    }

    @Override
    public void loadSnapshot(Path folder) throws IOException {
      throw new IOException("this state has no snapshots");
    }

    @Override
    public void leadershipBegan(long term) {
      leads = true;
    }

    @Override
    public void leadershipEnded() {
      leads = false;
    }
  }

  RaftContract(List<Platform> platforms, ClusterMap born, Path directory) {
    this.born = born;
    this.directory = directory;
    this.members =
        IntStream.range(0, platforms.size())
            .mapToObj(i -> new Member(platforms.get(i), born.servers().get(i)))
            .toList();
  }

  void check() {
    members.forEach(Member::start);
    commit(50);
    onlyTheLeaderServes();
    leadershipIsHandedOver();
    aRestartedLeaderCatchesUp();
    aMinorityCommitsNothing();
    members.forEach(member -> member.stop.run());
  }

  private List<Member> running() {
    return members.stream().filter(member -> member.raft != null).toList();
  }

  private Member leader() {
    await(() -> running().stream().anyMatch(member -> member.raft().isLeader()), "a leader");
    return running().stream().filter(member -> member.raft().isLeader()).findAny().orElseThrow();
  }

  private List<Member> followers() {
    Member leader = leader();
    return running().stream().filter(member -> !member.equals(leader)).toList();
  }

  /** Each proposal returns its own result, and all members apply them in order. */
  private void commit(int count) {
    Member leader = leader();
    assertThat(leader.leads).as("the state has heard that it leads").isTrue();
    List<Integer> values =
        IntStream.rangeClosed(committed.size() + 1, committed.size() + count).boxed().toList();
    List<CompletableFuture<Object>> proposals =
        values.stream().map(value -> leader.raft().propose(number(value))).toList();

    assertThat(proposals.stream().map(CompletableFuture::join).toList()).isEqualTo(values);
    committed.addAll(values);
    await(
        () -> running().stream().allMatch(member -> member.applied.equals(committed)),
        "equal states");
  }

  private void onlyTheLeaderServes() {
    Member leader = leader();
    RaftMember follower = followers().getFirst().raft();

    Void _ = leader.raft().readBarrier().join();
    Void _ = follower.catchUp().join();
    assertThat(follower.leader()).isEqualTo(leader.self.id());
    assertThat(failureOf(follower.propose(number(0)))).isInstanceOf(NotLeaderException.class);
    assertThat(failureOf(follower.readBarrier())).isInstanceOf(NotLeaderException.class);
    assertFails(
        leader.raft().propose(ByteBuffer.allocate(RaftEngine.ENTRY_BYTES_MAX + 1)), Errno.E2BIG);
  }

  private void leadershipIsHandedOver() {
    Member old = leader();
    Member heir = followers().getFirst();
    long term = old.raft().term();
    old.raft().transferLeadership(heir.self.id());

    await(() -> heir.raft().isLeader() && !old.leads, "the heir");
    assertThat(heir.raft().term()).isGreaterThan(term);
    commit(5);
  }

  private void aRestartedLeaderCatchesUp() {
    Member old = leader();
    old.stop.run();
    commit(5);
    old.start();
    commit(5);
  }

  private void aMinorityCommitsNothing() {
    Member leader = leader();
    followers().forEach(follower -> follower.stop.run());
    CompletableFuture<Object> proposal = leader.raft().propose(number(0));
    CompletableFuture<Void> barrier = leader.raft().readBarrier();

    for (CompletableFuture<?> call : List.of(proposal, barrier)) {
      assertThat(failureOf(call))
          .matches(
              e ->
                  e instanceof NotLeaderException
                      || (e instanceof FsException known && known.errno() == Errno.EAGAIN),
              "EAGAIN or a redirect");
    }
    await(() -> !leader.leads && !leader.raft().isLeader(), "the leader to step down");
    assertThat(leader.applied).isEqualTo(committed);
  }
}
