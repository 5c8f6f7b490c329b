package io.distfs.server.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.NotLeaderException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ThreeMembersTest {
  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // Set before each test.
  private Group group;

  @BeforeEach
  void start() {
    group = new Group(folder);
  }

  @AfterEach
  void close() {
    group.close();
  }

  private static Throwable failure(CompletableFuture<?> future) throws Exception {
    try {
      var _ = future.get(20, SECONDS);
    } catch (ExecutionException e) {
      return Objects.requireNonNull(e.getCause());
    }
    throw new AssertionError("succeeded");
  }

  @Test
  void allApplyTheSameInTheSameOrder() throws Exception {
    Member leader = group.leader();
    List<CompletableFuture<Object>> proposals = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      proposals.add(leader.propose("w" + i));
    }
    for (int i = 0; i < proposals.size(); i++) {
      assertThat(proposals.get(i).get(20, SECONDS)).isEqualTo(i + 1);
    }
    leader.engine().readBarrier().get(20, SECONDS);
    group.awaitSame(leader, group.members());
    assertThat(group.members()).allMatch(member -> member.state().applied() == 500);
    assertThat(group.members()).allMatch(member -> leader.id().equals(member.engine().leader()));
    assertThat(group.members()).extracting(member -> member.state().leading()).containsOnlyOnce(1);
  }

  @Test
  void followerRefusesProposalsAndReadsNamingTheLeader() throws Exception {
    Member leader = group.leader();
    group.add(group.members(), "a");
    for (Member follower : group.others(leader)) {
      await().atMost(Group.ELECTION_MAX).until(() -> follower.engine().leader() != null);
      assertThat(failure(follower.propose("b")))
          .isInstanceOfSatisfying(
              NotLeaderException.class, e -> assertThat(e.leader()).isEqualTo(leader.id()));
      assertThat(failure(follower.engine().readBarrier())).isInstanceOf(NotLeaderException.class);
    }
  }

  @Test
  void followerCatchesUpOnlyWithALeader() throws Exception {
    Member leader = group.leader();
    Member follower = group.others(leader).getFirst();
    await().atMost(Group.ELECTION_MAX).until(() -> follower.engine().leader() != null);
    leader.propose("a").get(20, SECONDS);

    follower.engine().catchUp().get(20, SECONDS);
    assertThat(follower.state().words()).contains("a");

    group.others(follower).forEach(group::stop);
    assertThat(failure(follower.engine().catchUp())).isInstanceOf(FsException.class);
  }

  @Test
  void unreadableListingOfTheSnapshotIsDamageWhereverItIsHit() throws Exception {
    Member leader = group.leader();
    group.add(group.members(), "a");
    group.awaitSame(leader, group.members());
    JRaftEngine engine = group.others(leader).getFirst().engine();
    engine.snapshot().get(20, SECONDS);
    Path listing;
    try (Stream<Path> all = Files.walk(folder)) {
      listing = all.filter(path -> path.endsWith(SnapshotListing.FILE)).findAny().orElseThrow();
    }
    byte[] intact = Files.readAllBytes(listing);
    int found = 0;

    for (int at = 0; at < intact.length; at++) {
      byte[] hit = intact.clone();
      hit[at] ^= (byte) 0xFF;
      Files.write(listing, hit);
      engine.snapshots().verify(() -> false);
      found += engine.snapshots().damaged() == null ? 0 : 1;
    }

    assertThat(found).as("the listing has no checksum").isGreaterThan(intact.length * 9 / 10);
    Files.write(listing, intact);
    engine.snapshots().verify(() -> false);
    assertThat(engine.snapshots().damaged()).isNull();
  }

  @Test
  void groupGoesOnWithoutItsLeaderAndTakesItBack() throws Exception {
    Member old = group.leader();
    ServerId oldId = old.id();
    group.add(group.members(), "before");
    group.stop(old);
    group.add(group.members(), "after");
    Member back = group.start(oldId);
    Member leader = group.leader();
    group.awaitSame(leader, List.of(back));
    assertThat(back.state().words()).contains("before", "after");
  }

  @Test
  void leadershipIsHandedOver() throws Exception {
    Member old = group.leader();
    group.add(group.members(), "a");
    Member heir = group.others(old).getFirst();
    group.awaitSame(old, group.members());
    old.engine().transferLeadership(heir.id());
    await().atMost(Group.ELECTION_MAX).until(heir.engine()::isLeader);
    await().atMost(Group.ELECTION_MAX).until(() -> !old.engine().isLeader());
    assertThat(old.state().leading()).isZero();
    group.add(List.of(heir), "b");
  }

  /** By snapshot, since the log does not begin at the beginning any more. */
  @Test
  void newcomerTakesThePlaceOfALostMember() throws Exception {
    ServerId lost = group.others(group.leader()).getFirst().id();
    group.add(group.members(), "first");
    group.purgeLogs();
    group.stop(group.member(lost));
    ServerId newcomer = new ServerId(4);
    Member fourth = group.startNewcomer(newcomer, lost);
    Set<ServerId> voters =
        group.members().stream().map(Member::id).collect(Collectors.toCollection(TreeSet::new));
    await()
        .atMost(Group.ELECTION_MAX)
        .ignoreException(ExecutionException.class) // the first tries come too early, often
        .until(
            () -> {
              group.leader().engine().reconfigure(new RaftGroup(voters, Set.of())).get(20, SECONDS);
              return true;
            });
    assertThat(group.leader().engine().voters()).isEqualTo(voters);
    await().atMost(Group.ELECTION_MAX).until(() -> fourth.state().loaded() == 1);
    Member second = group.leader(group.members());
    group.stop(second); // of three that vote now, the newcomer and one more are enough
    group.add(group.members(), "last");
    group.awaitSame(group.leader(), group.members());
    assertThat(fourth.state().words()).contains("first", "last");
  }

  /** Otherwise a server that catches up with a busy cluster ends for want of memory. */
  @Test
  @Tag("full")
  void followerTakesNoMoreEntriesThanItsMemoryHolds() throws Exception {
    ServerId late = group.others(group.leader()).getFirst().id();
    group.stop(group.member(late));
    String word = "x".repeat(3 << 20); // few commits
    int count = 2 * (int) (EngineOptions.ENTRIES_IN_MEMORY_BYTES_MAX / word.length());
    for (int i = 0; i < count; i++) {
      group.add(group.members(), word);
    }
    CountDownLatch goOn = new CountDownLatch(1);
    Member slow = group.startSlow(late, 1_000_000, goOn);
    int full = count / 2;
    await().atMost(Group.ELECTION_MAX).until(() -> slow.engine().logEnd() >= full);
    await()
        .during(Duration.ofSeconds(1))
        .atMost(Group.ELECTION_MAX)
        .until(() -> slow.engine().logEnd() < full + full / 2);
    goOn.countDown();
    await().atMost(Group.ELECTION_MAX).until(() -> slow.state().applied() >= count);
  }

  @Test
  void followerBehindThePurgedLogIsCaughtUpBySnapshot() throws Exception {
    Member leader = group.leader();
    Member late = group.others(leader).getFirst();
    group.add(group.members(), "first");
    group.stop(late);
    group.purgeLogs();
    Member back = group.start(late.id());
    group.awaitSame(group.leader(), List.of(back));
    assertThat(back.state().loaded()).isEqualTo(1);
    group.add(group.members(), "last");
    group.awaitSame(group.leader(), group.members());
    assertThat(back.state().words()).endsWith("last");
  }

  @Test
  void followerFarBehindCatchesUpWhileTheOthersGoOn() throws Exception {
    Member leader = group.leader();
    Member late = group.others(leader).getFirst();
    group.add(group.members(), "first");
    group.stop(late);
    String padding = "x".repeat(4000);
    List<CompletableFuture<Object>> proposals = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      proposals.add(leader.propose("missed" + i + padding));
      if (i % 100 == 99) {
        var _ = proposals.getLast().get(20, SECONDS); // so that the queue never overflows
      }
    }
    Member back = group.start(late.id());
    for (int i = 0; i < 1000; i++) {
      proposals.add(leader.propose("meanwhile" + i));
      if (i % 10 == 9) {
        var _ = proposals.getLast().get(20, SECONDS);
      }
    }
    for (int i = 0; i < proposals.size(); i++) {
      assertThat(proposals.get(i).get(20, SECONDS)).isEqualTo(i + 2);
    }
    group.awaitSame(leader, List.of(back));
    assertThat(back.state().loaded()).isZero();
  }

  /** The ring between log and state fills up meanwhile, and a snapshot is one more place in it. */
  @Test
  @Tag("full")
  void followerThatCatchesUpSlowlyTakesItsSnapshotsAndGoesOn() throws Exception {
    Member leader = group.leader();
    Member late = group.others(leader).getFirst();
    group.add(group.members(), "first");
    group.stop(late);
    for (int i = 0; i < 300; i++) {
      var _ = leader.propose("missed" + i).get(20, SECONDS);
    }
    CountDownLatch goOn = new CountDownLatch(1);
    Member back = group.startSlow(late.id(), 100, goOn);
    try {
      for (int i = 0; i < 4000; i++) {
        var _ = leader.propose("meanwhile" + i).get(20, SECONDS);
      }
    } finally {
      goOn.countDown(); // else it could not even be closed
    }
    group.awaitSame(leader, List.of(back));
    group.add(group.members(), "last");
    group.awaitSame(leader, group.members());
  }

  /** They are found by names inside JRaft: were those to change, entries would take more hops. */
  @Test
  void replicatorsAreWokenWithoutAHop() throws Exception {
    Member leader = group.leader();
    group.add(group.members(), "first");
    group.awaitSame(leader, group.members());
    long before = GroupThreads.hops();
    for (int i = 0; i < 200; i++) {
      var _ = leader.propose("w" + i).get(20, SECONDS);
    }
    assertThat(GroupThreads.hops() - before).isLessThan(100);
  }

  @Test
  void leaderCutOffLetsNoReadThroughWhileTheOthersGoOn() throws Exception {
    Member old = group.leader();
    group.add(group.members(), "before");
    assertThat(Group.readPasses(old)).isTrue();
    old.cut(true);
    List<Member> majority = group.others(old);
    int reads = 0;
    long until = System.nanoTime() + Group.ELECTION_MAX.toNanos();
    List<CompletableFuture<Object>> stranded = new ArrayList<>();
    stranded.add(old.propose("stranded"));
    while (majority.stream().noneMatch(member -> member.engine().isLeader())) {
      assertThat(Group.readPasses(old)).as("read on a leader that is cut off").isFalse();
      assertThat(System.nanoTime()).isLessThan(until);
      reads++;
    }
    group.add(majority, "after");
    assertThat(Group.readPasses(old)).isFalse();
    assertThat(reads).isPositive();
    assertThat(Group.readPasses(group.leader(majority))).isTrue();

    for (CompletableFuture<Object> proposal : stranded) {
      assertThat(failure(proposal))
          .isInstanceOfSatisfying(
              FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EAGAIN));
    }
    await().atMost(Duration.ofSeconds(10)).until(() -> !old.engine().isLeader());
    assertThat(failure(old.propose("late"))).isInstanceOf(NotLeaderException.class);

    old.cut(false);
    group.awaitSame(group.leader(majority), List.of(old));
    assertThat(old.state().words()).contains("before", "after").doesNotContain("stranded", "late");
  }

  @Test
  void leaderThatCannotSendLargeFramesMakesWayForAnother() throws Exception {
    Member stuck = group.leader();
    List<Member> others = group.others(stuck);
    stuck.client().dropAbove(1_500);
    String large = "x".repeat(3_000);
    CompletableFuture<Object> lost = stuck.propose(large);
    Map<ServerId, HostPort> followers =
        others.stream().collect(Collectors.toMap(Member::id, _ -> FreePort.next()));
    LeaderWatchdog watchdog = new LeaderWatchdog(stuck.engine(), stuck.client(), () -> followers);
    for (int check = 0; check <= StallDetector.CHECKS_MAX; check++) {
      watchdog.run();
    }
    group.add(others, large);
    assertThat(lost).failsWithin(Group.ELECTION_MAX);
  }
}
