package io.distfs.integration.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.admin.AdminClient;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.ServerRequestCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Drains one server after the other and cancels each drain, so that replicas are on the move
 * whenever a fault strikes.
 */
final class Drainer {
  private static final long PERIOD_MILLIS = 1500;
  private static final Duration CALL_LIMIT = Duration.ofSeconds(3);
  private static final Duration END_LIMIT = Duration.ofMinutes(2);

  private final Ensemble ensemble;
  private final AdminClient admin;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Future<?> turns;
  private final AtomicInteger drains = new AtomicInteger();

  Drainer(Ensemble ensemble) {
    this.ensemble = ensemble;
    this.admin = new AdminClient(ensemble.addresses());
    this.turns = thread.scheduleWithFixedDelay(this::turn, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void turn() {
    try {
      List<ServerId> servers = cancelAll();
      ServerId next = servers.get(drains.get() % servers.size());
      JobRequest drain = new JobRequest(Operation.DRAIN, System.nanoTime(), next.value());
      if (MaintenanceCodec.decodeProgress(
                  ask(MessageKind.MAINTAIN, MaintenanceCodec.encodeRequest(drain)))
              .state()
          != JobProgress.State.FAILED) {
        drains.incrementAndGet();
      }
    } catch (FsException | NotLeaderException | ConditionTimeoutException e) {
      System.out.println("no drain during this fault: " + e.getMessage());
    }
  }

  private List<ServerId> cancelAll() {
    List<ServerId> servers =
        admin.clusterState().map().servers().stream().map(ServerInfo::id).toList();
    servers.forEach(
        server ->
            ask(
                MessageKind.SERVER_ADMIN,
                ServerRequestCodec.encode(new ServerRequest.CancelDrain(server))));
    return servers;
  }

  /** Over the admin socket of any server that responds. */
  private ByteBuffer ask(MessageKind kind, ByteBuffer request) {
    List<ServerProcess> servers = new ArrayList<>(ensemble.servers());
    return Awaitility.await()
        .atMost(CALL_LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptionsMatching(e -> e instanceof FsException || e instanceof NotLeaderException)
        .until(
            () -> {
              Collections.rotate(servers, 1);
              return AdminCall.ask(
                  new FolderLayout(servers.getFirst().data()).adminSocket(),
                  kind,
                  request.duplicate(),
                  CALL_LIMIT);
            },
            Objects::nonNull);
  }

  /** Ends the last drain. Fails if none ever began. */
  void stop() {
    try (admin) {
      thread.close();
      if (turns.state() == Future.State.FAILED) {
        throw new AssertionError("draining failed", turns.exceptionNow());
      }
      Awaitility.await()
          .atMost(END_LIMIT)
          .ignoreExceptionsMatching(
              e -> e instanceof FsException || e instanceof ConditionTimeoutException)
          .until(() -> !cancelAll().isEmpty());
    }
    System.out.printf("%d drains begun%n", drains.get());
    assertThat(drains).as("drains begun").hasPositiveValue();
  }
}
