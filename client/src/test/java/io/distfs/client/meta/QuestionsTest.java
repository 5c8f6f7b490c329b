package io.distfs.client.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.call.Cancellation;
import io.distfs.client.call.MetaCalls;
import io.distfs.client.fake.FakeClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Queries that a leader keeps working on. */
@Timeout(20)
class QuestionsTest implements MetaCalls {
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  private final FakeCluster cluster = new FakeCluster(1);
  private final FakeClock clock = new FakeClock();
  private final List<CompletableFuture<Answer>> sent = new ArrayList<>();
  private final LeaderFinder leaders =
      new LeaderFinder(cluster, cluster.addresses(), new Outage(clock, DEADLINE));

  @Override
  public CompletableFuture<Outcome> mutate(HostPort to, Command command, Duration deadline) {
    throw new AssertionError("unexpected " + command);
  }

  @Override
  public CompletableFuture<Answer> query(HostPort to, Query query, Duration deadline) {
    assertThat(sent).as("earlier attempts").isEmpty();
    sent.add(new CompletableFuture<>());
    return sent.getLast();
  }

  @AfterEach
  void reviveCaller() {
    Cancellation.when(() -> false);
  }

  @Test
  void lookupOfAKilledCallerIsCancelledAndNotRepeated() {
    Cancellation.when(() -> true);
    Query lookup = new Query.Lookup(InodeId.ROOT, List.of(FileName.of("name")), 0);

    assertThatThrownBy(() -> new Questions(this, leaders, clock, DEADLINE).ask(lookup))
        .hasMessageContaining("the caller was killed");
    assertThat(sent.getFirst()).isCancelled();
    assertThat(leaders.known()).isNotNull();
  }
}
