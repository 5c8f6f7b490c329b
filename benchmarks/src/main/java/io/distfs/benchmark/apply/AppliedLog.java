package io.distfs.benchmark.apply;

import io.distfs.rules.apply.Genesis;
import io.distfs.rules.apply.Namespace;
import io.distfs.rules.row.Level;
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
  private long nextBlock;
  private List<Long> writtenBehind = List.of();
  private long nanos;

  AppliedLog(RocksDbMetaStore store) {
    this(store, threeServers(), Level.HIGHEST);
  }

  AppliedLog(RocksDbMetaStore store, ClusterMap map, int level) {
    Genesis.format(store, map, level);
    namespace = new Namespace(store);
    Result opened = system(new Mutation.OpenSession(new UUID(0, 1), ByteString.EMPTY));
    session = ((Result.SessionOpened) opened).session();
  }

  private static ClusterMap threeServers() {
    HostPort address = new HostPort("127.0.0.1", HostPort.DEFAULT_PORT);
    List<ServerInfo> servers =
        SERVERS.stream()
            .map(id -> new ServerInfo(id, new UUID(7, id.value()), address, 100, "host" + id))
            .toList();
    ClusterId cluster = new ClusterId(new UUID(1, 2));
    return new ClusterMap(cluster, 1, BORN, servers.size(), servers);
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

  /** The first of so many new block IDs. Closes the earlier grants. */
  long blocks(long count) {
    if (count > 0) {
      Mutation grant = new Mutation.GrantBlocks(Math.toIntExact(count), nextBlock);
      nextBlock = ((Result.Granted) apply(List.of(grant)).getFirst()).first() + count;
    }
    return nextBlock - count;
  }

  /** One command for all, as a mount with write leases sends them: only one outcome is stored. */
  void writeBehind(List<Mutation> mutations) {
    if (mutations.isEmpty()) {
      return;
    }
    Timestamp now = time();
    var parts = mutations.stream().map(each -> new Mutation.Together.Part(now, each)).toList();
    Result result = apply(List.of(new Mutation.Together(parts, true, writtenBehind))).getFirst();
    writtenBehind = List.of(sequence);
    requireSuccess(mutations, ((Result.Parts) result).outcomes());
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
    long begin = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    List<Outcome> outcomes = namespace.apply(index, time(), commands);
    nanos += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begin;
    requireSuccess(commands, outcomes);
    return outcomes.stream().map(Outcome::result).toList();
  }

  private Timestamp time() {
    long second = BORN.seconds() + 1 + index / ENTRIES_PER_SECOND;
    return new Timestamp(second, (int) (index % ENTRIES_PER_SECOND) * NANOS_PER_ENTRY);
  }

  private static void requireSuccess(List<?> commands, List<Outcome> outcomes) {
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i).errno() != Errno.OK) {
        throw new IllegalStateException(commands.get(i) + " ended with " + outcomes.get(i));
      }
    }
  }
}
