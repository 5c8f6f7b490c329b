package io.distfs.shared.message;

import io.distfs.shared.Supported;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.ServerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as the server that was asked sees it; the {@code CLUSTER} request has no fields.
 *
 * @param answering the server that answers
 * @param leader as it knows it, or null
 * @param reports what servers told the leader; empty unless the leader answers
 * @param local what else the answering server says of itself
 */
@Supported
public record ClusterState(
    ClusterMap map,
    ServerId answering,
    @Nullable ServerId leader,
    List<Member> reports,
    Local local) {
  public ClusterState {
    reports = List.copyOf(reports);
  }

  /** As servers of the first version answer. */
  public ClusterState(
      ClusterMap map, ServerId answering, @Nullable ServerId leader, List<Member> reports) {
    this(map, answering, leader, reports, Local.FIRST);
  }

  /**
   * The same for who asks from another machine: the addresses in the map may be good on the
   * servers' own only.
   */
  public ClusterState asOthersReachIt() {
    return new ClusterState(
        KeyedServer.locate(map, local.keyed()), answering, leader, reports, local);
  }

  /** The same with what the responding server has observed. */
  public ClusterState withObservations(List<ServerObservation> observations) {
    return new ClusterState(
        map,
        answering,
        leader,
        reports,
        new Local(
            local.level,
            local.plan,
            local.adminSocket,
            local.repair,
            local.keyed,
            local.waiting,
            local.awaited,
            local.servers,
            observations));
  }

  /** Whether this is the view of a leader, which alone has reports. */
  public boolean hasLeader() {
    return answering.equals(leader);
  }

  /** What has been observed of a server. */
  public ServerObservation observation(ServerId server) {
    return local.observations.stream()
        .filter(each -> each.server().equals(server))
        .findFirst()
        .orElseGet(() -> new ServerObservation(server, "", null, List.of()));
  }

  /**
   * The answering server's own.
   *
   * @param level of the rules by which it applies the log
   * @param plan when the next level begins, or null
   * @param adminSocket where it takes what changes the cluster; empty if nowhere
   * @param repair how far lacking copies are made anew; null unless the leader answers and knows
   * @param keyed the servers that other machines can reach
   * @param waiting those that are to come into the map
   * @param awaited mounts that others may have to wait for; empty unless the leader answers
   * @param servers the state of each server; empty unless a leader with self-healing answers
   * @param observations one for each server, joining ones included
   */
  @Supported
  public record Local(
      int level,
      @Nullable LevelPlan plan,
      String adminSocket,
      @Nullable RepairStatus repair,
      List<KeyedServer> keyed,
      List<WaitingServer> waiting,
      List<AwaitedMount> awaited,
      List<ServerStatus> servers,
      List<ServerObservation> observations) {
    public Local {
      keyed = List.copyOf(keyed);
      waiting = List.copyOf(waiting);
      awaited = List.copyOf(awaited);
      servers = List.copyOf(servers);
      observations = List.copyOf(observations);
    }

    /** Without observations. */
    public Local(
        int level,
        @Nullable LevelPlan plan,
        String adminSocket,
        @Nullable RepairStatus repair,
        List<KeyedServer> keyed,
        List<WaitingServer> waiting,
        List<AwaitedMount> awaited,
        List<ServerStatus> servers) {
      this(level, plan, adminSocket, repair, keyed, waiting, awaited, servers, List.of());
    }

    /** Without the states of the servers. */
    public Local(
        int level,
        @Nullable LevelPlan plan,
        String adminSocket,
        @Nullable RepairStatus repair,
        List<KeyedServer> keyed,
        List<WaitingServer> waiting,
        List<AwaitedMount> awaited) {
      this(level, plan, adminSocket, repair, keyed, waiting, awaited, List.of());
    }

    /** Where nobody waits. */
    public Local(
        int level,
        @Nullable LevelPlan plan,
        String adminSocket,
        @Nullable RepairStatus repair,
        List<KeyedServer> keyed) {
      this(level, plan, adminSocket, repair, keyed, List.of(), List.of());
    }

    /** Of a server that only its machine reaches. */
    public Local(
        int level, @Nullable LevelPlan plan, String adminSocket, @Nullable RepairStatus repair) {
      this(level, plan, adminSocket, repair, List.of());
    }

    /** From this level on the leader has lacking copies made anew. */
    public static final int REPAIRS = 2;

    /** Of a server from before there were levels. */
    public static final Local FIRST = new Local(0, null, "", null);
  }

  /**
   * A server's last report.
   *
   * @param ageMillis how old it is; over {@link #DEAD_MILLIS} it counts as dead
   */
  @Supported
  public record Member(ServerReport report, long ageMillis) {
    /** A server that has not reported for so long counts as dead. */
    public static final long DEAD_MILLIS = 5_000;

    /** Whether it counts as alive. */
    public boolean alive() {
      return ageMillis <= DEAD_MILLIS;
    }
  }
}
