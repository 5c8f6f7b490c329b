package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mutations over a network that loses, delays and repeats: each happens once, in order. */
class ExactlyOnceTest {
  private final FakeCluster cluster = new FakeCluster(3);

  @ParameterizedTest
  @CsvSource({"1,true", "2,true", "3,true", "4,true", "1,false", "2,false", "3,false", "4,false"})
  void everyCreateHappensOnceWhateverTheNetworkDoes(long seed, boolean takesLeases)
      throws Exception {
    Random random = new Random(seed);
    AtomicInteger sent = new AtomicInteger();
    try (TestClient client = TestClient.of(cluster, 8 << 20, takesLeases);
        ExecutorService threads = Executors.newFixedThreadPool(4)) {
      cluster.faults =
          message -> {
            if (!(message instanceof Command)) {
              return FakeCluster.Fault.NONE;
            }
            synchronized (random) {
              if (sent.incrementAndGet() % 50 == 0) {
                cluster.lead(1 + random.nextInt(3));
              }
              return random.nextInt(8) == 0
                  ? FakeCluster.Fault.any(random)
                  : FakeCluster.Fault.NONE;
            }
          };
      List<CompletableFuture<Void>> done = new ArrayList<>();
      for (int thread = 0; thread < 4; thread++) {
        String prefix = "t" + thread + "-";
        done.add(
            CompletableFuture.runAsync(
                () -> {
                  for (int i = 0; i < 40; i++) {
                    client.vfs.release(client.create(prefix + i));
                  }
                },
                threads));
      }
      CompletableFuture.allOf(done.toArray(CompletableFuture[]::new)).get();
      cluster.faults = _ -> FakeCluster.Fault.NONE;
    }
    long makes = cluster.applied().stream().filter(m -> m instanceof Mutation.MakeNode).count();
    assertThat(makes).as("seed %d", seed).isEqualTo(160);
  }

  @Test
  void anExclusiveCreateWhoseAnswerWasLostDoesNotFail() {
    try (TestClient client = TestClient.library(cluster)) {
      client.vfs.release(client.create("warm"));
      AtomicInteger lost = new AtomicInteger();
      cluster.faults =
          message ->
              message instanceof Command command
                      && command.mutation() instanceof Mutation.MakeNode
                      && lost.incrementAndGet() == 1
                  ? FakeCluster.Fault.LOSE_REPLY
                  : FakeCluster.Fault.NONE;
      client.vfs.release(
          client.vfs.create(
              InodeId.ROOT,
              FileName.of("once"),
              NewMode.of(0644),
              TestClient.CREATE | 0200,
              Credentials.ROOT));
      assertThat(lost.get()).isGreaterThan(1);
    }
  }

  @Test
  void aSoftMutationNobodyAnswersEndsAtTheDeadlineAndLaterOnesGoOnAfterwards() {
    try (TestClient client = TestClient.aloneAndSoft(cluster, TestClient.DEADLINE)) {
      client.vfs.release(client.create("warm"));
      cluster.faults =
          message ->
              message instanceof Command ? FakeCluster.Fault.LOSE_REQUEST : FakeCluster.Fault.NONE;
      long begin = System.nanoTime();
      assertThatThrownBy(() -> client.create("late"))
          .isInstanceOfSatisfying(
              FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ETIMEDOUT));
      assertThat(System.nanoTime() - begin)
          .isBetween(TestClient.DEADLINE.toNanos(), 2 * TestClient.DEADLINE.toNanos());
      cluster.faults = _ -> FakeCluster.Fault.NONE;
      client.vfs.release(client.create("next"));
      // The one given up was still in the pipeline, and happened before what came after it.
      assertThat(client.lookup("late").nlink()).isEqualTo(1);
    }
  }

  /** Its caller was told that it failed, and the client has seen since that there is none. */
  @Test
  void aChangeThatHappensAfterItsDeadlineIsSeenByAClientThatIsAlone() {
    try (TestClient client = TestClient.aloneAndSoft(cluster, Duration.ofSeconds(2))) {
      client.vfs.release(client.create("removed"));
      client.vfs.release(client.create("kept"));
      Trouble trouble = new Trouble(cluster);
      trouble.loseCommands();
      FileName removed = FileName.of("removed");
      assertThatThrownBy(() -> client.create("made")).hasMessageContaining("ETIMEDOUT");
      assertThatThrownBy(() -> client.lookup("made")).hasMessageContaining("ENOENT");
      trouble.end();
      await()
          .ignoreException(FsException.class) // ENOENT until it has happened
          .untilAsserted(() -> assertThat(client.lookup("made").nlink()).isEqualTo(1));

      // One after the other: what waits behind a lost command is never sent.
      trouble.loseCommands();
      assertThatThrownBy(() -> client.vfs.unlink(InodeId.ROOT, removed, Credentials.ROOT))
          .hasMessageContaining("ETIMEDOUT");
      assertThat(client.lookup("removed").nlink()).isEqualTo(1);
      trouble.end();
      await()
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> client.lookup("removed"))
                      .hasMessageContaining("ENOENT"));
    }
  }

  @Test
  void aLostSessionIsAnErrorForWhatWasDirtyAndANewOneServesLaterWork() {
    try (TestClient client = TestClient.library(cluster)) {
      Vfs.OpenFile file = client.create("dirty");
      client.write(file, 0, TestClient.random(1, 1000));
      cluster.forgetSessions();
      assertThatThrownBy(() -> client.vfs.sync(file, false))
          .isInstanceOfSatisfying(
              FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EIO));
      Vfs.OpenFile again = client.create("after");
      client.write(again, 0, TestClient.random(2, 1000));
      client.vfs.sync(again, false);
      client.vfs.sync(file, false);
      client.vfs.release(again);
      client.vfs.release(file);
    }
  }

  /** As after a suspend: whoever speaks first learns that the session is gone. */
  @Test
  void whatTheLostSessionNeverCarriedOutHappensInTheNext() {
    try (TestClient client = TestClient.library(cluster)) {
      // Behind the calls that a session begins with: the outcome of one beside them is unknown.
      client.vfs.release(client.create("warm"));
      cluster.forgetSessions();
      client.vfs.release(client.create("made"));
      cluster.forgetSessions();
      client.vfs.unlink(InodeId.ROOT, FileName.of("made"), Credentials.ROOT);
      assertThatThrownBy(() -> client.lookup("made")).hasMessageContaining("ENOENT");
    }
  }

  @Test
  void whatTheLostSessionMayHaveCarriedOutIsNotRepeated() {
    try (TestClient client = TestClient.library(cluster)) {
      client.vfs.release(client.create("warm"));
      AtomicInteger sent = new AtomicInteger();
      cluster.faults =
          message -> {
            if (!(message instanceof Command command)
                || !(command.mutation() instanceof Mutation.MakeNode)) {
              return FakeCluster.Fault.NONE;
            }
            if (sent.incrementAndGet() == 1) {
              return FakeCluster.Fault.LOSE_REPLY;
            }
            cluster.forgetSessions();
            return FakeCluster.Fault.NONE;
          };
      assertThatThrownBy(() -> client.create("twice"))
          .isInstanceOfSatisfying(
              FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EIO));
      assertThat(client.lookup("twice").nlink()).isEqualTo(1);
    }
  }
}
