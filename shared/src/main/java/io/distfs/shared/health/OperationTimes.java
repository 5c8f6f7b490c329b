package io.distfs.shared.health;

/**
 * How many operations of one kind a disk or server has finished since its start, and their total
 * duration.
 *
 * @param disk the path of a block disk; empty for the Raft log, and for {@link #RESPONSE}
 * @param operation the word in messages; only equal operations are compared
 */
public record OperationTimes(String disk, String operation, long count, long nanos) {
  /** Responses to the leader's polls, as the leader measures them. */
  public static final String RESPONSE = "response";
}
