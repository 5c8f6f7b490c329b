package io.distfs.server.metadata;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.query.AccessReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.server.assembly.MetadataServices;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.lease.FairGrantPolicy;
import io.distfs.server.lease.LeaseManager;
import io.distfs.server.session.ReadOnlyThrottle;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.route.Call;
import io.distfs.shared.route.Routes;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A leader's metadata services over a real store, with a fake clock and no threads. */
public final class SimulatedLeader implements AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final ByteString SECRET = Token.sha256(ByteString.of("a secret"));

  /** What each server reports as free. */
  public long freeBytes = 1L << 40;

  /** While set, tasks for the reader threads are dropped. */
  public boolean isPoolPaused;

  private long nanos;
  private long index;
  private int keys;
  private final ScriptedRaft raft = new ScriptedRaft();
  private final ReportBoard board = new ReportBoard(() -> nanos);
  final RocksDbMetaStore store;
  private final MetadataState state;
  private final MetadataServices metadata;
  private final Map<MessageKind, RequestHandler> handlers;

  /** A machine's key. */
  public record Sender(KeyId key, KeyHolder holder) {}

  public SimulatedLeader(Path directory) {
    store = RocksDbMetaStore.open(directory, StoreSettings.DEFAULT);
    state = MetadataState.open(store, Clusters.ofThree(), Level.HIGHEST);
    var parts =
        new MetadataContext(
            raft,
            state,
            board,
            task -> {
              if (!isPoolPaused) {
                task.run();
              }
            },
            Runnable::run,
            () -> Clusters.CREATED.plusSeconds(Duration.ofNanos(nanos).toSeconds()),
            () -> nanos,
            TIMEOUT);
    metadata = new MetadataServices(parts, Runnable::run, FairGrantPolicy::new);
    Routes routes = new Routes();
    metadata.registerFilesystem(routes);
    ReadOnlyThrottle throttle = new ReadOnlyThrottle(() -> nanos);
    handlers = routes.networkHandlers(throttle::limit);
    state.leadershipBegan(1);
    tick();
  }

  public Sender enrol(Token.Role role) {
    KeyId key = new KeyId(Token.sha256(ByteString.of("key " + keys++)));
    Outcome token = change(new AccessChange.MakeToken(SECRET, role, 60, 1));
    int number = (int) ((Result.Granted) token.result()).first();
    Outcome _ = change(new AccessChange.Enroll(number, SECRET, key, "machine"));
    return new Sender(key, new KeyHolder.Mount(role == Token.Role.READ_ONLY_MOUNT));
  }

  /** A key that is confined to a tree. */
  public Sender enrol(Scope scope) {
    var _ = metadata.commands().propose(new Mutation.IndexLinks());
    KeyId key = new KeyId(Token.sha256(ByteString.of("key " + keys++)));
    var make = new AccessChange.MakeToken(SECRET, Token.Role.MOUNT, 60, 1);
    Outcome token = change(new AccessChange.MakeScopedToken(make, scope, SECRET));
    int number = (int) ((Result.Granted) token.result()).first();
    Outcome _ = change(new AccessChange.Enroll(number, SECRET, key, "machine"));
    KnownKey known = Objects.requireNonNull(new AccessReader(store).key(key));
    return new Sender(key, Objects.requireNonNull(known.holder()));
  }

  /** One request of {@code distfs mounts evict}; true once nothing is left of the session. */
  public boolean evict(SessionId session) {
    CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
    var request =
        new Request(
            MessageKind.EVICT, AdminRpcs.EVICT.encodeRequest(session), Payload.empty(), null, null);
    metadata
        .inspect()
        .evict(session, new Call<>(AdminRpcs.EVICT, request, new FutureResponder(response)));
    commit();
    return AdminRpcs.EVICT.decodeResponse(response.resultNow()).isEmpty();
  }

  private Outcome change(AccessChange change) {
    var outcome = metadata.commands().propose(new Mutation.Access(change));
    commit();
    return outcome.resultNow();
  }

  LeaseManager desk() {
    return metadata.leases();
  }

  public StateFacts facts() {
    return new StateFacts(store);
  }

  /** A second passes, with one round of each background task. */
  public void tick() {
    nanos += Duration.ofSeconds(1).toNanos();
    for (int server = 1; server <= 3; server++) {
      long capacity = 1L << 40;
      board.put(
          new ServerReport(
              new ServerId(server), capacity, capacity - freeBytes, 0, index, 0, false));
    }
    metadata.leases().tick();
    metadata.runDuties();
    commit();
  }

  /** Sends a request; nothing is committed, and no read barrier passes. */
  public CompletableFuture<ByteBuffer> send(Sender from, MessageKind kind, ByteBuffer header) {
    CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
    Request request = new Request(kind, header, Payload.empty(), from.key, from.holder);
    try {
      Objects.requireNonNull(handlers.get(kind)).handle(request, new FutureResponder(response));
    } catch (FsException e) {
      response.completeExceptionally(e);
    }
    return response;
  }

  /** The response to a request; its failure is thrown. */
  public ByteBuffer call(Sender from, MessageKind kind, ByteBuffer header) {
    CompletableFuture<ByteBuffer> response = send(from, kind, header);
    commit();
    if (response.isCompletedExceptionally()) {
      throw (FsException) response.exceptionNow();
    }
    return response.resultNow();
  }

  public void commit() {
    while (!raft.proposals.isEmpty() || !raft.barriers.isEmpty()) {
      ScriptedRaft.Proposal next = raft.proposals.poll();
      if (next != null) {
        next.fate().complete(state.apply(++index, BatchCodec.encode(next.batch())));
      } else {
        raft.barriers.remove().complete(null);
      }
    }
  }

  @Override
  public void close() {
    store.close();
  }

  private record FutureResponder(CompletableFuture<ByteBuffer> response) implements Responder {
    @Override
    public void reply(ByteBuffer header, Payload payload) {
      response.complete(header);
    }

    @Override
    public void fail(Errno errno, String message) {
      response.completeExceptionally(new FsException(errno, message));
    }

    @Override
    public void redirect(@Nullable ServerId leader) {
      throw new AssertionError("redirected to " + leader);
    }
  }
}
