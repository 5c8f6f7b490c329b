package io.distfs.server.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.query.Space;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StateSum;
import io.distfs.shared.runtime.Ordered;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What servers last told the leader of themselves. The leader's memory, never replicated; one entry
 * per server of the cluster. Thread-safe.
 */
public final class ReportBoard {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final LongSupplier nanoClock;

  @GuardedBy("lock")
  private final TreeMap<ServerId, Entry> entries = new TreeMap<>();

  /** Since when servers report to this one. */
  private volatile long startedNanos;

  private volatile ServerRoles roles = ServerRoles.NORMAL;

  /** An empty board; the clock is one of {@link System#nanoTime}'s kind. */
  public ReportBoard(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.startedNanos = nanoClock.getAsLong();
  }

  private record Entry(ServerReport report, long arrivedNanos) {
    ClusterState.Member asOf(long nowNanos) {
      return new ClusterState.Member(
          report, Math.max(0, (nowNanos - arrivedNanos) / NANOS_PER_MILLI));
    }
  }

  /** Takes a report; the caller has checked that the server is one of the cluster's. */
  public void put(ServerReport report) {
    long now = nanoClock.getAsLong();
    lock.lock();
    try {
      entries.put(report.server(), new Entry(report, now));
    } finally {
      lock.unlock();
    }
  }

  /** Forgets who is no longer in the cluster: it counts nowhere, and nobody waits for it. */
  public void keepOnly(ClusterMap map) {
    lock.lock();
    try {
      entries.keySet().removeIf(server -> map.server(server) == null);
    } finally {
      lock.unlock();
    }
  }

  /** Sets which servers count towards majorities and free space. */
  public void setRoles(ServerRoles current) {
    roles = current;
  }

  /** Which servers count towards majorities and free space. */
  public ServerRoles roles() {
    return roles;
  }

  /** The servers that have reported lately. */
  public Set<ServerId> responsive() {
    return members().stream()
        .filter(ClusterState.Member::alive)
        .map(member -> member.report().server())
        .collect(Collectors.collectingAndThen(Collectors.toList(), Ordered::copyOf));
  }

  /** The last report of a server, or null. */
  public @Nullable ServerReport last(ServerId server) {
    lock.lock();
    try {
      Entry entry = entries.get(server);
      return entry == null ? null : entry.report();
    } finally {
      lock.unlock();
    }
  }

  /** All reports with their ages, in order of server ids. */
  public List<ClusterState.Member> members() {
    long now = nanoClock.getAsLong();
    lock.lock();
    try {
      List<ClusterState.Member> members = new ArrayList<>(entries.size());
      for (Entry entry : entries.values()) {
        members.add(entry.asOf(now));
      }
      return members;
    } finally {
      lock.unlock();
    }
  }

  /**
   * What a majority of the voters came to when they summed up their states, newest first; null if
   * there is no such sum.
   */
  public @Nullable StateSum agreed(ClusterMap map) {
    Map<StateSum, Integer> servers = new HashMap<>();
    StateSum newest = null;
    for (ClusterState.Member member : members()) {
      StateSum sum = member.report().sum();
      if (sum != null
          && roles.votes(member.report().server())
          && roles.isMajority(servers.merge(sum, 1, Integer::sum), map)
          && (newest == null || sum.index() > newest.index())) {
        newest = sum;
      }
    }
    return newest;
  }

  /**
   * A leadership begins: servers report to this one from now on. The stale reports of an earlier
   * one are removed, since their age says for how long this server did not lead, and nothing of
   * their senders.
   */
  public void restart() {
    long now = nanoClock.getAsLong();
    startedNanos = now;
    lock.lock();
    try {
      entries.values().removeIf(entry -> !entry.asOf(now).alive());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether the cluster can be judged by these reports: every server has made one since this
   * leadership began, or has had the time to and counts as dead.
   */
  public boolean isComplete(ClusterMap map) {
    long age = (nanoClock.getAsLong() - startedNanos) / NANOS_PER_MILLI;
    return age > ClusterState.Member.DEAD_MILLIS
        || members().stream().filter(each -> each.ageMillis() <= age).count()
            >= map.servers().size();
  }

  /** When the oldest of the reports that {@link #space} counts came; now if there is none. */
  public long reportedNanos() {
    long now = nanoClock.getAsLong();
    long oldest = 0;
    for (ClusterState.Member member : counted()) {
      oldest = Math.max(oldest, member.ageMillis());
    }
    return now - oldest * NANOS_PER_MILLI;
  }

  /**
   * Space a user can still fill: raw space of the servers alive, divided by the replicas, of which
   * there is at most one on each. Free space is capped by what writes can reach, and a departing
   * server only adds the data that others must take over. None at all if no server has ever
   * reported what it has.
   *
   * @param replicas wanted copies of each block
   */
  public Space space(int replicas) {
    Set<ServerId> departing = roles.departing();
    long total = 0;
    long toTakeOver = 0;
    List<Long> free = new ArrayList<>();
    for (ClusterState.Member member : counted()) {
      ServerReport report = member.report();
      if (departing.contains(report.server())) {
        toTakeOver += report.blocks() == 0 ? 0 : report.usedBytes();
      } else {
        total += report.totalBytes();
        free.add(Math.max(0, report.totalBytes() - report.usedBytes()));
      }
    }
    int copies = Math.clamp(free.size(), 1, replicas);
    long shared = Math.max(0, sum(free) - toTakeOver) / copies;
    return new Space(
        total / copies, Math.min(shared, writableBytes(free, Math.min(copies, replicas / 2 + 1))));
  }

  /**
   * As {@link #space}, where every server and disk is accounted for; otherwise a total of 0.
   * Whatever deletes data or ends sessions for lack of space must ask this: a reboot or an
   * unmounted disk must not look like a shortage.
   */
  public Space provenSpace(ClusterMap map) {
    Set<ServerId> whole =
        members().stream()
            .filter(ClusterState.Member::alive)
            .map(ClusterState.Member::report)
            .filter(report -> !report.opening())
            .filter(report -> report.store() == null || !report.store().lacksDisk())
            .map(ServerReport::server)
            .collect(Collectors.toSet());
    return isComplete(map) && map.servers().stream().map(ServerInfo::id).allMatch(whole::contains)
        ? space(map.replicas())
        : new Space(0, 0);
  }

  /**
   * The most data that fits if each block needs this many distinct servers: the largest x with Σ
   * min(free, x) ≥ needed · x. The k emptiest servers hold at most k of its replicas, so the others
   * must hold the rest.
   */
  private static long writableBytes(List<Long> free, int needed) {
    List<Long> sorted = free.stream().sorted(Comparator.reverseOrder()).toList();
    return IntStream.range(0, needed)
        .mapToLong(k -> sum(sorted.subList(k, sorted.size())) / (needed - k))
        .min()
        .orElseThrow();
  }

  private static long sum(List<Long> bytes) {
    return bytes.stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Those alive; where nobody is, this machine stood still, and what they last said is the best.
   * Who still opens its block files does not know yet what is in them.
   */
  private List<ClusterState.Member> counted() {
    List<ClusterState.Member> members =
        members().stream().filter(member -> !member.report().opening()).toList();
    List<ClusterState.Member> alive = members.stream().filter(ClusterState.Member::alive).toList();
    return alive.isEmpty() ? members : alive;
  }
}
