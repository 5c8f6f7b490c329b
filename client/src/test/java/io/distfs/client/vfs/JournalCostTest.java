package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** What a mount records for its successor stays on its machine. */
final class JournalCostTest {
  private static final int FILES = 20;

  @Test
  void marksCostNoRequest() {
    Set<Class<?>> recorded = ConcurrentHashMap.newKeySet();
    StateJournal journal =
        new StateJournal() {
          @Override
          public void put(StateRecord record) {
            recorded.add(record.getClass());
          }

          @Override
          public void remove(StateRecord.Key key) {}
        };

    assertThat(requests(journal))
        .hasSizeGreaterThan(FILES)
        .containsExactlyInAnyOrderElementsOf(requests(StateJournal.NONE));
    assertThat(recorded).contains(StateRecord.Session.class, StateRecord.Dirty.class);
  }

  private static List<String> requests(StateJournal journal) {
    FakeCluster cluster = new FakeCluster(1);
    Queue<String> sent = new ConcurrentLinkedQueue<>();
    try (TestClient client = new TestClient(cluster, new FakeClock(), journal)) {
      client.vfs.release(client.create("granted"));
      cluster.faults =
          message -> {
            Object request = message instanceof Command command ? command.mutation() : message;
            String kind = request.getClass().getSimpleName();
            // Keep-alives, and the polls and reports of orphans, follow timers.
            if ((request instanceof Mutation || request instanceof Query)
                && !kind.contains("Orphan")) {
              sent.add(kind);
            }
            return FakeCluster.Fault.NONE;
          };
      for (int i = 0; i < FILES; i++) {
        Vfs.OpenFile file = client.create("f" + i);
        client.write(file, 0, TestClient.random(i, 100));
        client.vfs.sync(file, false);
        client.vfs.release(file);
        client.vfs.release(client.open("f" + i));
      }
      return List.copyOf(sent);
    }
  }
}
