package io.distfs.integration.simulation;

import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.server.raft.RaftGroup;
import io.distfs.shared.id.ServerId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Stands for Raft: one committed sequence, which grows only while the leader reaches a majority. It
 * sends no messages, but asks the network who could.
 */
final class SimulatedLog {
  private static final long TICK_NANOS = 100_000_000;
  static final long ELECTION_NANOS = 1_000_000_000;

  final Simulator simulator;
  final RandomGenerator random;

  /** Snapshots of all members. */
  final Map<Path, InMemoryMetaStore> checkpoints = new HashMap<>();

  private final SimulatedNetwork network;
  private final long fsyncNanos;
  private final BiConsumer<Long, ByteBuffer> witness;
  private final List<Entry> entries = new ArrayList<>();
  private final NavigableMap<ServerId, SimulatedMember> members = new TreeMap<>();

  /** Proposed to the leader, or inherited from the last one, and not committed. */
  private final List<Proposal> pending = new ArrayList<>();

  private final RaftGroup founders;
  private @Nullable SimulatedMember leader;
  private long term;
  private long electionAtNanos;
  private boolean isReplicating;

  /**
   * @param data null for an entry of Raft's own
   * @param group in force from this entry on
   */
  record Entry(@Nullable ByteBuffer data, RaftGroup group) {}

  /** Without data and group, it is the entry with which a leader begins. */
  record Proposal(@Nullable ByteBuffer data, @Nullable RaftGroup group, LongConsumer onCommitted) {}

  /**
   * @param witness gets each entry with data as it is committed
   */
  SimulatedLog(
      SimulatedNetwork network,
      Set<ServerId> founders,
      long fsyncNanos,
      BiConsumer<Long, ByteBuffer> witness) {
    this.simulator = network.simulator;
    this.random = simulator.stream("log");
    this.network = network;
    this.founders = new RaftGroup(founders, Set.of());
    this.fsyncNanos = fsyncNanos;
    this.witness = witness;
    simulator.after(TICK_NANOS, this::tick);
  }

  /** Begins with the first entries of another log. Not on a simulated thread. */
  void restore(SimulatedLog original, long index) {
    for (Entry entry : original.entries.subList(0, (int) index)) {
      entries.add(entry);
      if (entry.data != null) {
        witness.accept(end(), entry.data.asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN));
      }
    }
  }

  long end() {
    return entries.size();
  }

  Entry entry(long index) {
    return entries.get((int) index - 1);
  }

  RaftGroup groupAt(long index) {
    return index == 0 ? founders : entry(index).group();
  }

  /** The one that can commit; a deposed one may not know yet. */
  @Nullable SimulatedMember leader() {
    return leader;
  }

  void started(SimulatedMember member) {
    members.put(member.id, member);
  }

  /** A round trip to a follower, with its fsync if it writes. */
  long roundTrip(SimulatedMember from, boolean writes) {
    long fsync = writes ? random.nextLong(fsyncNanos / 2, 2 * fsyncNanos) : 0;
    return network.latency(from.host, from.host) + fsync;
  }

  /** Whether a member is the leader, and a majority would confirm that. */
  boolean confirms(SimulatedMember member) {
    return member.equals(leader) && hasQuorum(member, groupAt(end()), _ -> true);
  }

  private boolean hasQuorum(
      SimulatedMember of, RaftGroup group, Predicate<SimulatedMember> counts) {
    int votes = 0;
    for (ServerId voter : group.voters()) {
      SimulatedMember member = members.get(voter);
      votes += member != null && of.talksTo(member) && counts.test(member) ? 1 : 0;
    }
    return 2 * votes > group.voters().size();
  }

  /** By the leader. */
  void propose(SimulatedMember by, Proposal proposal) {
    pending.add(proposal);
    if (!isReplicating) {
      isReplicating = true;
      simulator.after(
          roundTrip(by, true),
          () -> {
            isReplicating = false;
            replicate();
          });
    }
  }

  private void tick() {
    simulator.after(TICK_NANOS, this::tick);
    if (leader != null && confirms(leader)) {
      electionAtNanos = simulator.now() + ELECTION_NANOS + random.nextLong(ELECTION_NANOS);
      replicate();
    } else if (simulator.now() >= electionAtNanos) {
      depose();
      List<SimulatedMember> candidates = members.values().stream().filter(this::canWin).toList();
      if (!candidates.isEmpty()) {
        elect(candidates.get(random.nextInt(candidates.size())));
      }
    }
    members.values().forEach(SimulatedMember::tick);
  }

  private boolean canWin(SimulatedMember member) {
    RaftGroup group = groupAt(end());
    return member.files.end == end()
        && group.voters().contains(member.id)
        && hasQuorum(member, group, _ -> true);
  }

  /** The next leader may have got some of the entries that were in flight. */
  private void depose() {
    if (leader != null) {
      leader = null;
      pending.subList(random.nextInt(pending.size() + 1), pending.size()).clear();
      pending.replaceAll(proposal -> new Proposal(proposal.data, proposal.group, _ -> {}));
    }
  }

  private void elect(SimulatedMember winner) {
    leader = winner;
    long won = ++term;
    electionAtNanos = simulator.now() + ELECTION_NANOS;
    simulator.record("elected", winner.id.value());
    winner.elected(won);
    propose(winner, new Proposal(null, null, _ -> winner.begin(won)));
  }

  /** To a given member, or else to any. Returns whether one could take over. */
  boolean transfer(SimulatedMember from, @Nullable ServerId to) {
    for (SimulatedMember heir : members.values()) {
      boolean isWanted = !heir.equals(from) && (to == null || to.equals(heir.id));
      if (from.equals(leader)
          && isWanted
          && from.talksTo(heir)
          && heir.follow(from, term)
          && canWin(heir)) {
        depose();
        from.stepBack();
        elect(heir);
        return true;
      }
    }
    return false;
  }

  /** Whether all voters of a group have the leader's log; those that lack it start to get it. */
  boolean catchUp(SimulatedMember from, RaftGroup target) {
    boolean areReady = true;
    for (ServerId voter : target.voters()) {
      SimulatedMember member = members.get(voter);
      boolean isKnown = groupAt(end()).voters().contains(voter);
      areReady &= isKnown || (member != null && from.talksTo(member) && member.follow(from, term));
    }
    return areReady;
  }

  private void replicate() {
    SimulatedMember from = leader;
    if (from == null) {
      return;
    }
    List<SimulatedMember> current = new ArrayList<>();
    for (SimulatedMember member : members.values()) {
      if (isInGroup(member.id) && from.talksTo(member) && member.follow(from, term)) {
        current.add(member);
      }
    }
    while (!pending.isEmpty()
        && from.equals(leader)
        && isStored(from, pending.getFirst(), current)) {
      commit(from, pending.removeFirst(), current);
    }
  }

  private boolean isInGroup(ServerId server) {
    RaftGroup group = groupAt(end());
    return group.voters().contains(server)
        || group.learners().contains(server)
        || pending.stream()
            .anyMatch(one -> one.group != null && one.group.voters().contains(server));
  }

  /** A change of the group needs both majorities. */
  private boolean isStored(SimulatedMember from, Proposal proposal, List<SimulatedMember> current) {
    return hasQuorum(from, groupAt(end()), current::contains)
        && (proposal.group == null || hasQuorum(from, proposal.group, current::contains));
  }

  private void commit(SimulatedMember from, Proposal proposal, List<SimulatedMember> current) {
    // One follower may be left behind, as long as the others are a majority.
    SimulatedMember slow = current.get(random.nextInt(current.size()));
    if (!slow.equals(from)
        && proposal.group == null
        && hasQuorum(from, groupAt(end()), one -> current.contains(one) && !one.equals(slow))) {
      current.remove(slow);
    }
    entries.add(
        new Entry(proposal.data, Objects.requireNonNullElse(proposal.group, groupAt(end()))));
    current.forEach(member -> member.files.end = end());
    if (proposal.data != null) {
      simulator.record("entry", proposal.data.hashCode());
      witness.accept(end(), proposal.data.asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN));
    }
    from.committed(end());
    proposal.onCommitted.accept(end());
    if (!groupAt(end()).voters().contains(from.id)) {
      depose();
    }
  }
}
