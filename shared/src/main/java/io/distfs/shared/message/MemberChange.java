package io.distfs.shared.message;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A change of which servers the cluster has, and of what it wants of them. Immutable. */
public sealed interface MemberChange {
  /** Copies that are wanted as soon as there are so many servers, unless another number is set. */
  int COPIES_USUAL = 3;

  /** So many servers can vote, and for the time being every server does. */
  int SERVERS_MAX = 7;

  /** The same from {@link FeatureLevel#LEARNERS} on. The leader sends the log to each. */
  int SERVERS_WITH_LEARNERS_MAX = 32;

  /** From that level on, further servers are Raft learners. */
  int VOTERS_MAX = 7;

  /** The most servers that can join a cluster at a feature level. */
  static int serversMax(long level) {
    return level >= FeatureLevel.LEARNERS ? SERVERS_WITH_LEARNERS_MAX : SERVERS_MAX;
  }

  /**
   * Admits a server, and takes its key. Outcome {@link Result.Granted}: its number; the same for a
   * folder that was admitted before, which may have another key now. As {@link AccessChange.Enroll}
   * for the token; besides ENODEV: no such server to replace; EMLINK: there are {@link
   * #serversMax}; EEXIST: the key is another's, or was removed.
   *
   * @param token null where root of a server's machine vouches for it
   * @param folder identity of its data folder
   * @param here where its own machine reaches it
   * @param address where others do; that of another server means that it takes its place
   * @param machine name of its machine, for people
   * @param replaces whose place it takes, if it is another's
   */
  record Join(
      @Nullable ShownToken token,
      KeyId key,
      UUID folder,
      HostPort here,
      HostPort address,
      String machine,
      @Nullable ServerId replaces)
      implements MemberChange {}

  /** Two servers go on as two: from then on both have to run. None. */
  record Pair() implements MemberChange {}

  /**
   * So many copies of each block are wanted, whoever comes and goes. None; EINVAL for more than
   * there are servers.
   *
   * @param copies 0 for {@link #COPIES_USUAL}, or as many as there are servers
   */
  record SetCopies(int copies) implements MemberChange {}

  /**
   * A server listens somewhere else on its own machine. None; ENODEV if it is not in the map.
   *
   * @param here where that machine reaches it
   */
  record Move(ServerId server, HostPort here) implements MemberChange {}

  /**
   * A server that was admitted and has not come in is waited for no more; its number is over, and
   * its key is nobody's. None; EBUSY if it is in the map, ENODEV if nobody of that number waits.
   */
  record Remove(ServerId server) implements MemberChange {}

  /** Notes how far the logs of servers went at the least, for as long as they are servers. None. */
  record NoteLogs(List<LogEnd> ends) implements MemberChange {
    public NoteLogs {
      ends = List.copyOf(ends);
    }
  }

  /** Silent sessions are kept for so long from now on, whichever server leads. None. */
  record KeepSessions(long millis) implements MemberChange {}

  /** The log of a server goes up to this entry, or further. */
  record LogEnd(ServerId server, long index) {}

  /** A token as somebody has shown it. */
  record ShownToken(int number, ByteString secretSha256) {}
}
