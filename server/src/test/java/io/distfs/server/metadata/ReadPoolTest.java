package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.apply.Genesis;
import io.distfs.rules.apply.Namespace;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Responder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Shares, cancellation and joining. A read that calls {@link #runPool} is a thread that is busy.
 */
class ReadPoolTest {
  private static final int THREADS = 2;
  private static final int SLOW = ReadPool.FAST_PAGES_MAX;

  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<String> heard = new ArrayList<>();
  private long nanos;
  private int reads;
  private int pages;
  private final ReadGate gate =
      new ReadGate(
          new ScriptedRaft(),
          new ReadPool(store::snapshot, tasks::add, THREADS, () -> nanos),
          () -> nanos);
  private final RunningQueries running = new RunningQueries(gate);

  private final class Client implements Responder {
    final String name;
    boolean hasGivenUp;
    BooleanSupplier progress = () -> false;

    Client(String name) {
      this.name = name;
    }

    /** Sends the same query as all others. */
    void ask(Consumer<MetaReader> work) {
      gate.bypass(
          running.read(
              new Query.GetAttributes(InodeId.ROOT),
              this,
              snapshot -> {
                reads++;
                work.accept(snapshot);
                return new Answer.Refused(Errno.ENOENT);
              },
              (_, index) -> heard.add(name + " at " + index)),
          this);
    }

    @Override
    public Object connection() {
      return name;
    }

    @Override
    public boolean isAbandoned() {
      return hasGivenUp;
    }

    @Override
    public void reportProgressWhile(BooleanSupplier advancing) {
      progress = advancing;
    }

    @Override
    public void reply(ByteBuffer header, Payload payload) {
      throw new AssertionError("the test's reads respond by themselves");
    }

    @Override
    public void fail(Errno errno, String message) {
      heard.add(name + " " + errno);
    }

    @Override
    public void redirect(@Nullable ServerId leader) {
      throw new AssertionError("redirected to " + leader);
    }
  }

  @BeforeEach
  void format() {
    Genesis.format(store, Clusters.ofThree());
  }

  private void runPool() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private void readPages(MetaReader snapshot, int count) {
    for (int page = 0; page < count; page++) {
      pages++;
      for (int row = 0; row < PacedReader.PAGE_ROWS; row++) {
        var _ = snapshot.get(Table.META, new byte[1]);
      }
    }
  }

  @Test
  void aQueryOnASlowDiskIsNotStoppedForItsAge() {
    new Client("cold")
        .ask(
            snapshot -> {
              for (int page = 0; page < 4; page++) {
                nanos += Duration.ofSeconds(3).toNanos();
                readPages(snapshot, 1);
              }
            });
    nanos += Duration.ofSeconds(4).toNanos();
    runPool();
    assertThat(heard).containsExactly("cold at 0");
  }

  @Test
  void repetitionsEndWithTheQueryThatHasTakenTooLong() {
    Client old = new Client("old");
    old.ask(
        snapshot -> {
          old.ask(_ -> {});
          runPool();
          nanos += Duration.ofMinutes(1).toNanos();
          readPages(snapshot, 1);
        });
    runPool();
    assertThat(heard).containsExactly("old EAGAIN", "old EAGAIN");
    assertThat(reads).isOne();
  }

  @Test
  void lightClientWaitsForOneRound() {
    for (int i = 0; i < 100; i++) {
      new Client("busy").ask(_ -> {});
    }
    new Client("light").ask(_ -> {});
    runPool();
    assertThat(heard).hasSize(101).startsWith("busy at 0", "light at 0");
  }

  @Test
  void queuedQueryIsDroppedIfItsClientHasGivenUp() {
    Client client = new Client("a");
    client.ask(_ -> {});
    client.hasGivenUp = true;
    runPool();
    assertThat(reads).isZero();
    assertThat(heard).containsExactly("a EAGAIN");
  }

  @Test
  void runningQueryStopsWithinAPageOfItsClientGivingUp() {
    Client client = new Client("a");
    client.ask(
        snapshot -> {
          client.hasGivenUp = true;
          readPages(snapshot, 5);
        });
    runPool();
    assertThat(pages).isOne();
    assertThat(heard).containsExactly("a EAGAIN");
  }

  @Test
  void slowQueryReportsProgressUntilTheUsualDeadline() {
    Client client = new Client("a");
    List<Boolean> notices = new ArrayList<>();
    client.ask(
        snapshot -> {
          readPages(snapshot, SLOW);
          for (int second = 0; second < 60; second++) {
            nanos += Duration.ofSeconds(1).toNanos();
            readPages(snapshot, 1);
            notices.add(client.progress.getAsBoolean());
          }
        });
    runPool();
    assertThat(notices).hasSize(30).containsOnly(true);
    assertThat(client.progress.getAsBoolean()).isTrue();
    assertThat(client.progress.getAsBoolean()).as("without another page").isFalse();
    assertThat(heard).containsExactly("a EAGAIN");
  }

  @Test
  void slowQueriesLeaveHalfOfTheThreadsToFastOnes() {
    new Client("slow")
        .ask(
            snapshot -> {
              readPages(snapshot, SLOW);
              new Client("also slow").ask(other -> readPages(other, SLOW + 1));
              new Client("fast").ask(_ -> {});
              runPool();
            });
    runPool();
    assertThat(heard).containsExactly("fast at 0", "slow at 0", "also slow at 0");
  }

  @Test
  void repetitionsShareTheResponseOfTheRunningQuery() {
    new Client("a")
        .ask(
            _ -> {
              new Client("a").ask(_ -> {});
              new Client("a").ask(_ -> {});
              runPool();
            });
    runPool();
    assertThat(reads).isOne();
    assertThat(heard).containsExactly("a at 0", "a at 0", "a at 0");
  }

  @Test
  void queryGetsNoResponseFromBeforeAChangeThatPrecededIt() {
    new Client("a")
        .ask(
            _ -> {
              var _ = new Namespace(store).apply(1, Clusters.CREATED, List.of());
              new Client("a").ask(_ -> runPool());
              new Client("a").ask(_ -> runPool());
              runPool();
            });
    runPool();
    assertThat(reads).isEqualTo(2);
    assertThat(heard).containsExactlyInAnyOrder("a at 0", "a at 1", "a at 1");
  }

  @Test
  void queryOutlivesTheAbandonedOneThatItHasJoined() {
    Client first = new Client("a");
    first.ask(
        snapshot -> {
          new Client("a").ask(_ -> {});
          runPool();
          first.hasGivenUp = true;
          readPages(snapshot, 1);
        });
    runPool();
    assertThat(heard).containsExactly("a EAGAIN", "a at 0");
  }
}
