package io.distfs.client.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.distfs.client.call.BeforeWait;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.fake.FakeClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HoldsNothing;
import io.distfs.client.fake.HurriedClock;
import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.journal.StateJournal;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The session of a client: how it is kept, and what becomes of the client when it is lost. */
class SessionKeeperTest {
  private static final Duration DEADLINE = Duration.ofSeconds(2);
  private static final FileName NAME = FileName.of("file");

  private final FakeCluster cluster = new FakeCluster(3);
  private final InodeId held = cluster.plant("file");
  private final HurriedClock clock = new HurriedClock();
  private final AtomicInteger lost = new AtomicInteger();
  private final MetadataClient client =
      client(
          clock,
          new MetadataClient.Owner() {
            @Override
            public void sessionLost(MetaSession session) {
              lost.incrementAndGet();
            }

            @Override
            public boolean holds(InodeId inode) {
              return inode.equals(held);
            }
          });

  private MetadataClient client(ClientClock clock, MetadataClient.Owner owner) {
    return new MetadataClient(
        cluster, clock, new MetadataClient.Settings(cluster.addresses(), DEADLINE, "test"), owner);
  }

  @BeforeEach
  void connect() {
    client.connect();
  }

  @AfterEach
  void close() {
    client.close(Duration.ofSeconds(2));
  }

  @Test
  void aGrantRenewalThatFindsItsSessionEndedKillsNoThread() {
    MetaSession session = client.session();
    session.giveUp(session.nextBlock());
    Queue<Throwable> uncaught = new ConcurrentLinkedQueue<>();
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler((_, thrown) -> uncaught.add(thrown));
    try {
      assertThat(session.end("during a renewal", false)).isTrue();
      clock.advance(Duration.ofSeconds(6));

      session.renewBlockGrant();

      await()
          .dontCatchUncaughtExceptions()
          .during(Duration.ofMillis(300))
          .untilAsserted(() -> assertThat(uncaught).isEmpty());
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
  }

  private void killServersUntilTheSessionIsLost() {
    IntStream.rangeClosed(1, 3).forEach(cluster::kill);
    clock.run(1000);
    await().until(() -> lost.get() > 0);
    clock.run(1);
  }

  private static final class Caller {
    final AtomicInteger waits = new AtomicInteger();
    Errno errno = Errno.OK;
    long nanos;

    Caller mutate(MetadataClient client) {
      BeforeWait.run(waits::incrementAndGet);
      long begin = System.nanoTime();
      try {
        Result _ = client.mutate(new Mutation.NoteReads(List.of()));
      } catch (FsException e) {
        errno = e.errno();
      }
      nanos = System.nanoTime() - begin;
      return this;
    }
  }

  @Test
  void withoutServersAllCallersEndByTheirOwnDeadline() {
    killServersUntilTheSessionIsLost();
    List<CompletableFuture<Caller>> callers =
        IntStream.range(0, 10)
            .mapToObj(
                _ ->
                    CompletableFuture.supplyAsync(
                        () -> new Caller().mutate(client), Thread::startVirtualThread))
            .toList();
    assertThat(callers)
        .allSatisfy(
            each -> {
              Caller caller = each.join();
              assertThat(caller.errno).isEqualTo(Errno.ETIMEDOUT);
              assertThat(caller.nanos).isLessThan(5 * DEADLINE.toNanos());
              if (caller.nanos > DEADLINE.toNanos() / 2) { // not told at once, as in an outage
                assertThat(caller.waits).hasPositiveValue(); // else nobody takes requests meanwhile
              }
            });
  }

  @Test
  void keepAlivesResumeWhileNoBackgroundTaskRuns() {
    FakeClock still = new FakeClock();
    LeaderFinder leaders =
        new LeaderFinder(cluster, cluster.addresses(), new Outage(still, DEADLINE));
    var parts =
        new MetaSession.SessionParts(
            cluster,
            cluster,
            leaders,
            still,
            DEADLINE,
            _ -> {},
            new OwnContents(),
            (_, _) -> {},
            new ChangeJournal(StateJournal.NONE));
    Renewals renewals = new Renewals();
    SessionKeeper keeper = new SessionKeeper(parts, ByteString.EMPTY, renewals);
    MetaSession _ = keeper.session();
    await().until(() -> renewals.count.get() == 1);

    leaders.lost(Objects.requireNonNull(leaders.known()));
    still.advance(FakeCluster.SESSION.dividedBy(10));
    keeper.tick();
    await().until(() -> leaders.known() != null);
    still.advance(FakeCluster.SESSION.dividedBy(10));
    keeper.tick();
    await().until(() -> renewals.count.get() > 1);
  }

  private static final class Renewals implements SessionKeeper.Listener {
    final AtomicInteger count = new AtomicInteger();

    @Override
    public void lost(MetaSession session) {
      throw new AssertionError("lost session " + session.id());
    }

    @Override
    public void heard(MetaSession session, KeepAlive.Reply reply) {
      count.incrementAndGet();
    }

    @Override
    public long orphanPosition(MetaSession session) {
      return KeepAlive.NO_POSITION;
    }
  }

  @Test
  void outageIsLoggedOnceAndSoIsItsEnd() {
    Logger logger = (Logger) LoggerFactory.getLogger(OutageLog.class);
    Queue<String> lines = new ConcurrentLinkedQueue<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent line) {
            lines.add(line.getFormattedMessage());
          }
        };
    appender.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(appender);
    try {
      killServersUntilTheSessionIsLost();
      assertThat(lines).singleElement().asString().startsWith("no server has responded for");

      IntStream.rangeClosed(1, 3).forEach(cluster::revive);
      await()
          .untilAsserted(
              () -> assertThat(lines).hasSize(2).last().asString().contains("respond again"));
    } finally {
      logger.detachAppender(appender);
      logger.setLevel(null);
    }
  }

  @Test
  void idleClientKeepsWhatItHoldsOpenAfterItsSessionWasLost() {
    killServersUntilTheSessionIsLost();
    cluster.forgetSessions();
    SessionId before = cluster.session();
    IntStream.rangeClosed(1, 3).forEach(cluster::revive);
    await().until(() -> !cluster.session().equals(before));
    try (MetadataClient other = client(clock, new HoldsNothing())) {
      other.connect();
      Result _ = other.mutate(new Mutation.Unlink(InodeId.ROOT, NAME, Credentials.ROOT));
      clock.run(100); // to the next keep-alive
      await().untilAsserted(() -> assertThat(cluster.held()).containsExactly(held));
    }
  }

  /** The servers stood still as well, or have not looked at the time yet. */
  @Test
  void sessionThatTheServersStillKnowIsKeptAfterStandingStill() {
    FakeClock still = new FakeClock();
    try (MetadataClient other = client(still, new HoldsNothing())) {
      other.connect();
      SessionId session = other.session().id();
      AtomicInteger signs = new AtomicInteger();
      cluster.faults =
          message -> {
            if (message instanceof KeepAlive sign && sign.session().equals(session)) {
              signs.incrementAndGet();
            }
            return FakeCluster.Fault.NONE;
          };
      still.advance(FakeCluster.SESSION.multipliedBy(2));
      await().untilAsserted(() -> assertThat(signs).hasValue(1));
      still.advance(FakeCluster.SESSION.dividedBy(10));
      await().untilAsserted(() -> assertThat(signs).hasValue(2));
      assertThat(other.session().id()).isEqualTo(session);
    }
  }

  /** So 20 s of standing still are survived with a session of 30 s, whenever they begin. */
  @Test
  void signOfLifeIsSentEveryTenthOfTheSessionsTime() {
    FakeClock still = new FakeClock();
    AtomicInteger signs = new AtomicInteger();
    cluster.faults =
        message -> {
          if (message instanceof KeepAlive sign && !sign.session().equals(client.session().id())) {
            signs.incrementAndGet();
          }
          return FakeCluster.Fault.NONE;
        };
    try (MetadataClient other = client(still, new HoldsNothing())) {
      other.connect();
      assertThat(signs).hasValue(1);
      still.advance(FakeCluster.SESSION.dividedBy(10));
      await().untilAsserted(() -> assertThat(signs).hasValue(2));
    }
  }
}
