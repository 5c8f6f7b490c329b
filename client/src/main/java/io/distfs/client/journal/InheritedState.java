package io.distfs.client.journal;

import java.util.List;

/**
 * The records that a process has left to its successor. Immutable.
 *
 * @param incarnation how many processes of this mount came before the successor
 */
public record InheritedState(long incarnation, List<StateRecord> records) {
  /** No process uses 2^40 numbers of any kind. */
  private static final int NUMBER_BITS = 40;

  public InheritedState {
    records = List.copyOf(records);
  }

  /** Above every sequence, handle and ID of the predecessors, so that no counter needs a record. */
  public long firstNumber() {
    return incarnation << NUMBER_BITS;
  }

  /** Whether a number is one at which a successor has skipped those of its predecessors. */
  public static boolean isFirstNumber(long number) {
    return Long.numberOfTrailingZeros(number) >= NUMBER_BITS;
  }

  /** Those of one type. */
  public <T extends StateRecord> List<T> all(Class<T> type) {
    return records.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** Whether the predecessor stopped with nothing in flight. */
  public boolean isQuiesced() {
    return all(StateRecord.Session.class).stream().anyMatch(session -> session.nextSequence() != 0);
  }
}
