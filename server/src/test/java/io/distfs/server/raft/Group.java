package io.distfs.server.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.NotLeaderException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Members on loopback, each with its folder. Confined to the test's thread. */
final class Group implements AutoCloseable {
  /** Elections took up to 3.7 s on a quiet machine; this one may be busy. */
  static final Duration ELECTION_MAX = Duration.ofSeconds(20);

  private static final int SERVERS = 3;

  private final Path folder;
  private final ClusterMap map;
  private final Map<ServerId, Member> members = new HashMap<>();

  Group(Path folder) {
    this(folder, SERVERS);
  }

  Group(Path folder, int servers) {
    map = TestMaps.of(servers);
    this.folder = folder;
    map.servers().forEach(server -> start(server.id()));
  }

  /** Starts a member that does not run, with nothing but its folder. */
  Member start(ServerId id) {
    Member member = Member.start(map, id, folder.resolve("server-" + id));
    members.put(id, member);
    return member;
  }

  /** Starts a member that the group does not know yet, at the address of one that is lost. */
  Member startNewcomer(ServerId id, ServerId lost) {
    HostPort address = Objects.requireNonNull(map.server(lost)).address();
    members.values().forEach(member -> member.state().learn(id, address));
    Path data = folder.resolve("server-" + id);
    Member member = Member.start(RaftSettings.of(id, map, data), new ToyState(), address);
    members.put(id, member);
    return member;
  }

  /** As {@link #start}: one that takes snapshots often and applies nothing before it may. */
  Member startSlow(ServerId id, int snapshotEntries, CountDownLatch goOn) {
    RaftSettings usual = settings(id);
    RaftSettings settings =
        new RaftSettings(
            id,
            map,
            usual.folder(),
            usual.electionTimeout(),
            snapshotEntries,
            usual.snapshotBytes(),
            usual.snapshotPeriod());
    Member member = Member.start(settings, new ToyState(goOn));
    members.put(id, member);
    return member;
  }

  /** As {@link #start}, with another election timeout. */
  void startPatient(ServerId id, Duration electionTimeout) {
    RaftSettings usual = settings(id);
    var settings =
        new RaftSettings(
            id,
            map,
            usual.folder(),
            electionTimeout,
            usual.snapshotEntries(),
            usual.snapshotBytes(),
            usual.snapshotPeriod());
    members.put(id, Member.start(settings, new ToyState()));
  }

  /** Stops a member; its folder stays. */
  void stop(Member member) {
    members.remove(member.id());
    member.close();
  }

  RaftSettings settings(ServerId id) {
    return RaftSettings.of(id, map, folder.resolve("server-" + id));
  }

  ClusterId cluster() {
    return map.cluster();
  }

  Member member(ServerId id) {
    return Objects.requireNonNull(members.get(id));
  }

  Collection<Member> members() {
    return members.values();
  }

  List<Member> others(Member one) {
    return members.values().stream().filter(member -> member != one).toList();
  }

  /** The leader among those, once there is one. */
  Member leader(Collection<Member> among) {
    await()
        .pollInterval(Duration.ofMillis(20))
        .atMost(ELECTION_MAX)
        .until(() -> leaderNow(among) != null);
    Member leader = leaderNow(among);
    return leader == null ? leader(among) : leader;
  }

  Member leader() {
    return leader(members());
  }

  private static @Nullable Member leaderNow(Collection<Member> among) {
    return among.stream().filter(member -> member.engine().isLeader()).findAny().orElse(null);
  }

  /** Adds a word, as often as it takes; only for words whose repetition does not matter. */
  void add(Collection<Member> among, String word) throws Exception {
    long giveUpAt = System.nanoTime() + ELECTION_MAX.toNanos();
    while (true) {
      try {
        var _ = leader(among).propose(word).get(10, SECONDS);
        return;
      } catch (ExecutionException e) {
        boolean again =
            e.getCause() instanceof NotLeaderException
                || (e.getCause() instanceof FsException fs && fs.errno() == Errno.EAGAIN);
        if (!again || System.nanoTime() > giveUpAt) {
          throw e;
        }
      }
    }
  }

  /** Adds words and takes snapshots until who is away needs one: the second purges the first's. */
  void purgeLogs() throws Exception {
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < 20; i++) {
        add(members(), "r" + round + "w" + i);
      }
      for (Member member : members()) {
        awaitSame(leader(), members());
        member.engine().snapshot().get(20, TimeUnit.SECONDS);
      }
    }
  }

  /** Waits until all have the same words as one. */
  void awaitSame(Member one, Collection<Member> all) {
    await()
        .pollInterval(Duration.ofMillis(20))
        .atMost(ELECTION_MAX)
        .until(
            () ->
                all.stream()
                    .allMatch(member -> member.state().words().equals(one.state().words())));
  }

  /** Whether a read would be let through on a member, within a bound. */
  static boolean readPasses(Member member) throws InterruptedException {
    try {
      var _ = member.engine().readBarrier().get(2 * ReadBarrier.MILLIS_MAX, TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException e) {
      return false;
    } catch (TimeoutException e) {
      throw new AssertionError("a read barrier has no end", e);
    }
  }

  @Override
  public void close() {
    members.values().forEach(Member::close);
  }
}
