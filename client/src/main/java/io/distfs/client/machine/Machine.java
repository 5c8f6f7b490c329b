package io.distfs.client.machine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.Supported;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.Empty;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This machine as servers on others know it: by a key, which counts once somebody has shown a
 * token, or a server of this machine vouches for it. That one does so for root and its own account,
 * and only when another machine is first to be reached: most programs stay on theirs. Thread-safe.
 */
@Supported
public final class Machine {
  private static final Logger LOG = LoggerFactory.getLogger(Machine.class);
  private static final Path OF_ROOT = Path.of("/etc/distfs/key.p12");
  private static final Path OF_USERS = Path.of(".config/distfs/key.p12");

  /** Between two tries to be let in; whoever needs it tries to connect several times a second. */
  private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** So long the server beside this program may need to begin, and its cluster to have a leader. */
  private static final int TRIES_MAX = 200;

  private static final Duration HEAD_START = Duration.ofSeconds(3);

  private static final String NO_KEY =
      "run 'distfs token mount' on a server, and pass the token to 'distfs-mount"
          + " --token-file'";

  private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\..*|::1");

  private final Path file;
  private final KnownServers known;
  private final List<HostPort> servers;
  private final String serverUser;
  private final ServerDiscovery discovery;

  /** Those of {@link #servers} that can stand for a cluster; a loopback port may serve any. */
  private final List<HostPort> seeds;

  /** Held while a server is asked, for some seconds at most. */
  private final ReentrantLock comingIn = new ReentrantLock();

  @GuardedBy("comingIn")
  private Entry entry = Entry.NOT_TRIED;

  @GuardedBy("comingIn")
  private long triedNanos;

  private volatile @Nullable NodeKey key;
  private volatile Runnable onKeyLoaded = () -> {};

  /** Whether a thread sees to it that this machine comes in, or has done so. */
  private final AtomicBoolean preparing = new AtomicBoolean();

  /** By way of a server on this machine. */
  private enum Entry {
    NOT_TRIED,
    /** There is one, which cannot do it now. */
    LATER,
    /** There is none, or not for this account: only a token helps. */
    CLOSED,
    IN
  }

  /**
   * With the key of a file, which is made when it is first needed.
   *
   * @param servers of the cluster that is to be reached
   * @param serverUser whose servers on this machine are believed, besides root's and one's own
   */
  public Machine(Path file, List<HostPort> servers, String serverUser) {
    this(file, servers, serverUser, KnownServers.load(serversBeside(file)), null);
  }

  Machine(
      Path file,
      List<HostPort> servers,
      String serverUser,
      KnownServers known,
      @Nullable NodeKey key) {
    this.file = file;
    this.known = known;
    this.key = key;
    this.servers = List.copyOf(servers);
    this.serverUser = serverUser;
    this.seeds =
        servers.stream().filter(server -> !LOOPBACK.matcher(server.host()).matches()).toList();
    this.discovery = new ServerDiscovery(known, this::key);
  }

  /** Where a key lies unless told otherwise: the machine's for root, else one's own. */
  public static Path usualKey() {
    return Accounts.own() == Accounts.ROOT
        ? OF_ROOT
        : Path.of(System.getProperty("user.home")).resolve(OF_USERS);
  }

  /** The servers a key has got to know stand beside it. */
  public static Path serversBeside(Path key) {
    String name = key.getFileName().toString();
    return key.resolveSibling(name.replaceFirst("\\.p12$", "") + "-servers.json");
  }

  /** The given addresses of a cluster, followed by those that this machine has learned since. */
  public List<HostPort> withLearned(List<HostPort> given) {
    List<HostPort> learned = known.addressesFor(given);
    // No key is checked on this machine, so an address of it does not identify a cluster.
    return given.containsAll(learned) || given.stream().allMatch(ServersHere::isHere)
        ? List.copyOf(given)
        : Stream.concat(
                given.stream(), learned.stream().filter(server -> !ServersHere.isHere(server)))
            .distinct()
            .toList();
  }

  /**
   * Contacts the given servers before the learned ones; blocks for a few seconds at most. A
   * transport keeps to the first cluster it meets, and after a recovery a learned address may still
   * serve the old one.
   */
  public void meetGivenFirst(NettyRpcClient rpc) {
    if (rpc.cluster() != null || servers.containsAll(withLearned(servers))) {
      return;
    }
    CompletableFuture<Boolean> met = new CompletableFuture<>();
    CompletableFuture<?>[] asked =
        servers.stream()
            .map(
                server ->
                    rpc.question(server, ClusterRpcs.CLUSTER, Empty.MESSAGE, HEAD_START)
                        .thenRun(() -> met.complete(true)))
            .toArray(CompletableFuture[]::new);
    Object _ =
        CompletableFuture.anyOf(met, CompletableFuture.allOf(asked).handle((_, _) -> false)).join();
  }

  /** The servers of the only cluster that a key is registered with; empty if none or several. */
  public static List<HostPort> onlyCluster(Path key) {
    List<List<HostPort>> clusters =
        KnownServers.load(serversBeside(key)).addresses().stream()
            .filter(each -> !each.isEmpty())
            .toList();
    return clusters.size() == 1 ? clusters.getFirst() : List.of();
  }

  /**
   * Whether a server that was refused for its unknown key is trusted now. Waits for the known
   * servers' word.
   */
  public boolean hasDiscoveredServer() {
    return discovery.inquiry().join();
  }

  /** What this machine proves; made where there is none. */
  NodeKey key() {
    NodeKey there = key;
    if (there == null) {
      there = NodeKey.loadOrMake(file);
      key = there;
      onKeyLoaded.run();
    }
    return there;
  }

  @Nullable NodeKey loadedKey() {
    return key;
  }

  private boolean hasKey() {
    return key != null || Files.isReadable(file);
  }

  void onChange(Runnable listener) {
    onKeyLoaded = listener;
    known.onChange(listener);
  }

  /** Whom it believes. */
  KnownServers known() {
    return known;
  }

  /** Whose servers on this machine it believes. */
  ServerTrust trust() {
    return ServerTrust.user(serverUser);
  }

  /**
   * What a connection to another machine needs. Blocks while a server of this machine lets this one
   * in, where that is needed.
   *
   * @throws FsException EACCES without a key, with what to do
   */
  public ClientTls tls() {
    if (!comesInHere() && !hasKey()) {
      throw new FsException(
          Errno.EACCES,
          "a key is needed for a remote server; run 'distfs token mount' on a server,"
              + " and pass the token to 'distfs-mount --token-file'");
    }
    return new ClientTls(key(), discovery::isServer);
  }

  /** Whether a server of this machine vouches for it; who may not enter its folder gets a no. */
  boolean comesInHere() {
    comingIn.lock();
    try {
      long now = System.nanoTime();
      if (entry == Entry.NOT_TRIED || (entry == Entry.LATER && now - triedNanos >= AGAIN_NANOS)) {
        triedNanos = now;
        entry = servers.stream().anyMatch(ServersHere::isHere) ? comeIn() : Entry.CLOSED;
      }
      return entry == Entry.IN;
    } finally {
      comingIn.unlock();
    }
  }

  private Entry comeIn() {
    try (NettyRpcClient rpc = new NettyRpcClient(Identity.tool(), trust())) {
      ServersHere here = new ServersHere(rpc, servers);
      here.requireEntry(); // before a key is made in vain
      AdminRequest wish = new AdminRequest.AddMount(key().id(), hostName());
      AdminAnswer answer = here.ask(AdminRpcs.ADMIN, wish);
      if (!(answer instanceof AdminAnswer.Enrolled(EnrolReply welcome))) {
        throw new IllegalStateException("answer of the wrong kind: " + answer);
      }
      known.learn(welcome.cluster(), welcome.servers());
      return Entry.IN;
    } catch (FsException e) {
      LOG.debug("no server of this machine lets it in: {}", e.detail());
      return e.errno() == Errno.EACCES ? Entry.CLOSED : Entry.LATER;
    }
  }

  /**
   * What a cluster says of its servers' keys counts from now on, if it has let this machine in.
   * Where there are, or may be, some on other machines, this one comes in before it needs them: by
   * then the one beside it may be the one that is gone.
   */
  public ClusterState heard(ClusterState state) {
    known.follow(state.map().cluster(), state.local().keyed(), seeds);
    if (!state.local().keyed().isEmpty() && preparing.compareAndSet(false, true)) {
      boolean isNeeded = state.map().servers().size() > 1;
      Thread _ = Thread.ofVirtual().name("distfs-coming-in").start(() -> prepare(isNeeded));
    }
    return state;
  }

  private void prepare(boolean isNeeded) {
    for (int i = 0; i < TRIES_MAX && !comesInHere() && !isClosed(); i++) {
      LockSupport.parkNanos(AGAIN_NANOS);
    }
    if (isNeeded && !comesInHere() && !hasKey()) {
      LOG.warn("this mount cannot fail over to remote servers: {}", NO_KEY);
    }
  }

  private boolean isClosed() {
    comingIn.lock();
    try {
      return entry == Entry.CLOSED;
    } finally {
      comingIn.unlock();
    }
  }

  /** Its name, for people. */
  public static String hostName() {
    try {
      // Not InetAddress.getLocalHost, which fails for a name that does not resolve.
      return String.join("", Files.readAllLines(Path.of("/proc/sys/kernel/hostname")));
    } catch (IOException _) {
      return "localhost"; // it does not know its own name
    }
  }
}
