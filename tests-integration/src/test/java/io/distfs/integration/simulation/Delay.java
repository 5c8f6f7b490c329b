package io.distfs.integration.simulation;

import io.distfs.shared.transport.MessageKind;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Keeps one kind of request, or of response, in a host for a while. Other messages overtake them.
 */
final class Delay {

  static final int OF_COMMANDS = 0;
  static final int OF_HAND_OVERS = 1;
  private static final int OF_BLOCKS = 3;
  private static final int OF_OUTCOMES = 4;

  private static final List<Messages> CHOICES =
      List.of(
          new Messages(false, List.of(MessageKind.MUTATE, MessageKind.LEASED_MUTATE)),
          new Messages(false, List.of(MessageKind.RECALLED, MessageKind.AWAIT_LEASE)),
          new Messages(false, List.of(MessageKind.LEASED_KEEP_ALIVE)),
          new Messages(false, List.of(MessageKind.BLOCK_PIECE, MessageKind.BLOCK_BATCH)),
          new Messages(true, List.of(MessageKind.MUTATE, MessageKind.LEASED_MUTATE)),
          new Messages(true, List.of(MessageKind.LEASED_QUERY)),
          new Messages(true, List.of(MessageKind.LEASED_KEEP_ALIVE)),
          new Messages(true, List.of(MessageKind.AWAIT_RECALL)));
  static final int KINDS = CHOICES.size();

  private final Messages late;
  private final List<Runnable> held = new ArrayList<>();

  private record Messages(boolean areResponses, List<MessageKind> kinds) {}

  private Delay(Messages late) {
    this.late = late;
  }

  static Delay inMount(int choice) {
    return new Delay(CHOICES.get(choice % KINDS));
  }

  /** Keeps a mount's changes from being committed, or from being known as committed. */
  static Delay ofChanges(RandomGenerator random) {
    int[] choices = {OF_COMMANDS, OF_BLOCKS, OF_OUTCOMES, OF_OUTCOMES};
    return inMount(choices[random.nextInt(choices.length)]);
  }

  /** The leader hears late that a block is compacted or copied, and the file changes meanwhile. */
  static Delay inLeader() {
    return new Delay(
        new Messages(
            true,
            List.of(MessageKind.BLOCK_BUILD, MessageKind.BLOCK_COPY, MessageKind.BLOCK_MOVE)));
  }

  static Delay ofMoves() {
    return new Delay(new Messages(true, List.of(MessageKind.BLOCK_COPY, MessageKind.BLOCK_MOVE)));
  }

  /** Returns whether it has taken the delivery over. */
  boolean holds(MessageKind kind, boolean isResponse, Runnable delivery) {
    return late.areResponses == isResponse && late.kinds.contains(kind) && held.add(delivery);
  }

  void release() {
    held.forEach(Runnable::run);
  }

  @Override
  public String toString() {
    return (late.areResponses ? "responses to " : "") + late.kinds;
  }
}
