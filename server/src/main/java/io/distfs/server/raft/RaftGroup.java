package io.distfs.server.raft;

import io.distfs.shared.id.ServerId;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Raft configuration. Immutable.
 *
 * @param voters elect the leader and commit entries
 * @param learners receive the log and count in no majority
 */
public record RaftGroup(Set<ServerId> voters, Set<ServerId> learners) {
  /** What a server knows before it has received any configuration. */
  public static final RaftGroup UNKNOWN = new RaftGroup(Set.of(), Set.of());

  public RaftGroup {
    if (!Collections.disjoint(voters, learners)) {
      throw new IllegalArgumentException("voters " + voters + " overlap learners " + learners);
    }
    voters = Collections.unmodifiableSet(new TreeSet<>(voters));
    learners = Collections.unmodifiableSet(new TreeSet<>(learners));
  }

  /** Voters and learners. */
  public Set<ServerId> servers() {
    return Stream.concat(voters.stream(), learners.stream()).collect(Collectors.toSet());
  }

  /** Whether these servers include a majority of the voters. */
  public boolean hasQuorum(Set<ServerId> servers) {
    return 2 * voters.stream().filter(servers::contains).count() > voters.size();
  }

  /**
   * The configurations that lead to the target, which is the last. JRaft refuses a change in which
   * a server is a voter on one side and a learner on the other, so such a server has neither role
   * in between.
   */
  List<RaftGroup> pathTo(RaftGroup target) {
    Set<ServerId> throughout = new TreeSet<>(target.learners);
    throughout.removeAll(voters);
    return Stream.of(
            new RaftGroup(voters, throughout), new RaftGroup(target.voters, throughout), target)
        .distinct()
        .filter(stage -> stage.equals(target) || !stage.equals(this))
        .toList();
  }
}
