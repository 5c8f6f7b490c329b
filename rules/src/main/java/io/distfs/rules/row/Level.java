package io.distfs.rules.row;

import io.distfs.shared.message.FeatureLevel;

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
public final class Level extends FeatureLevel {
  private static final int FORMAT_OF_FIRST = 1;

  private Level() {}

  public static long format(int level) {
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
}
