package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.assembly.ServerParts;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Query;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Which questions make a leader ask a majority whether it still is one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReadBarrierTest {
  /** So many are asked, that the barriers of a server's own chores do not count beside them. */
  private static final int QUESTIONS = 200;

  private static final Query LOOKUP = new Query.Lookup(InodeId.ROOT, List.of(FileName.of("f")), 0);

  private final AtomicInteger barriers = new AtomicInteger();
  private InProcessCluster cluster;
  private LeasingClient mount;

  @BeforeAll
  void start(@TempDir Path folder) {
    ServerParts parts =
        new ServerParts() {
          @Override
          public RaftEngine engine(RaftEngine usual) {
            return counted(usual);
          }
        };
    cluster = new InProcessCluster(folder).parts(_ -> parts).format(1, 0).startAll();
    mount = cluster.newMount();
  }

  private RaftEngine counted(RaftEngine usual) {
    return (RaftEngine)
        Proxy.newProxyInstance(
            RaftEngine.class.getClassLoader(),
            new Class<?>[] {RaftEngine.class},
            (_, method, arguments) -> {
              if (method.getName().equals("readBarrier")) {
                barriers.incrementAndGet();
              }
              return method.invoke(usual, arguments);
            });
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private int barriersOf(Runnable question) {
    int before = barriers.get();
    for (int i = 0; i < QUESTIONS; i++) {
      question.run();
    }
    return barriers.get() - before;
  }

  @Test
  void aSessionThatIsSureOfItsLeaderIsAnsweredWithoutOne() {
    assertThat(barriersOf(() -> mount.query(LOOKUP))).isLessThan(QUESTIONS / 4);
  }

  @Test
  void oneThatIsNotOrKnowsOfAnotherLeaderIsNot() {
    for (Generation sureOf : List.of(Generation.NONE, new Generation(99, 0))) {
      assertThat(barriersOf(() -> mount.query(sureOf, LOOKUP))).isGreaterThanOrEqualTo(QUESTIONS);
    }
  }

  @Test
  void whatNoLeaseCoversIsNot() {
    assertThat(barriersOf(() -> mount.query(new Query.StatFilesystem())))
        .isGreaterThanOrEqualTo(QUESTIONS);
  }
}
