package io.distfs.rules.row;

import io.distfs.shared.id.ServerId;

/** Finds the ends of each server's queue in {@link Table#RECLAIM}. Stateless. */
public final class ReclaimTable {

  private ReclaimTable() {}

  /**
   * Number of the oldest record in a server's reclaim queue; one more than that of the newest if
   * there is none. Records come at one end and go at the other, so it is between one that is there
   * and one that is not: a scan from the queue's first number on would pass all that ever were.
   */
  public static long oldest(MetaReader reader, ServerId server) {
    long there = newest(reader, server) + 1;
    long step = 1;
    while (there - step > 0 && isQueued(reader, server, there - step)) {
      there -= step;
      step *= 2;
    }
    long gone = Math.max(0, there - step);
    while (there - gone > 1) {
      long middle = gone + (there - gone) / 2;
      if (isQueued(reader, server, middle)) {
        there = middle;
      } else {
        gone = middle;
      }
    }
    return there;
  }

  /** Number of the newest record in a server's reclaim queue, 0 if it never had one. */
  public static long newest(MetaReader reader, ServerId server) {
    byte[] value = reader.get(Table.META, Keys.reclaimCounter(server));
    return value == null ? 0 : NumberCodec.decode(value);
  }

  private static boolean isQueued(MetaReader reader, ServerId server, long sequence) {
    return reader.get(Table.RECLAIM, Keys.reclaim(server, sequence)) != null;
  }
}
