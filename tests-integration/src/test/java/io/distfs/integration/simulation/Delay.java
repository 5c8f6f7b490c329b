package io.distfs.integration.simulation;

import io.distfs.shared.transport.MessageKind;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps one kind of request, or of response, in a mount for a while. Other messages overtake them.
 */
final class Delay {

  private static final List<Messages> CHOICES =
      List.of(
          new Messages(MessageKind.MUTATE, false),
          new Messages(MessageKind.MUTATE, true),
          new Messages(MessageKind.LEASED_QUERY, true),
          new Messages(MessageKind.LEASED_KEEP_ALIVE, false),
          new Messages(MessageKind.LEASED_KEEP_ALIVE, true),
          new Messages(MessageKind.AWAIT_RECALL, true),
          new Messages(MessageKind.RECALLED, false),
          new Messages(MessageKind.AWAIT_LEASE, false),
          new Messages(MessageKind.BLOCK_PIECE, false));
  static final int KINDS = CHOICES.size();

  private final Messages late;
  private final List<Runnable> held = new ArrayList<>();

  private record Messages(MessageKind kind, boolean areResponses) {}

  Delay(int choice) {
    late = CHOICES.get(choice % KINDS);
  }

  /** Returns whether it has taken the delivery over. Commands of both kinds stay in order. */
  boolean holds(MessageKind kind, boolean isResponse, Runnable delivery) {
    return late.equals(
            new Messages(kind == MessageKind.LEASED_MUTATE ? MessageKind.MUTATE : kind, isResponse))
        && held.add(delivery);
  }

  void release() {
    held.forEach(Runnable::run);
  }

  @Override
  public String toString() {
    return (late.areResponses ? "responses to " : "") + late.kind;
  }
}
