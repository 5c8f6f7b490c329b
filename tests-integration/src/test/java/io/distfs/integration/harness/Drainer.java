package io.distfs.integration.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.admin.AdminClient;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.MemberChange;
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
 * Drains one server and one disk after the other and cancels each drain, so that replicas are on
 * the move whenever a fault strikes. Servers are drained only where there are more than replicas.
 */
public final class Drainer implements AutoCloseable {
  private static final long PERIOD_MILLIS = 1500;
  private static final Duration CALL_LIMIT = Duration.ofSeconds(3);
  private static final Duration END_LIMIT = Duration.ofMinutes(2);

  private final List<ServerProcess> processes;
  private final AdminClient admin;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger drains = new AtomicInteger();
  private final AtomicInteger diskDrains = new AtomicInteger();
  private final Future<?> turns;

  /** Begins, on a cluster that is up. */
  public Drainer(List<HostPort> addresses, List<ServerProcess> processes) {
    this.processes = List.copyOf(processes);
    this.admin = new AdminClient(addresses);
    this.turns = thread.scheduleWithFixedDelay(this::turn, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Waits for the first drains: faults may leave no leader for the rest of a round. */
  public void awaitBegun() {
    Awaitility.await("the first drains")
        .atMost(END_LIMIT)
        .until(
            () ->
                (drains.get() > 0 || !drainsServers()) && (diskDrains.get() > 0 || !drainsDisks()));
  }

  private boolean drainsDisks() {
    return processes.stream().anyMatch(server -> !server.disks().isEmpty());
  }

  private void turn() {
    try {
      if (drainsServers()) {
        List<ServerId> servers = cancelAll();
        ServerId next = servers.get(drains.get() % servers.size());
        JobRequest drain = new JobRequest(Operation.DRAIN, System.nanoTime(), next.value());
        count(drains, ask(MessageKind.MAINTAIN, MaintenanceCodec.JOB_REQUEST.encode(drain)));
      }
      boolean _ = cancelDisks();
      List<DiskRequest> disks = disks(DiskRequest.Action.DRAIN);
      if (!disks.isEmpty()) {
        count(diskDrains, change(disks.get(diskDrains.get() % disks.size())));
      }
    } catch (FsException | NotLeaderException | ConditionTimeoutException e) {
      System.out.println("no drain during this fault: " + e.getMessage());
    }
  }

  private boolean drainsServers() {
    return processes.size() > MemberChange.COPIES_USUAL;
  }

  private static void count(AtomicInteger begun, ByteBuffer progress) {
    if (MaintenanceCodec.PROGRESS.decode(progress).state() != JobProgress.State.FAILED) {
      begun.incrementAndGet();
    }
  }

  /** One request for each disk of the servers that have several. */
  private List<DiskRequest> disks(DiskRequest.Action action) {
    List<DiskRequest> requests = new ArrayList<>();
    for (ServerProcess server : processes) {
      server
          .id()
          .ifPresent(
              id ->
                  server
                      .disks()
                      .forEach(disk -> requests.add(new DiskRequest(action, id, disk.toString()))));
    }
    return requests;
  }

  /** Whether all servers have confirmed it. */
  private boolean cancelDisks() {
    return disks(DiskRequest.Action.CANCEL_DRAIN).stream()
        .map(request -> MaintenanceCodec.PROGRESS.decode(change(request)).state())
        .toList()
        .stream()
        .allMatch(JobProgress.State.DONE::equals);
  }

  private ByteBuffer change(DiskRequest request) {
    return ask(MessageKind.DISK_ADMIN, MaintenanceCodec.DISK_REQUEST.encode(request));
  }

  private List<ServerId> cancelAll() {
    List<ServerId> servers =
        admin.clusterState().map().servers().stream().map(ServerInfo::id).toList();
    servers.forEach(
        server ->
            ask(
                MessageKind.SERVER_ADMIN,
                ServerRequestCodec.REQUEST.encode(new ServerRequest.CancelDrain(server))));
    return servers;
  }

  /** Over the admin socket of any server that responds. */
  private ByteBuffer ask(MessageKind kind, ByteBuffer request) {
    List<ServerProcess> servers = new ArrayList<>(processes);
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

  /** Ends the last drains. Fails if none ever began. */
  @Override
  public void close() {
    try (admin) {
      thread.close();
      if (turns.state() == Future.State.FAILED) {
        throw new AssertionError("draining failed", turns.exceptionNow());
      }
      Awaitility.await()
          .atMost(END_LIMIT)
          .ignoreExceptionsMatching(
              e -> e instanceof FsException || e instanceof ConditionTimeoutException)
          .until(() -> !cancelAll().isEmpty() && cancelDisks());
    }
    System.out.printf("%s drains of servers and %s of disks begun%n", drains, diskDrains);
    assertThat(drains.get() > 0).as("a server was drained").isEqualTo(drainsServers());
    assertThat(diskDrains.get() > 0).as("a disk was drained").isEqualTo(drainsDisks());
  }
}
