package io.distfs.client.admin;

import io.distfs.client.call.RpcServerCalls;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.machine.Machine;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Need;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.RetryPolicy;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.Empty;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Internal: a session without leases, in which the command line changes the filesystem. It needs
 * the right to mount. Thread-safe.
 */
public final class AdminSession implements AutoCloseable {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  /** The leader may finish one round of 10 s before it starts this request's. */
  private static final Duration FLUSH_LIMIT = Duration.ofSeconds(25);

  private static final int FLUSH_ATTEMPTS_MAX = 5;
  private static final Duration FLUSH_PAUSE = Duration.ofMillis(250);

  private final RpcClient rpc;
  private final ServerCalls calls;
  private final MetadataClient metadata;

  /**
   * Connects and opens the session.
   *
   * @param name shown to administrators, such as the command
   */
  public AdminSession(List<HostPort> servers, String name) {
    this(servers, name, Machine.usualKey());
  }

  /** As {@link #AdminSession(List, String)}, with the key in this file. */
  public AdminSession(List<HostPort> servers, String name, Path key) {
    this(servers, name, new Machine(key, servers, ClientSettings.SERVER_USER_DEFAULT));
  }

  private AdminSession(List<HostPort> servers, String name, Machine machine) {
    this(transport(machine), machine.withLearned(servers), name, machine::heard);
  }

  /** Internal: over a given transport, which it takes over. */
  public AdminSession(
      RpcClient rpc, List<HostPort> servers, String name, UnaryOperator<ClusterState> heard) {
    this.rpc = rpc;
    var settings =
        new MetadataClient.Settings(servers, ClientSettings.OPERATION_DEADLINE_DEFAULT, name);
    calls = new RpcServerCalls(rpc, heard);
    metadata = new MetadataClient(calls, ClientClock.system(), settings, new NoOpenFiles());
    try {
      metadata.connect();
    } catch (FsException e) {
      close();
      throw e;
    }
  }

  private static RpcClient transport(Machine machine) {
    var rpc =
        new NettyRpcClient(
            Identity.client(), ServerTrust.user(ClientSettings.SERVER_USER_DEFAULT), machine::tls);
    machine.meetGivenFirst(rpc);
    return rpc;
  }

  /** A session for a command that changes the filesystem; EROFS with a read-only key. */
  public static AdminSession forChanges(List<HostPort> servers, String name) {
    return forChanges(servers, name, Machine.usualKey());
  }

  /** As {@link #forChanges(List, String)}, with the key in this file. */
  public static AdminSession forChanges(List<HostPort> servers, String name, Path key) {
    AdminSession session = new AdminSession(servers, name, key);
    try {
      session.metadata.requireWritable();
    } catch (FsException e) {
      session.close();
      throw e;
    }
    return session;
  }

  /** Sends queries and mutations, with retries across failovers. */
  public MetadataClient metadata() {
    return metadata;
  }

  /**
   * Sends a mutation, even if the key does not permit it, so that the audit log can record the
   * attempt. The error then names the cause.
   */
  public Result change(Mutation mutation) {
    try {
      return metadata.mutate(mutation);
    } catch (FsException e) {
      if (e.errno() == Errno.EROFS) {
        metadata.requireWritable();
      }
      Scope scope = metadata.scope();
      String refusal =
          scope == null || e.errno() != Errno.EPERM ? null : Need.of(mutation).refusal(scope);
      throw refusal == null ? e : new FsException(Errno.EPERM, refusal, e);
    }
  }

  /** EPERM if the key maps users. Copies keep their owners, which only root may bring about. */
  public void requireRoot() {
    if (!metadata.mapped(Credentials.ROOT).isRoot()) {
      throw new FsException(
          Errno.EPERM,
          "this machine's key is scoped and cannot act as root; use cp -a, or a key without a user mapping");
    }
  }

  /** After so long without a keep-alive, a mount's session is stale. */
  int sessionMillis() {
    return rpc.ask(
            require(awaitLeader()),
            MetadataRpcs.KEEP_ALIVE,
            new KeepAlive(metadata.session().id()),
            FLUSH_LIMIT)
        .sessionMillis();
  }

  /**
   * Has every mount commit what it has acknowledged so far. Starts again under a new leader.
   *
   * @return mounts that have not responded within 10 s, or are stale; empty if all have flushed
   */
  public List<AwaitedMount> flushMounts() {
    return AdminRetries.atLeader(
        new RetryPolicy(EnumSet.allOf(Errno.class), Duration.ZERO, RetryPolicy.NO_LIMIT),
        this::awaitLeader,
        (leader, _) -> flushMountsAt(leader),
        (_, attempt) -> attempt < FLUSH_ATTEMPTS_MAX);
  }

  /** Empty if it was lost again at once. */
  private Optional<HostPort> awaitLeader() {
    var _ = metadata.query(new Query.StatFilesystem());
    return Optional.ofNullable(metadata.leader());
  }

  private List<AwaitedMount> flushMountsAt(Optional<HostPort> leader) {
    // The leader limits the rate at which scoped keys make other mounts flush.
    return AdminRetries.call(
        new RetryPolicy(Set.of(Errno.EAGAIN), FLUSH_PAUSE, FLUSH_LIMIT),
        () -> rpc.ask(require(leader), MetadataRpcs.FLUSH_MOUNTS, Empty.MESSAGE, FLUSH_LIMIT),
        (_, _) -> metadata.scope() != null);
  }

  private static HostPort require(Optional<HostPort> leader) {
    return leader.orElseThrow(
        () -> new FsException(Errno.EHOSTDOWN, "the cluster has no leader now"));
  }

  @Override
  public void close() {
    metadata.close(CLOSE_LIMIT);
    calls.close();
  }

  private static final class NoOpenFiles implements MetadataClient.Owner {
    @Override
    public boolean holds(InodeId inode) {
      return false;
    }

    @Override
    public void sessionLost(MetaSession session) {
      // Nothing is buffered: each call reports its own failure.
    }
  }
}
