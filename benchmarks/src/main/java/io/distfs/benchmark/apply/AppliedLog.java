package io.distfs.benchmark.apply;

import io.distfs.rules.apply.Genesis;
import io.distfs.rules.apply.Namespace;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Log entries of one session, applied to a fresh state as a server does it; each command must
 * succeed. Tells the processor time of that. Confined to one thread.
 */
final class AppliedLog {
  static final List<ServerId> SERVERS = List.of(new ServerId(1), new ServerId(2), new ServerId(3));

  private static final int INODES_PER_GRANT = 65_536;
  private static final int COMMANDS_OPEN = 100;
  private static final int ENTRIES_PER_SECOND = 1000;
  private static final int NANOS_PER_ENTRY = 1_000_000;
  private static final Timestamp BORN = new Timestamp(1_700_000_000, 0);

  private final Namespace namespace;
  private final SessionId session;
  private long index;
  private long sequence;
  private long nextInode;
  private long inodesEnd;
  private long nanos;

  AppliedLog(RocksDbMetaStore store) {
    HostPort address = new HostPort("127.0.0.1", HostPort.DEFAULT_PORT);
    List<ServerInfo> servers =
        SERVERS.stream()
            .map(id -> new ServerInfo(id, new UUID(7, id.value()), address, 100, "host" + id))
            .toList();
    ClusterId cluster = new ClusterId(new UUID(1, 2));
    Genesis.format(store, new ClusterMap(cluster, 1, BORN, servers.size(), servers));
    namespace = new Namespace(store);
    Result opened = system(new Mutation.OpenSession(new UUID(0, 1), ByteString.EMPTY));
    session = ((Result.SessionOpened) opened).session();
  }

  /** Processor time all entries so far took. */
  long nanos() {
    return nanos;
  }

  /** An inode number to make a file with. */
  InodeId inode() {
    if (nextInode == inodesEnd) {
      Mutation grant = new Mutation.GrantInodes(INODES_PER_GRANT, true);
      Result.Granted granted = (Result.Granted) apply(List.of(grant)).getFirst();
      nextInode = granted.first();
      inodesEnd = nextInode + granted.count();
    }
    return new InodeId(nextInode++);
  }

  /** One entry of the session's commands. */
  List<Result> apply(List<Mutation> mutations) {
    List<Command> commands = new ArrayList<>(mutations.size());
    for (Mutation mutation : mutations) {
      sequence++;
      long lowestOpen = Math.max(1, sequence - COMMANDS_OPEN);
      commands.add(new Command(session, sequence, lowestOpen, mutation));
    }
    return entry(commands);
  }

  /** One entry of a command of the leader's. */
  Result system(Mutation mutation) {
    return entry(List.of(Command.system(mutation))).getFirst();
  }

  private List<Result> entry(List<Command> commands) {
    index++;
    long second = BORN.seconds() + 1 + index / ENTRIES_PER_SECOND;
    int nano = (int) (index % ENTRIES_PER_SECOND) * NANOS_PER_ENTRY;
    long begin = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    List<Outcome> outcomes = namespace.apply(index, new Timestamp(second, nano), commands);
    nanos += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begin;
    List<Result> results = new ArrayList<>(outcomes.size());
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i).errno() != Errno.OK) {
        throw new IllegalStateException(commands.get(i) + " ended with " + outcomes.get(i));
      }
      results.add(outcomes.get(i).result());
    }
    return results;
  }
}
