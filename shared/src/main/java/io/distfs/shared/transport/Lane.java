package io.distfs.shared.transport;

/**
 * Which of the connections to a server a message takes, so that bulk data never delays metadata.
 * Messages of one lane to one server keep their order as long as the connection lives.
 *
 * <p>Express lanes keep no order and have fixed deadlines. They share the connection of their base
 * lane, and use their own only while that one is moving a backlog. A stalled connection therefore
 * stops keep-alives too, and its peer is not mistaken for healthy.
 */
public enum Lane {
  /** Metadata, sessions, reports. */
  CONTROL,
  /** Block pieces and reads. */
  BULK,
  /** The Raft engine's messages. */
  RAFT,
  /** Keep-alives and leader probes: overtakes {@link #CONTROL}. */
  CONTROL_EXPRESS,
  /** Raft heartbeats: overtakes {@link #RAFT}. */
  RAFT_EXPRESS;

  /** The lane that an express lane overtakes; any other lane itself. */
  Lane base() {
    return switch (this) {
      case CONTROL, BULK, RAFT -> this;
      case CONTROL_EXPRESS -> CONTROL;
      case RAFT_EXPRESS -> RAFT;
    };
  }
}
