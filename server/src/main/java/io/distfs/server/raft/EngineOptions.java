package io.distfs.server.raft;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.util.Endpoint;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.transport.RpcClient;
import java.io.IOException;
import java.util.function.Function;

/**
 * JRaft's options of one node, and with them what its RPC goes over: JRaft makes the RPC client by
 * a factory that the whole process shares and hands it only these options.
 */
final class EngineOptions extends NodeOptions {
  /** Entries come one at a time from the layer above, so short rings are enough. */
  private static final int RING_SLOTS = 1024;

  /** Messages to one follower under way; times at most 512 KiB and one entry each. */
  private static final int MESSAGES_IN_FLIGHT_MAX = 32;

  /**
   * JRaft reads all messages in flight from the log under one follower's lock, for which its shared
   * timer threads then wait. With its default of 1,024, other followers missed their heartbeats.
   */
  private static final int ENTRIES_PER_MESSAGE_MAX = 64;

  /**
   * Entries that are not applied yet stay in memory. A follower that gets them faster than it
   * applies them refuses more from here on, and the leader comes again; without a limit they fill
   * the heap.
   */
  static final long ENTRIES_IN_MEMORY_BYTES_MAX = 64L << 20;

  /**
   * A message lost without a word is given up by then, and sent again: how long a healed cut lasts.
   */
  private static final int RPC_MILLIS_MAX = 3_000;

  /** For the files of a snapshot, which may be many gigabytes. */
  private static final int SNAPSHOT_MILLIS_MAX = 3_600_000;

  /** What a newcomer may lack when it gets its vote; JRaft's 1,000 entries can be gigabytes. */
  private static final int CATCHUP_ENTRIES_MAX = 100;

  private static final int TIMER_THREADS = 2;
  private static final int RPC_CLOSURE_THREADS_MAX = 6;

  private final RpcClient transport;
  private final Function<Endpoint, HostPort> addresses;
  private final LogDisk disk;
  private final Hooks hooks;

  /** What sees the messages that this node sends. */
  record Hooks(ReplyGate replies, VoteGuard votes, LogPins pins) {}

  private EngineOptions(
      RpcClient transport, Function<Endpoint, HostPort> addresses, LogDisk disk, Hooks hooks) {
    this.transport = transport;
    this.addresses = addresses;
    this.disk = disk;
    this.hooks = hooks;
  }

  /**
   * The options of a member; makes its folders.
   *
   * @param addresses where the server of a name listens; FsException EHOSTDOWN if nobody knows
   */
  static EngineOptions of(
      RaftSettings settings,
      RpcClient transport,
      Function<Endpoint, HostPort> addresses,
      LogDisk disk,
      Hooks hooks)
      throws IOException {
    RaftFolder folder = new RaftFolder(settings.folder());
    folder.create();
    EngineOptions options = new EngineOptions(transport, addresses, disk, hooks);
    options.setCatchupMargin(CATCHUP_ENTRIES_MAX);
    options.setElectionTimeoutMs((int) settings.electionTimeout().toMillis());
    // JRaft's timer drops the whole log where nothing was applied since the last snapshot, and a
    // follower one entry behind would be sent everything: ours asks only for what is new.
    options.setSnapshotIntervalSecs(0);
    options.setLogUri(folder.log().toString());
    options.setRaftMetaUri(folder.meta().toString());
    options.setSnapshotUri(folder.snapshot().toString());
    options.setTimerPoolSize(TIMER_THREADS);
    options.setRpcProcessorThreadPoolSize(RPC_CLOSURE_THREADS_MAX);
    options.setRpcDefaultTimeout(RPC_MILLIS_MAX);
    options.setRpcInstallSnapshotTimeout(SNAPSHOT_MILLIS_MAX);
    options.setDisableCli(true);
    options.setRaftOptions(raftOptions(settings.forced()));
    return options;
  }

  private static RaftOptions raftOptions(boolean forced) {
    RaftOptions options = new RaftOptions();
    options.setSync(forced);
    options.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
    // The log checks what lies on the disk, the transport what travels: a third sum, byte by byte,
    // would find nothing more.
    options.setEnableLogEntryChecksum(false);
    options.setOpenStatistics(false);
    options.setDisruptorBufferSize(RING_SLOTS);
    options.setMaxReplicatorInflightMsgs(MESSAGES_IN_FLIGHT_MAX);
    options.setMaxEntriesSize(ENTRIES_PER_MESSAGE_MAX);
    options.setMaxLogsInMemoryBytes(ENTRIES_IN_MEMORY_BYTES_MAX);
    return options;
  }

  RpcClient transport() {
    return transport;
  }

  HostPort address(Endpoint endpoint) {
    return addresses.apply(endpoint);
  }

  LogDisk disk() {
    return disk;
  }

  Hooks hooks() {
    return hooks;
  }
}
