package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions that take leases, and one that knows none, change and look at the same names. */
class LeaseServiceTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  /** For this long a leader respects the leases of a session that it does not hear. */
  private static final Duration LAPSE = Duration.ofSeconds(10);

  @AutoClose private InProcessCluster cluster;

  @BeforeEach
  void create(@TempDir Path folder) {
    cluster = new InProcessCluster(folder);
  }

  private void start(int servers, Duration session) {
    cluster.sessionTimeout(session).format(servers, 0, Level.HIGHEST);
    cluster.startAll();
  }

  private void start(int servers) {
    start(servers, ServerSettings.SESSION_DEFAULT);
  }

  private TestClient oldMount() {
    TestClient old = cluster.newClient();
    old.open();
    return old;
  }

  private static Query look(String name) {
    return new Query.Lookup(InodeId.ROOT, List.of(FileName.of(name)), 0);
  }

  private static Mutation unlink(String name) {
    return new Mutation.Unlink(InodeId.ROOT, FileName.of(name), Credentials.ROOT);
  }

  private static Lease read(InodeId inode) {
    return new Lease(inode, Lease.Kind.READ);
  }

  /** A change as a mount makes it: sent away, it waits and comes again. */
  private static LeasedOutcome change(LeasingClient mount, Mutation mutation) {
    LeasedOutcome outcome = mount.mutate(mutation);
    while (!outcome.inTheWay().isEmpty()) {
      assertThat(outcome.outcome().errno()).isEqualTo(Errno.EAGAIN);
      mount.await(outcome.inTheWay());
      outcome = mount.mutate(mutation);
    }
    return outcome;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void whatOneMountBelievesIsTakenBackBeforeAnotherChangesIt(int servers) {
    start(servers);
    LeasingClient reader = cluster.newMount();
    LeasingClient writer = cluster.newMount();
    InodeId file = writer.plain().create("f");
    assertThat(reader.query(look("f")).leases()).containsExactly(read(InodeId.ROOT), read(file));
    assertThat(reader.query(look("absent")).leases()).containsExactly(read(InodeId.ROOT));
    LeasedOutcome gone = change(writer, unlink("f"));
    assertThat(gone.outcome().errno()).isEqualTo(Errno.OK);
    assertThat(gone.leases()).as("of the folder only").containsExactly(read(InodeId.ROOT));
    assertThat(Set.copyOf(reader.recalled)).containsExactlyInAnyOrder(InodeId.ROOT, file);
    assertThat(writer.recalled).isEmpty();
  }

  @Test
  void aChangeByAMountThatKnowsNoLeasesWaitsUntilTheyAreGivenBack() throws Exception {
    start(1);
    LeasingClient reader = cluster.newMount();
    TestClient old = oldMount();
    InodeId file = old.create("f");
    reader.query(look("f"));
    reader.givesBack(false);
    CompletableFuture<InodeId> made = CompletableFuture.supplyAsync(() -> old.create("g"));
    Awaitility.await().atMost(SOON).until(() -> reader.recalled.contains(InodeId.ROOT));
    assertThat(made).isNotDone();
    assertThat(reader.query(look("g")).leases()).as("while a change waits").isEmpty();
    reader.givesBack(true); // it is asked again
    made.get(SOON.toSeconds(), TimeUnit.SECONDS);
    assertThat(reader.recalled).as("nobody changed the file").doesNotContain(file);
  }

  @Test
  void whatIsHeldUpDoesNotHoldUpOthersOfTheSameMountForLong() {
    start(1);
    LeasingClient reader = cluster.newMount();
    LeasingClient writer = cluster.newMount();
    writer.plain().create("f");
    reader.query(look("f"));
    reader.givesBack(false);
    LeasedOutcome sentAway = writer.mutate(unlink("f"));
    assertThat(sentAway.outcome().errno()).isEqualTo(Errno.EAGAIN);
    assertThat(sentAway.inTheWay()).isNotEmpty();
    assertThat(writer.mutate(new Mutation.GrantInodes(1)).outcome().errno()).isEqualTo(Errno.OK);
    reader.givesBack(true);
    writer.await(sentAway.inTheWay());
    assertThat(writer.mutate(unlink("f")).outcome().errno()).isEqualTo(Errno.OK);
  }

  @Test
  void aSilentMountIsNotWaitedForLongerThanItsLeasesLast() {
    Duration session = Duration.ofSeconds(6); // leases lapse after half of it
    start(1, session);
    LeasingClient reader = cluster.newMount();
    TestClient old = oldMount();
    old.create("f");
    reader.query(look("f"));
    reader.givesBack(false);
    long begin = System.nanoTime();
    old.create("g");
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(session.dividedBy(4));
    assertThat(reader.keepAlive().generation().lapses()).isEqualTo(1);
  }

  @Test
  void aNewLeaderLetsNothingChangeBeforeAllHaveForgotten() throws Exception {
    start(3);
    LeasingClient reader = cluster.newMount();
    LeasingClient writer = cluster.newMount();
    writer.plain().create("f");
    reader.query(look("f"));
    cluster.stop(cluster.leader());
    writer.keepAlive();
    CompletableFuture<LeasedOutcome> gone =
        CompletableFuture.supplyAsync(() -> change(writer, unlink("f")));
    reader.keepAlive(); // hears of the new generation, and has not said yet that it is in it
    assertThat(gone).isNotDone();
    reader.keepAlive();
    assertThat(gone.get(SOON.toSeconds(), TimeUnit.SECONDS).outcome().errno()).isEqualTo(Errno.OK);
  }

  @Test
  void aLeaderDoesNotWaitForMountsThatKnowNoLeases() {
    start(3);
    TestClient old = oldMount();
    TestClient other = oldMount();
    old.create("f");
    cluster.stop(cluster.leader());
    other.keepAlive(); // now there is a leader
    long begin = System.nanoTime();
    old.create("g");
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(LAPSE.dividedBy(2));
  }
}
