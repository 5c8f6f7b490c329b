package io.distfs.server;

import io.distfs.rules.row.Level;
import io.distfs.server.assembly.Closing;
import io.distfs.server.assembly.MonitoringServices;
import io.distfs.server.assembly.ServerNetwork;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.assembly.ServerWiring;
import io.distfs.server.assembly.ServerWiring.Wired;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.membership.FirstContact;
import io.distfs.server.metadata.LastChanges;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.rebuild.DamageWatch;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.http.Endpoints;
import io.distfs.shared.http.Route;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Listener;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A whole server, as {@link ServerWiring} puts it together. Closed in the reverse order; {@link
 * #close} is to be called once.
 *
 * <p>What its parts take of memory is summed up in {@code docs/operations/sizing.md}.
 */
public final class ServerAssembly implements AutoCloseable {

  /** Who is the next leader has to catch up first, which takes milliseconds as a rule. */
  private static final Duration HAND_OVER_MAX = Duration.ofSeconds(3);

  private final ServerSettings settings;
  private final int levelHighest;
  private final Consumer<Throwable> onFailure;
  private final Closing closing = new Closing();

  private final ServerNetwork network;
  private final ServerWiring wiring;
  private final Metrics metrics = new Metrics();
  private final Map<String, Route> routes =
      new ConcurrentHashMap<>(Endpoints.of(metrics, this::whyNotReady));

  /** As formatted; it may get another number before it is wired. */
  private final ServerInfo formatted;

  /** Null where this server knows from the start who it is. */
  private final @Nullable FirstContact contact;

  private final CompletableFuture<Void> blocksOpened = new CompletableFuture<>();
  private volatile @Nullable Wired wired;

  private ServerAssembly(
      ServerSettings settings,
      int levelHighest,
      ServerParts parts,
      DamageWatch damage,
      Consumer<Throwable> onFailure) {
    this.settings = settings;
    this.levelHighest = levelHighest;
    this.onFailure = onFailure;
    try {
      DataFolder folder = closing.add("data folder", DataFolder.open(settings.data()));
      formatted = folder.self();
      network = new ServerNetwork(settings, parts.platform(), folder);
      wiring =
          new ServerWiring(
              new ServerWiring.Parts(
                  settings,
                  levelHighest,
                  parts,
                  damage,
                  onFailure,
                  closing,
                  metrics,
                  routes,
                  blocksOpened),
              network);
      if (folder.isNew() && folder.isOneOfSeveral()) {
        network.requireAddress(formatted); // the others know no other to begin with
        MonitoringServices.reportNoLeader(folder, metrics, routes);
        contact = contact(folder);
      } else {
        contact = null;
        wired = wiring.assemble(folder, null);
      }
    } catch (RuntimeException | Error e) {
      closing.close();
      throw e;
    }
  }

  /**
   * Starts a server on a formatted folder; when this returns it takes requests, but for blocks,
   * which come with {@link #blocksOpened}.
   *
   * @param onFailure told when the server has stopped by itself for good: the process should end
   * @throws FsException with what is wrong and what to do: folder not formatted, in use, of another
   *     cluster; address in use, or not this server's
   */
  public static ServerAssembly start(ServerSettings settings, Consumer<Throwable> onFailure) {
    return start(settings, ServerParts.USUAL, onFailure);
  }

  /** As {@link #start(ServerSettings, Consumer)} with parts of the caller's. */
  public static ServerAssembly start(
      ServerSettings settings, ServerParts parts, Consumer<Throwable> onFailure) {
    return start(settings, parts, new DamageWatch(0), onFailure);
  }

  /** For a caller that acts on damage to the metadata. */
  public static ServerAssembly start(
      ServerSettings settings,
      ServerParts parts,
      DamageWatch damage,
      Consumer<Throwable> onFailure) {
    return new ServerAssembly(settings, Level.HIGHEST, parts, damage, onFailure);
  }

  /**
   * As {@link #start(ServerSettings, Consumer)}, as a program of an earlier version would.
   *
   * @param levelHighest the highest level it is to know
   */
  static ServerAssembly start(
      ServerSettings settings, int levelHighest, Consumer<Throwable> onFailure) {
    return new ServerAssembly(
        settings, levelHighest, ServerParts.USUAL, new DamageWatch(0), onFailure);
  }

  /** Has a server without a memory ask the others who it is, and begin when it knows. */
  private FirstContact contact(DataFolder folder) {
    MetadataState.requireKnown(folder.level(), levelHighest);
    Identity identity = Identity.server(folder.map().cluster(), folder.self().id());
    FirstContact asking =
        new FirstContact(folder, closing.add("first contact", network.client(identity)));
    Listener transport = closing.add("first transport", network.listen(asking.reception()));
    blocksOpened.complete(null); // it has none, and the others may be started after it
    asking.begin(
        known -> {
          try {
            wired = wiring.assemble(known, transport);
          } catch (RuntimeException | Error e) { // nobody waits for the end of this thread
            onFailure.accept(e);
          }
        });
    return asking;
  }

  /** This server, as far as it knows: one without a memory may get another number. */
  public ServerInfo self() {
    Wired now = wired;
    return (now == null ? formatted : now.self()).at(settings.here());
  }

  /**
   * Completes when this server answers for its blocks, too; exceptionally with the FsException that
   * {@code onFailure} is told, when it never will.
   */
  public CompletableFuture<Void> blocksOpened() {
    return blocksOpened;
  }

  /** Whether this server leads and knows its own space: then clients get everything from it. */
  public boolean isReady() {
    Wired now = wired;
    if (now == null
        || !now.catchUp().isDone()
        || !now.raft().isLeader()
        || !now.blocks().isOpen()) {
      return false;
    }
    if (now.board().last(now.self().id()) == null) {
      now.reporter().run(); // without waiting for the next round
    }
    return true;
  }

  /** What to serve over HTTP. A server that still waits for its peers adds routes later. */
  public Map<String, Route> routes() {
    return Collections.unmodifiableMap(routes);
  }

  /** This server's metrics; a mount in the same process may add its own. */
  public Metrics metrics() {
    return metrics;
  }

  private @Nullable String whyNotReady() {
    Wired now = wired;
    if (now != null && !now.catchUp().isDone()) {
      return now.catchUp().explain();
    }
    if (now == null || now.raft().leader() == null) {
      return "no leader";
    }
    if (!now.raft().isCaughtUp()) {
      return "catching up with the leader";
    }
    return now.blocks().isOpen() ? null : "opening the block files";
  }

  /** Takes a snapshot of the state now, so that the Raft log before the last one can go. */
  CompletableFuture<Void> snapshot() {
    return Objects.requireNonNull(wired, "has not begun").raft().snapshot();
  }

  /**
   * Before an orderly stop: waits some seconds at most for what mounts have dirty, and for the
   * stores to record it.
   */
  public void awaitLastChanges() {
    Wired now = wired;
    if (now != null) {
      LastChanges.await(now.state());
      now.fences().recordLast();
    }
  }

  /** Lets another server lead, takes no more requests, then ends everything in order; bounded. */
  @Override
  public void close() {
    if (contact != null) {
      contact.close();
    }
    handOver();
    closing.close();
  }

  /** With a damaged log it runs on, but starts again only once the others have a quorum. */
  public boolean canRestartWith(Set<ServerId> others) {
    Wired now = wired;
    return now == null
        || now.raft().group().hasQuorum(others)
        || now.raft().verifyLog(() -> false) == null;
  }

  /** Lets another server lead, if this one does; waits some seconds at most. */
  public void handOver() {
    Wired now = wired;
    if (now != null) {
      now.raft().handOver(HAND_OVER_MAX);
    }
  }
}
