package io.distfs.shared.transport;

import org.jspecify.annotations.Nullable;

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
  /** Block pieces and reads. May have several connections: only a {@link Flow} keeps its order. */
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

  /**
   * Whether a connection that begins with this kind is one of {@link #BULK}; HELLO does not say.
   */
  static boolean isBulk(@Nullable MessageKind first) {
    return switch (first) {
      case BLOCK_PIECE,
          BLOCK_BATCH,
          BLOCK_READ,
          BLOCK_READV,
          BLOCK_LOCATE,
          BLOCK_ABANDON,
          BLOCK_SALVAGE,
          SHARD_WRITE,
          PRESENT_KEY ->
          true;
      case null, default -> false;
    };
  }
}
