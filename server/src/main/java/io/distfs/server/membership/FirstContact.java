package io.distfs.server.membership;

import io.distfs.server.cluster.DataFolder;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.Introduction.Log;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.RequestHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server without a log asks the others who it is: one of a new cluster, or one that takes the
 * place of a lost one and gets a number of its own. Until it knows, it neither votes nor has a
 * state. Thread-safe.
 */
public final class FirstContact implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FirstContact.class);
  private static final long PAUSE_MILLIS = 20;
  private static final Duration ADMISSION_MAX = Duration.ofSeconds(10);

  /** How often the log says what is waited for. */
  private static final long TELL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long TELL_FIRST_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final DataFolder folder;
  private final PeerRpc rpc;
  private final UUID uuid = Scheduler.current().randomUuid();
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean agreed;
  private Thread thread = Thread.currentThread(); // until it begins
  private long tellAtNanos = Scheduler.current().nanos() + TELL_FIRST_NANOS;

  /** Contact for a folder, by way of a client that stays the caller's. */
  public FirstContact(DataFolder folder, PeerRpc rpc) {
    this.folder = folder;
    this.rpc = rpc;
    this.agreed = folder.hasAgreed();
  }

  /** What this server says to who connects meanwhile. */
  public Reception reception() {
    ServerId self = folder.self().id();
    ClusterState.Local local = new ClusterState.Local(folder.level(), null, "", null);
    ClusterState state = new ClusterState(folder.map(), self, null, List.of(), local);
    return new Reception(
        Identity.server(folder.map().cluster(), self),
        peer ->
            new Introduction(
                agreed ? Log.NONE_ANYWHERE : Log.NONE, uuid, folder.level(), "", false),
        handlers(state));
  }

  /** As a server that has not heard of a leader, and whose blocks are away. */
  private static Map<MessageKind, RequestHandler> handlers(ClusterState state) {
    Map<MessageKind, RequestHandler> handlers =
        Routes.unavailable(() -> "this server is still starting");
    Routes routes = new Routes();
    routes.serve(ClusterRpcs.CLUSTER, _ -> state);
    handlers.putAll(routes.networkHandlers());
    return handlers;
  }

  /**
   * Begins to ask.
   *
   * @param known told, on a thread of its own, the folder as the server it is from now on
   */
  public void begin(Consumer<DataFolder> known) {
    thread =
        Scheduler.current()
            .start(
                ThreadKind.PLATFORM,
                "distfs-first-contact",
                () -> {
                  try {
                    findOut().ifPresent(known);
                  } catch (InterruptedException e) {
                    LOG.warn("interrupted while asking the other servers");
                  }
                });
  }

  private Optional<DataFolder> findOut() throws InterruptedException {
    do {
      Map<ServerInfo, Optional<Greeting>> others = greetAll();
      switch (Beginning.next(agreed, others.values())) {
        case VOTE -> {
          return Optional.of(folder);
        }
        case AGREE -> {
          folder.agree(); // first: the others count on it from the moment they hear it
          agreed = true;
        }
        case REPLACE -> {
          Optional<ServerId> number = admission(others);
          if (number.isPresent()) {
            return number.map(given -> folder.become(given, uuid));
          }
        }
        case WAIT -> {
          List<String> silent = silent(others);
          if (!silent.isEmpty()) {
            tell(
                "the first start of a cluster needs all its servers: waiting for "
                    + String.join(", ", silent));
          }
        }
      }
    } while (!Scheduler.current().await(closed, Duration.ofMillis(PAUSE_MILLIS)));
    return Optional.empty();
  }

  private static List<String> silent(Map<ServerInfo, Optional<Greeting>> others) {
    return others.entrySet().stream()
        .filter(each -> each.getValue().isEmpty())
        .map(each -> "server " + each.getKey().id() + " at " + each.getKey().address())
        .toList();
  }

  private void tell(String what) {
    if (Scheduler.current().nanos() - tellAtNanos >= 0) {
      tellAtNanos = Scheduler.current().nanos() + TELL_NANOS;
      LOG.warn("{}", what);
    }
  }

  private Map<ServerInfo, Optional<Greeting>> greetAll() {
    List<ServerInfo> others =
        folder.map().servers().stream()
            .filter(server -> !server.id().equals(folder.self().id()))
            .toList();
    List<CompletableFuture<Optional<Greeting>>> asked = new ArrayList<>();
    for (ServerInfo server : others) {
      asked.add(
          rpc.greet(server.address())
              .handle((answer, error) -> Optional.ofNullable(error == null ? answer : null)));
    }
    Map<ServerInfo, Optional<Greeting>> answers = new LinkedHashMap<>();
    for (int i = 0; i < others.size(); i++) {
      answers.put(others.get(i), asked.get(i).join());
    }
    return answers;
  }

  /** The number the leader gives this folder, whichever of them leads. */
  private Optional<ServerId> admission(Map<ServerInfo, Optional<Greeting>> others) {
    HostPort address = folder.self().address();
    String why = "there is no leader";
    for (Optional<Greeting> other : others.values()) {
      Introduction server = other.map(Greeting::introduction).orElse(null);
      if (server == null || server.adminSocket().isEmpty()) {
        continue;
      }
      try {
        ServerId number =
            AdminCall.ask(
                Path.of(server.adminSocket()),
                AdminRpcs.ADMIT,
                new Mutation.AdmitServer(uuid, address),
                ADMISSION_MAX);
        LOG.warn(
            "this data directory has no log: lost server {} is replaced by this one,"
                + " server {}",
            folder.self().id(),
            number);
        return Optional.of(number);
      } catch (NotLeaderException _) {
        // the next one may
      } catch (FsException e) {
        why = Objects.requireNonNullElse(e.detail(), "");
      }
    }
    tell("this data directory has no log, and is not yet admitted as a replacement: " + why);
    return Optional.empty();
  }

  /** Asks no more; waits for what has begun. Not to be called by who was told. */
  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
