package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.DistfsFilesystem;
import io.distfs.client.machine.Machine;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.message.WithdrawLock;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.KeepAliveCodec;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.LockCodec;
import io.distfs.shared.wire.OutcomeCodec;
import io.distfs.shared.wire.RecallCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A program of {@link LimitedMountsIT}, on the host with the read-only key. */
public final class ReadOnlyClient {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int O_RDWR = 2;
  private static final FileLock SHARED =
      new FileLock(FileLock.Kind.RECORD, FileLock.Mode.SHARED, 0, 9, 1, 1);
  private static final FileLock EXCLUSIVE =
      new FileLock(FileLock.Kind.RECORD, FileLock.Mode.EXCLUSIVE, 0, 9, 1, 1);

  private final HostPort server;
  private final NettyRpcClient rpc;
  private final SessionId session;
  private long sequence;

  private ReadOnlyClient(HostPort server, NettyRpcClient rpc) {
    this.server = server;
    this.rpc = rpc;
    Outcome opened =
        send(Command.system(new Mutation.OpenSession(UUID.randomUUID(), ByteString.EMPTY)));
    this.session = ((Result.SessionOpened) opened.result()).session();
  }

  /** The arguments are the server, and the file of another key, which may write. */
  public static void main(String[] arguments) {
    HostPort server = HostPort.parse(arguments[0]);
    InodeId file = useLibrary(arguments[0]);
    openForWritingIsRefused(server, file);
    try (NettyRpcClient readOnly = connect(server, Machine.usualKey());
        NettyRpcClient writable = connect(server, Path.of(arguments[1]))) {
      ReadOnlyClient reader = new ReadOnlyClient(server, readOnly);
      ReadOnlyClient writer = new ReadOnlyClient(server, writable);
      reader.changesAreRefused(file);
      reader.sessionIsRefused(writer.session);
      writer.sessionIsRefused(reader.session);
      reader.sessionIsRefused(new SessionId(1)); // of the mount on the server's host, without a key
      assertThat(reader.mutate(new Mutation.CloseSession())).isEqualTo(Errno.OK);
      assertThat(writer.mutate(new Mutation.CloseSession())).isEqualTo(Errno.OK);
    }
  }

  private static void openForWritingIsRefused(HostPort server, InodeId file) {
    ClientSettings settings = ClientSettings.defaults(List.of(server), "reader");
    try (Vfs vfs =
        DistfsClient.connect(settings.withMachine(machine(server, Machine.usualKey())))) {
      refused(Errno.EROFS, () -> vfs.open(file, O_RDWR, Credentials.ROOT));
    }
  }

  private static Machine machine(HostPort server, Path key) {
    return new Machine(key, List.of(server), ClientSettings.SERVER_USER_DEFAULT);
  }

  private static NettyRpcClient connect(HostPort server, Path key) {
    Machine machine = machine(server, key);
    return new NettyRpcClient(Identity.client(), ServerTrust.own(), machine::tls);
  }

  private static InodeId useLibrary(String server) {
    try (DistfsFilesystem files = DistfsFilesystem.open(server)) {
      byte[] content = files.read("/large");
      assertThat(content.length).isEqualTo(1 << 20);
      refused(Errno.EROFS, () -> files.write("/large", content));
      refused(Errno.EROFS, () -> files.write("/new", content));
      refused(Errno.EROFS, () -> files.createDirectories("/new"));
      refused(Errno.EROFS, () -> files.move("/large", "/new"));
      refused(Errno.EROFS, () -> files.delete("/large"));
      return files.attributes("/large").inode();
    }
  }

  private void changesAreRefused(InodeId file) {
    Mutation unlink = new Mutation.Unlink(InodeId.ROOT, FileName.of("large"), Credentials.ROOT);
    for (Mutation change :
        List.of(
            unlink,
            new Mutation.Together(
                List.of(new Mutation.Together.Part(Timestamp.EPOCH, unlink)), true, List.of()),
            new Mutation.PunchHole(file, 0, 1, Timestamp.EPOCH),
            new Mutation.DeleteSnapshot(InodeId.ROOT, FileName.of("any")),
            new Mutation.Trash(new TrashChange.Empty(0)),
            new Mutation.CountUsage(),
            new Mutation.SetLock(file, EXCLUSIVE),
            new Mutation.Delegation(new DelegationChange.Acquire(file, 1, List.of())))) {
      assertThat(mutate(change)).as("%s", change).isEqualTo(Errno.EROFS);
    }
    assertThat(mutate(new Mutation.SetLock(file, SHARED))).isEqualTo(Errno.OK);
    for (MessageKind kind :
        List.of(
            MessageKind.BLOCK_PIECE,
            MessageKind.BLOCK_BATCH,
            MessageKind.BLOCK_ABANDON,
            MessageKind.AWAIT_LEASE,
            MessageKind.RECALL_READERS)) {
      refused(Errno.EROFS, () -> ask(kind, ByteBuffer.allocate(0)));
    }
    refused(
        Errno.EROFS,
        () ->
            ask(
                MessageKind.AWAIT_LOCK,
                LockCodec.AWAIT.encode(new AwaitLock(session, 1, file, EXCLUSIVE))));
  }

  private void sessionIsRefused(SessionId other) {
    ByteBuffer close = CommandCodec.encode(new Command(other, 1, 1, new Mutation.CloseSession()));
    Map.of(
            MessageKind.MUTATE,
            close,
            MessageKind.LEASED_MUTATE,
            close.duplicate(),
            MessageKind.KEEP_ALIVE,
            KeepAliveCodec.REQUEST.encode(new KeepAlive(other)),
            MessageKind.LEASED_KEEP_ALIVE,
            LeaseCodec.KEEP_ALIVE.encode(
                new LeasedKeepAlive(
                    other, Generation.NONE, 0, false, KeepAlive.NO_POSITION, false, false)),
            MessageKind.LEASED_QUERY,
            LeaseCodec.QUERY.encode(
                new LeasedQuery(other, Generation.NONE, new Query.StatFilesystem())),
            MessageKind.AWAIT_RECALL,
            RecallCodec.AWAIT.encode(new AwaitRecall(other)),
            MessageKind.LEASES_EVICTED,
            RecallCodec.EVICTED.encode(new LeasesEvicted(other, List.of())),
            MessageKind.RECALLED,
            RecallCodec.RECALLED.encode(new Recalled(other, List.of())),
            MessageKind.AWAIT_LOCK,
            LockCodec.AWAIT.encode(new AwaitLock(other, 1, InodeId.ROOT, SHARED)),
            MessageKind.WITHDRAW_LOCK,
            LockCodec.WITHDRAW.encode(new WithdrawLock(other, 1)))
        .forEach(
            (kind, request) ->
                assertThatThrownBy(() -> ask(kind, request), "%s", kind)
                    .hasMessageContaining("not opened with this key"));
  }

  private Errno mutate(Mutation mutation) {
    sequence++;
    return send(new Command(session, sequence, sequence, mutation)).errno();
  }

  private Outcome send(Command command) {
    return OutcomeCodec.decode(ask(MessageKind.MUTATE, CommandCodec.encode(command)));
  }

  private ByteBuffer ask(MessageKind kind, ByteBuffer request) {
    return rpc.ask(server, kind, request, LIMIT);
  }

  private static void refused(Errno errno, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(FsException.class, e -> assertThat(e.errno()).isEqualTo(errno));
  }
}
