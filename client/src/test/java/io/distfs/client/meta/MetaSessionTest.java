package io.distfs.client.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.call.BeforeWait;
import io.distfs.client.fake.FakeClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HoldsNothing;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The ids that a session asks for ahead of need. */
class MetaSessionTest {
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  private final FakeCluster cluster = new FakeCluster(3);
  private final FakeClock clock = new FakeClock();
  private final MetadataClient client =
      new MetadataClient(
          cluster,
          clock,
          new MetadataClient.Settings(cluster.addresses(), DEADLINE, "test"),
          new HoldsNothing());

  @AfterEach
  void close() {
    client.close(Duration.ZERO);
  }

  private static Mutation file(InodeId inode) {
    return new Mutation.MakeNode(
        InodeId.ROOT,
        FileName.of("file"),
        inode,
        0100644,
        0,
        ByteString.EMPTY,
        Credentials.ROOT,
        true,
        0);
  }

  @Test
  void whoWaitsForAnIdAsksAgainWhenAnEarlierRequestRunsOutOfTime() {
    cluster.faults =
        message ->
            message instanceof Command command && command.mutation() instanceof Mutation.GrantInodes
                ? FakeCluster.Fault.LOSE_REQUEST
                : FakeCluster.Fault.NONE;
    client.connect();
    MetaSession session = client.session();
    clock.advance(DEADLINE.dividedBy(2));
    AtomicBoolean waits = new AtomicBoolean();
    CompletableFuture<Result> made =
        CompletableFuture.supplyAsync(
            () -> {
              BeforeWait.run(() -> waits.set(true));
              return client.make(MetaSessionTest::file);
            },
            Thread::startVirtualThread);
    await().untilTrue(waits);

    clock.advance(DEADLINE.dividedBy(2));
    session.expire();
    cluster.faults = _ -> FakeCluster.Fault.NONE;

    assertThat(made).succeedsWithin(DEADLINE);
    assertThat(cluster.applied()).hasAtLeastOneElementOfType(Mutation.MakeNode.class);
  }
}
