package io.distfs.integration.coherence;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.call.Waiting;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.Vfs;
import io.distfs.integration.harness.EmbeddedSystem;
import io.distfs.integration.harness.Ports;
import io.distfs.server.ServerAssembly;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.transport.OtherUsers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A real server and real clients in this process, with one file that has two names in one folder.
 * Directed by one thread; calls of players may run on others.
 */
final class Stage implements AutoCloseable {
  static final FileName FOLDER = FileName.of("folder");
  static final FileName NAME = FileName.of("second");
  static final Duration WAIT_MAX = Duration.ofSeconds(40);

  /**
   * A call that takes longer is taken to wait. If it is only slow, a bug is missed, never made up.
   */
  private static final Duration MOMENT = Duration.ofSeconds(1);

  /** Between the server and its log. */
  final Wire log = new Wire();

  /** Takes no leases, so its changes leave none behind. */
  final Player plain;

  final InodeId folder;
  final InodeId file;
  private final ServerSettings settings;
  private final List<Player> mounts = new ArrayList<>();
  private final List<CompletableFuture<Void>> calls = new ArrayList<>();
  private final List<Notes> notes = new CopyOnWriteArrayList<>();
  private final AtomicInteger modes = new AtomicInteger();
  private ServerAssembly server;

  Stage(Path data, Duration session) {
    HostPort address = new HostPort("127.0.0.1", Ports.free(1).getFirst());
    settings =
        new ServerSettings(data, address, 0, 0, StoreSettings.DEFAULT, session, OtherUsers.REFUSED);
    Formatter.format(
        data, Formatter.newCluster(List.of(address), 1, Instant.now()), new ServerId(1));
    server = serve(settings, log);
    plain = new Player(this, ClientSettings.defaults(List.of(address), "without leases"));
    folder = make(plain.vfs, InodeId.ROOT, FOLDER, 040755);
    file = make(plain.vfs, folder, FileName.of("first"), 0100644);
    plain.link();
    plain.chmod();
  }

  private static ServerAssembly serve(ServerSettings settings, Wire log) {
    ServerParts parts =
        new ServerParts() {
          @Override
          public RaftEngine engine(RaftEngine usual) {
            return log.to(RaftEngine.class, usual);
          }
        };
    return ServerAssembly.start(settings, parts, Throwable::printStackTrace);
  }

  private static InodeId make(Vfs vfs, InodeId parent, FileName name, int mode) {
    return vfs.makeNode(parent, name, NewMode.of(mode), 0, Credentials.ROOT).inode();
  }

  /** One more client that takes leases and writes behind. */
  Player mount(String name) {
    ClientSettings usual = ClientSettings.defaults(List.of(settings.listen()), name);
    Player player = new Player(this, usual.withWriteBehind(true));
    mounts.add(player);
    Wire.Hold first = player.wire.hold(AwaitRecall.class);
    player.vfs.onInvalidate(player);
    first.awaitOne(); // it asks for recalls once it takes leases
    first.release();
    return player;
  }

  AdminSession admin() {
    return new AdminSession(List.of(settings.listen()), "admin");
  }

  int nextMode() {
    return modes.incrementAndGet();
  }

  /** For one call. */
  Notes notes(String where) {
    Notes one = new Notes(where);
    notes.add(one);
    return one;
  }

  /** The server starts anew, and knows only what is on its disk. */
  void newLeader() {
    server.close();
    server = serve(settings, log);
  }

  /** Makes a call on a thread of its own. */
  void begin(Runnable call) {
    calls.add(CompletableFuture.runAsync(call, Thread::startVirtualThread));
  }

  /** Makes a call that may have to wait for what is held up, and goes on without it then. */
  void attempt(Runnable call) {
    begin(call);
    allowAMoment();
  }

  /** For the call that was begun last to return, if it can. */
  void allowAMoment() {
    Waiting.until(
        calls.getLast().copy().completeOnTimeout(null, MOMENT.toMillis(), TimeUnit.MILLISECONDS));
  }

  /** Whether the call that was begun last has. */
  boolean hasReturned() {
    return calls.getLast().isDone();
  }

  void awaitCalls() {
    for (CompletableFuture<Void> call : calls) {
      Void _ = Waiting.on(call, WAIT_MAX, "a call");
    }
  }

  /** All messages arrive, all is committed, and all look once more. Throws what a call has. */
  Verdict verdict() {
    releaseAll();
    awaitCalls();
    mounts.forEach(mount -> mount.vfs.syncAll());
    mounts.forEach(Player::stat);
    return Verdict.of(notes);
  }

  private void releaseAll() {
    log.releaseAll();
    mounts.forEach(mount -> mount.wire.releaseAll());
  }

  @Override
  public void close() {
    try (ServerAssembly _ = server) {
      releaseAll();
      mounts.forEach(mount -> EmbeddedSystem.end(mount.vfs));
      EmbeddedSystem.end(plain.vfs);
    }
  }
}
