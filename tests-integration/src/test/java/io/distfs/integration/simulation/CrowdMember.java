package io.distfs.integration.simulation;

import io.distfs.client.call.Waiting;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.ThreadKind;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.KeepAliveCodec;
import io.distfs.shared.wire.LeaseCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A client in a process of its own, which is idle between the calls that other threads give it. */
final class CrowdMember {
  private static final byte[] CONTENT = {1, 2, 3};

  final Host host;
  final SimulatedProcess process;

  /** The orphans that it has reported as held, without ever having been stale before. */
  final Set<InodeId> reported = new HashSet<>();

  boolean wasStale;
  boolean hasLostSession;

  private final SimulatedKernel kernel;

  enum Type {
    MOUNT,
    WITHOUT_LEASES,
    /** Its keep-alives carry no orphan position, as those of version 0.3. */
    OLD_MOUNT,
    WITHOUT_WRITE_BEHIND
  }

  /** Returns when it is connected. */
  CrowdMember(Cluster cluster, int number, Type type) {
    this(cluster, new Host("c" + number), type);
  }

  /** On a host that may have a key. */
  CrowdMember(Cluster cluster, Host host, Type type) {
    this.host = host;
    process = new SimulatedProcess(cluster.simulator, host.name, Duration.ZERO);
    kernel = inProcess(() -> connect(cluster, type));
    cluster.witness.onCommand(
        command ->
            committed(command, session -> cluster.witness.clientOf(session).equals(host.name)));
  }

  private SimulatedKernel connect(Cluster cluster, Type type) {
    var rpc = new SimulatedRpc(cluster.network, host, Identity.client());
    if (type == Type.OLD_MOUNT) {
      rpc.rewrite = CrowdMember::withoutPosition;
    }
    Vfs vfs = SimulatedMount.connect(cluster, rpc, type != Type.WITHOUT_WRITE_BEHIND);
    var connected = new SimulatedKernel(vfs, Duration.ZERO);
    if (type != Type.WITHOUT_LEASES) {
      connected.vfs.onInvalidate(connected);
    }
    return connected;
  }

  private static ByteBuffer withoutPosition(MessageKind kind, ByteBuffer header) {
    if (kind == MessageKind.LEASED_KEEP_ALIVE) {
      LeasedKeepAlive sent = LeaseCodec.KEEP_ALIVE.decode(header);
      return LeaseCodec.KEEP_ALIVE.encode(
          new LeasedKeepAlive(
              sent.session(),
              sent.generation(),
              sent.clean(),
              sent.takesContentLeases(),
              KeepAlive.NO_POSITION,
              false,
              sent.takesRecallReasons()));
    }
    return kind == MessageKind.KEEP_ALIVE
        ? KeepAliveCodec.REQUEST.encode(
            new KeepAlive(KeepAliveCodec.REQUEST.decode(header).session()))
        : header;
  }

  private void committed(Command command, Predicate<SessionId> isOwn) {
    switch (command.mutation()) {
      case Mutation.MarkStale mark -> wasStale |= isOwn.test(mark.session());
      case Mutation.ExpireSession end -> hasLostSession |= isOwn.test(end.expired());
      case Mutation.ReportHeld report when !wasStale && isOwn.test(command.session()) ->
          reported.addAll(report.held());
      case Mutation.OpenSession open when open.client().equals(ByteString.of(host.name)) ->
          hasLostSession = true;
      default -> {}
    }
  }

  private <T> T inProcess(Supplier<T> work) {
    return Waiting.onTransfer(
        CompletableFuture.supplyAsync(
            work, task -> process.start(ThreadKind.VIRTUAL, "caller", task)));
  }

  <T> T call(Function<Vfs, T> work) {
    return inProcess(() -> work.apply(kernel.vfs));
  }

  void run(Consumer<Vfs> work) {
    boolean _ =
        call(
            vfs -> {
              work.accept(vfs);
              return true;
            });
  }

  /** A durable, closed file. */
  InodeId create(InodeId directory, String name) {
    return call(
        vfs -> {
          Vfs.OpenFile file =
              vfs.create(
                  directory,
                  FileName.of(name),
                  SimulatedKernel.FILE,
                  SimulatedKernel.READ_WRITE,
                  Credentials.ROOT);
          try {
            int _ = kernel.write(file, 0, CONTENT);
            vfs.sync(file, false);
            return file.inode();
          } finally {
            vfs.release(file);
          }
        });
  }

  Vfs.OpenFile open(InodeId inode) {
    return call(vfs -> vfs.open(inode, 0, Credentials.ROOT));
  }

  void unlink(InodeId directory, String name) {
    run(vfs -> vfs.unlink(directory, FileName.of(name), Credentials.ROOT));
  }
}
