package io.distfs.client.vfs;

import io.distfs.client.call.ServerCalls;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The client of a mount that writes behind, and that a successor can replace. Not thread-safe. */
final class TestDaemon {
  /** Never connected: a resumable client needs one for its probe. */
  private static final NettyRpcClient RPC =
      new NettyRpcClient(Identity.client(), ServerTrust.own());

  private final FakeCluster cluster;
  private final HurriedClock clock;
  private final List<Path> rescueDirectories;
  private int incarnation;
  private volatile int lastKilled = -1;

  MemoryJournal journal = new MemoryJournal();
  ResumableClient resumable;
  DistfsVfs vfs;

  /** Connects, and stops the clock, so that nothing is flushed for its age. */
  TestDaemon(FakeCluster cluster, HurriedClock clock, Path... rescueDirectories) {
    this.cluster = cluster;
    this.clock = clock;
    this.rescueDirectories = List.of(rescueDirectories);
    ClientAssembly.Assembled parts = assemble();
    resumable = new ResumableClient(parts, RPC);
    vfs = parts.connect(MetadataClient::connect);
    TestClient.takeLeases(vfs, _ -> {});
    clock.run(0);
  }

  /** Returns what a successor finds. The daemon's threads go on, but reach no server any more. */
  MemoryJournal kill() {
    lastKilled = incarnation;
    return journal.copy();
  }

  /** Ends this daemon, and starts a successor that inherits these records. */
  ResumableClient.Reopened replace(MemoryJournal left) {
    lastKilled = incarnation;
    resumable.leave();
    journal = left;
    incarnation++;
    ClientAssembly.Assembled parts = assemble();
    resumable = new ResumableClient(parts, RPC).asSuccessor();
    vfs = parts.vfs();
    TestClient.takeLeases(vfs, _ -> {});
    ResumableClient.Reopened reopened = resumable.inherit(state());
    resumable.resume(reopened);
    return reopened;
  }

  InheritedState state() {
    return new InheritedState(incarnation, List.copyOf(journal.records().values()));
  }

  private ClientAssembly.Assembled assemble() {
    return ClientAssembly.assemble(
        ClientSettings.defaults(cluster.addresses(), "test")
            .withWriteBehind(true)
            .withRescueDirectories(rescueDirectories),
        new ClientAssembly.Outside(
            callsOf(incarnation), FakeCluster.placement(), clock, cluster.addresses()),
        journal);
  }

  private ServerCalls callsOf(int caller) {
    return (ServerCalls)
        Proxy.newProxyInstance(
            ServerCalls.class.getClassLoader(),
            new Class<?>[] {ServerCalls.class},
            (_, method, arguments) ->
                caller <= lastKilled && method.getReturnType().equals(CompletableFuture.class)
                    ? CompletableFuture.failedFuture(new FsException(Errno.EHOSTDOWN, "killed"))
                    : MethodHandles.lookup()
                        .unreflect(method)
                        .bindTo(cluster)
                        .invokeWithArguments(arguments));
  }
}
