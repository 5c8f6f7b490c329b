package io.distfs.server.namespace;

import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Mutation;
import java.util.Map;

/**
 * The versions of the rules by which log entries change the state. Every server applies an entry by
 * the level the state has then, whatever its own version; so a rule that changes, however little,
 * keeps its old form for the levels below:
 *
 * <pre>
 *   if (transition.level() &lt; Level.X) { as before } else { as from X on }
 * </pre>
 *
 * <p>The level stands in the state as its format: {@link #FORMAT_OF_FIRST} and so many more. So
 * programs from before there were levels refuse it. Stateless.
 */
public final class Level {
  /** The rules of the first version, which knew no levels. */
  public static final int FIRST = 0;

  /** The lines of the servers in the cluster map end in fields with tags. */
  public static final int MAP_FIELDS = 1;

  /** Rows of the block table can name other servers than those the writer named. */
  public static final int PLACE_BLOCKS = ClusterState.Local.REPAIRS;

  /** Servers come into the cluster, and go. */
  public static final int MEMBERS = 3;

  /** The state knows keys, and tokens that let new ones in. */
  public static final int KEYS = 4;

  /** Servers of other machines join. */
  public static final int JOINING = 5;

  /** Sessions take leases, and change what they have leases of before the servers hear of it. */
  public static final int LEASES = 6;

  /** The highest this program knows. It knows all below, too. */
  public static final int HIGHEST = LEASES;

  private static final int FORMAT_OF_FIRST = 1;

  /** Commands that are newer than the first level, with the level that brings each. */
  private static final Map<Class<? extends Mutation>, Integer> NEW_COMMANDS =
      Map.of(
          Mutation.PlaceBlocks.class,
          PLACE_BLOCKS,
          Mutation.AdmitServer.class,
          MEMBERS,
          Mutation.SeatServer.class,
          MEMBERS,
          Mutation.Access.class,
          KEYS,
          Mutation.Members.class,
          JOINING,
          Mutation.TakeLeases.class,
          LEASES,
          Mutation.Claim.class,
          LEASES,
          Mutation.Together.class,
          LEASES);

  private Level() {}

  static long format(int level) {
    return (long) FORMAT_OF_FIRST + level;
  }

  static int ofFormat(long format) {
    if (format < FORMAT_OF_FIRST || format > FORMAT_OF_FIRST + HIGHEST) {
      throw new CorruptStateException(
          "state of format %d, this software reads %d to %d"
              .formatted(format, FORMAT_OF_FIRST, FORMAT_OF_FIRST + HIGHEST));
    }
    return (int) (format - FORMAT_OF_FIRST);
  }

  /** The level of a state, which may be one that this program does not know. */
  public static long of(MetaReader reader) {
    return new Records(reader).format() - FORMAT_OF_FIRST;
  }

  /** From which level on a command may be in the log; the leader refuses it before. */
  public static int allowing(Mutation mutation) {
    return NEW_COMMANDS.getOrDefault(mutation.getClass(), FIRST);
  }
}
