package io.distfs.integration.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.machine.Enrolment;
import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.BitRot;
import io.distfs.integration.harness.Cli;
import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.SpaceCheck;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Servers made by init and join, with a disk and a host each, and the means to harm them. Used by
 * one thread.
 */
final class Ensemble implements AutoCloseable {
  /** The others have XFS. */
  static final int ON_EXT4 = 2;

  private static final int DEVICE_MEBIBYTES = 800;
  private static final String CAPACITY = "200MiB";

  /**
   * For what takes a second or two: on a busy machine Java alone may need half a minute to start.
   */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final String FILLER = "filler";
  private static final Set<Fault.Kind> SPARING_DISKS =
      Set.of(Fault.Kind.PAUSE, Fault.Kind.CUT_OFF, Fault.Kind.DEAF, Fault.Kind.MUTE);

  private final Wires wires;
  private final boolean keepPromises;
  private final List<LoopDevice> devices = new ArrayList<>();
  private final JoinedCluster cluster;
  private final List<JoinedCluster.Server> members = new ArrayList<>();
  private final Set<Integer> ill = new TreeSet<>();
  private boolean isStarted;
  private boolean hadDiskFault;
  private final Map<Integer, ServerProcess> clones = new TreeMap<>();

  private final ScheduledExecutorService manager = Executors.newSingleThreadScheduledExecutor();

  /**
   * Gives them disks below a folder.
   *
   * @param prefix command they run under, usually empty
   * @param keepPromises whether they are the product's, which notice an older copy of a folder
   */
  Ensemble(Path folder, int servers, List<String> prefix, boolean keepPromises) {
    this.keepPromises = keepPromises;
    wires = new Wires(servers);
    cluster = new JoinedCluster(folder, wires.hosts());
    try {
      for (int server = 1; server <= servers; server++) {
        Path disk = folder.resolve("disk" + server);
        devices.add(
            server == ON_EXT4
                ? LoopDevice.ext4(disk, DEVICE_MEBIBYTES)
                : LoopDevice.xfs(disk, DEVICE_MEBIBYTES));
        members.add(cluster.install(server - 1, device(server).mountPoint(), CAPACITY, prefix));
        if (keepPromises && server % 2 == 1) {
          process(server).addDisks();
        }
      }
    } catch (RuntimeException | Error e) {
      devices.forEach(LoopDevice::close);
      wires.close();
      throw e;
    }
  }

  /** Starts them unless they run; returns when one leads. */
  void start() {
    if (isStarted) {
      return;
    }
    isStarted = true;
    JoinedCluster.Server first = cluster.begin(members.getFirst());
    members.stream().skip(1).forEach(member -> cluster.join(first, member));
    Enrolment.ensure(
        Place.machine(addresses()),
        addresses(),
        () -> Shell.ok(List.of("cat", cluster.token(first, "mount").toString())));
    var _ = manager.scheduleWithFixedDelay(this::lookAfter, 1, 1, TimeUnit.SECONDS);
    awaitAllBack();
    settle();
  }

  /** What lies on the disks was made long ago: no power cut takes it, forced or not. */
  void settle() {
    devices.forEach(device -> Shell.ok(List.of("sync", "-f", device.mountPoint().toString())));
  }

  ServerId awaitLeader() {
    try (AdminClient admin = new AdminClient(addresses())) {
      return Awaitility.await()
          .atMost(LIMIT)
          .ignoreExceptionsInstanceOf(FsException.class)
          .until(admin::clusterState, state -> !state.reports().isEmpty())
          .answering();
    }
  }

  List<HostPort> addresses() {
    return wires.addresses();
  }

  List<ServerProcess> servers() {
    return members.stream().map(JoinedCluster.Server::process).toList();
  }

  /** Whether any fault so far may have cost a server a replica. */
  synchronized boolean hadDiskFault() {
    return hadDiskFault;
  }

  synchronized void begin(Fault fault, MetadataRot rot) {
    if (fault.kind() == Fault.Kind.LEADER_METADATA
        || fault.kind() == Fault.Kind.FOLLOWER_METADATA) {
      damageMetadata(fault.kind() == Fault.Kind.LEADER_METADATA, rot);
      return;
    }
    if (fault.kind() != Fault.Kind.CLONE) {
      unsupervise(fault.servers());
    }
    hadDiskFault |= !SPARING_DISKS.contains(fault.kind());
    fault.servers().forEach(server -> begin(fault, server));
  }

  /** Power cuts and kills come in two steps, so that several servers have them at one moment. */
  private void begin(Fault fault, int server) {
    switch (fault.kind()) {
      case KILL -> process(server).kill();
      case POWER_CUT -> {
        device(server).cutPower();
        process(server).kill();
      }
      case PAUSE -> signal("STOP", server);
      case CUT_OFF, DEAF, MUTE -> wire(fault, server, true);
      case FULL_DISK -> fill(server);
      case BIT_ROT ->
          System.out.printf("%d bits flipped%n", BitRot.scatter(process(server), server));
      case READ_ONLY -> device(server).abortJournal();
      case LEADER_METADATA, FOLLOWER_METADATA -> throw new AssertionError("names no server");
      case CLONE -> beginClone(server);
      case NEW_DISK -> {
        process(server).kill();
        remove(process(server).data());
      }
      case OLD_FOLDER -> {
        process(server).kill();
        copy(process(server).data(), aside(server).resolve("data"));
        process(server).start();
      }
    }
  }

  synchronized void end(Fault fault) {
    fault.servers().forEach(server -> end(fault, server));
    supervise(fault.servers());
  }

  private void end(Fault fault, int server) {
    switch (fault.kind()) {
      case KILL -> process(server).start();
      case POWER_CUT -> {
        device(server).remount();
        process(server).start();
      }
      case PAUSE -> signal("CONT", server);
      case CUT_OFF, DEAF, MUTE -> wire(fault, server, false);
      case FULL_DISK -> remove(filler(server));
      case READ_ONLY -> {
        process(server).kill();
        device(server).remount();
        process(server).start();
      }
      case BIT_ROT, LEADER_METADATA, FOLLOWER_METADATA -> {} // the servers repair it
      case CLONE -> endClone(server);
      case NEW_DISK -> replace(server);
      case OLD_FOLDER -> {
        if (keepPromises) {
          // Only now is every log beyond the copy: one that lagged then would call it old too soon.
          awaitAllBack();
          long end = awaitSaid(server, _ -> true).logEnd();
          Introduction _ = awaitSaid(server, said -> said.logEndThere() > end);
        }
        process(server).kill();
        remove(process(server).data());
        copy(aside(server).resolve("data"), process(server).data());
        process(server).start();
      }
    }
  }

  private void damageMetadata(boolean ofLeader, MetadataRot rot) {
    ServerId leader = awaitLeader();
    int server =
        IntStream.rangeClosed(1, devices.size())
            .filter(each -> process(each).id().orElseThrow().equals(leader) == ofLeader)
            .findFirst()
            .orElseThrow();
    ServerProcess victim = process(server);
    hadDiskFault = true; // it restarts, as after a kill
    if (rot == MetadataRot.SNAPSHOT || rot == MetadataRot.TABLES) {
      takeSnapshot(server); // which also flushes the state
    }
    unsupervise(List.of(server));
    if (rot.needsRestart()) {
      victim.kill();
    }
    int files = rot.strike(victim.data());
    System.out.printf("%s of server %d: %d files damaged%n", rot, server, files);
    assertThat(files).isPositive();
    if (rot.needsRestart()) {
      victim.start();
    }
    supervise(List.of(server));
  }

  /** By asking for one as a rebuilding server does: {@code server u16 | needs a commit u8}. */
  private void takeSnapshot(int server) {
    ByteBuffer request =
        ByteBuffer.wrap(new byte[] {(byte) process(server).id().orElseThrow().value(), 0, 0});
    try (NettyRpcClient rpc = clientOf(server)) {
      Awaitility.await()
          .atMost(LIMIT)
          .ignoreExceptionsInstanceOf(FsException.class)
          .until(
              () ->
                  rpc.ask(
                      addresses().get(server - 1),
                      MessageKind.OFFER_SNAPSHOT,
                      request.duplicate(),
                      LIMIT),
              ByteBuffer::hasRemaining);
    }
  }

  private NettyRpcClient clientOf(int server) {
    Path data = process(server).data();
    ClientTls tls = new ClientTls(NodeKey.load(new FolderLayout(data).key()), _ -> true);
    return new NettyRpcClient(DataFolder.identity(data), ServerTrust.own(), null, tls);
  }

  /** What another server says to one in the end; on a busy machine it may not answer at first. */
  private Introduction awaitSaid(int server, Predicate<Introduction> wanted) {
    return Awaitility.await()
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(CompletionException.class)
        .until(() -> saidOf(server), wanted);
  }

  private Introduction saidOf(int server) {
    HostPort other = addresses().get(server % devices.size());
    try (NettyRpcClient rpc = clientOf(server)) {
      return Objects.requireNonNull(rpc.greet(other).join().introduction());
    }
  }

  /**
   * Joins with an empty data directory; the address tells the leader which server that replaces.
   */
  private void replace(int server) {
    process(server).emptyDisks();
    cluster.join(members.get(server % members.size()), members.get(server - 1));
  }

  /**
   * Starts those that have ended by themselves, as systemd does. It has its own lock, because a
   * fault may wait for a quorum that needs such a server.
   */
  private void lookAfter() {
    synchronized (ill) {
      for (int server = 1; server <= devices.size(); server++) {
        if (!ill.contains(server)) {
          process(server).startAgainIfEnded();
        }
      }
    }
  }

  private void unsupervise(Collection<Integer> servers) {
    synchronized (ill) {
      ill.addAll(servers);
    }
  }

  private void supervise(Collection<Integer> servers) {
    synchronized (ill) {
      ill.removeAll(servers);
    }
  }

  private ServerProcess process(int server) {
    return members.get(server - 1).process();
  }

  private LoopDevice device(int server) {
    return devices.get(server - 1);
  }

  /** One that has ended by itself, as of a full disk, is down for that time instead. */
  private void signal(String name, int server) {
    Shell.Output sent =
        Shell.run(LIMIT, List.of("kill", "-" + name, Long.toString(process(server).pid())));
    if (sent.status() != 0 && !process(server).endsWithin(LIMIT)) {
      throw new AssertionError("server " + server + " got no signal: " + sent.text());
    }
  }

  private void wire(Fault fault, int server, boolean cut) {
    List<Integer> others =
        new ArrayList<>(IntStream.rangeClosed(1, devices.size()).boxed().toList());
    others.remove(Integer.valueOf(server));
    if (fault.kind() != Fault.Kind.CUT_OFF) {
      others.add(Wires.CLIENTS);
    }
    for (int other : new TreeSet<>(others)) {
      if (fault.kind() != Fault.Kind.MUTE) {
        wires.cut(other, server, cut);
      }
      if (fault.kind() != Fault.Kind.DEAF) {
        wires.cut(server, other, cut);
      }
    }
  }

  private Path aside(int server) {
    return device(server).mountPoint().resolve("aside");
  }

  /** Every byte of it allocated, as in the original. */
  private static void copy(Path from, Path to) {
    // A running server may rename a file between cp's listing and its stat.
    Shell.bash(
        """
        mkdir -p '%1$s'
        for attempt in {1..10}; do
          if cp -a --sparse=never --reflink=never '%2$s' '%1$s/'; then exec sync -f '%1$s'; fi
          rm -rf '%3$s'
        done
        exit 1
        """
            .formatted(to.getParent(), from, to));
  }

  /** A clone takes over from an original that does not respond yet. */
  private void awaitListening(int server) {
    HostPort address = addresses().get(server - 1);
    Awaitility.await()
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(
            () -> new Socket(InetAddress.getAllByName(address.host())[0], address.port()).close());
  }

  private void beginClone(int server) {
    awaitListening(server);
    copy(process(server).data(), aside(server).resolve("data"));
    // On another host the original's disks are not there. Nor are those of the other servers: a
    // copy of their mounts would keep an aborted filesystem alive through its remount.
    String isolate =
        """
        [ ! -d '%s' ] || mount -t tmpfs none '%1$s'
        for disk in %s; do umount --lazy "$disk"; done
        touch '%s'
        exec "$@"
        """
            .formatted(process(server).diskFolder(), disksOfOthers(server), isolated(server));
    List<String> prefix = List.of("unshare", "-m", "sh", "-ec", isolate, "clone");
    ServerProcess clone =
        cluster.install(members.size() + server - 1, aside(server), CAPACITY, prefix).process();
    clone.start();
    clones.put(server, clone);
    Awaitility.await().atMost(LIMIT).until(() -> Files.exists(isolated(server)));
  }

  private Path isolated(int server) {
    return aside(server).resolve("isolated");
  }

  private String disksOfOthers(int server) {
    return devices.stream()
        .map(LoopDevice::mountPoint)
        .filter(point -> !point.equals(device(server).mountPoint()))
        .map(point -> "'" + point + "'")
        .collect(Collectors.joining(" "));
  }

  /** It finds its original running. */
  private void endClone(int server) {
    ServerProcess clone = Objects.requireNonNull(clones.remove(server));
    boolean ended = clone.endsWithin(LIMIT);
    if (!ended) {
      String jstack = Path.of(System.getProperty("java.home"), "bin", "jstack").toString();
      String threads = Shell.run(LIMIT, List.of(jstack, Long.toString(clone.pid()))).text();
      throw new AssertionError(
          "a clone runs beside its original:\n" + clone.logTail() + "\n" + threads);
    }
    clone.kill();
    remove(aside(server));
  }

  /** For good: a power cut would bring it back. */
  private static void remove(Path path) {
    Shell.bash("rm -rf '%s' && sync -f '%s'".formatted(path, path.getParent()));
  }

  private Path filler(int server) {
    return device(server).mountPoint().resolve(FILLER);
  }

  /** To the last byte, whatever is freed meanwhile. */
  private void fill(int server) {
    String filler = filler(server).toString();
    Shell.bash(
        """
        free=$(df --output=avail -B1 '%1$s' | tail -1)
        fallocate -l "$free" '%2$s' || true
        cat /dev/zero >> '%2$s' 2>/dev/null || true
        """
            .formatted(device(server).mountPoint(), filler));
  }

  /** Returns when each server has come as far as the first one had when this began. */
  void awaitAllBack() {
    long began = System.nanoTime();
    AtomicLong wanted = new AtomicLong();
    try (AdminClient admin = new AdminClient(addresses())) {
      Awaitility.await("all servers back")
          .atMost(LIMIT)
          .ignoreExceptionsInstanceOf(FsException.class)
          .until(() -> admin.clusterState().reports(), told -> areBack(told, began, wanted));
    }
  }

  /** What a server told before does not count: it may have been harmed since. */
  private boolean areBack(List<ClusterState.Member> told, long beganNanos, AtomicLong wanted) {
    long ageMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    long first = told.stream().mapToLong(member -> member.report().appliedIndex()).max().orElse(0);
    wanted.compareAndSet(0, first);
    return told.size() == devices.size()
        && told.stream()
            .allMatch(
                member ->
                    member.ageMillis() < ageMillis
                        && member.report().appliedIndex() >= wanted.get()
                        && !member.report().diskFull());
  }

  /**
   * Returns when all servers are back, have the same state, and find it sound, and every block has
   * its copies.
   */
  void awaitSound() {
    String servers = addresses().stream().map(HostPort::toString).collect(Collectors.joining(","));
    ClusterCheck.assertClean(servers);
    Cli.ok("status", "--wait", "--servers", servers);
  }

  /** Deletes everything. Blocks whose upload a fault cut short are swept when a server starts. */
  void assertAllSpaceReturns() {
    SpaceCheck.assertAllReturns(addresses(), this::restartAll);
  }

  private synchronized void restartAll() {
    synchronized (ill) {
      servers().forEach(ServerProcess::stop);
      servers().forEach(ServerProcess::start);
    }
  }

  @Override
  public void close() {
    manager.close();
    cluster.close();
    devices.forEach(LoopDevice::close);
    wires.close();
  }
}
