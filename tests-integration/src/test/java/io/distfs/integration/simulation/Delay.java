package io.distfs.integration.simulation;

import io.distfs.shared.transport.MessageKind;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps one kind of request, or of response, in a mount for a while. Other messages overtake them.
 */
final class Delay {
  private static final List<MessageKind> KINDS =
      List.of(
          MessageKind.LEASED_MUTATE,
          MessageKind.LEASED_MUTATE,
          MessageKind.LEASED_QUERY,
          MessageKind.LEASED_KEEP_ALIVE,
          MessageKind.AWAIT_RECALL,
          MessageKind.RECALLED,
          MessageKind.AWAIT_LEASE,
          MessageKind.BLOCK_PIECE);

  private final MessageKind kind;
  private final boolean isOfResponses;
  private final List<Runnable> held = new ArrayList<>();

  Delay(int choice) {
    kind = KINDS.get(choice / 2 % KINDS.size());
    isOfResponses = choice % 2 == 1;
  }

  /** Returns whether it has taken the delivery over. */
  boolean holds(MessageKind of, boolean isResponse, Runnable delivery) {
    return of == kind && isResponse == isOfResponses && held.add(delivery);
  }

  void release() {
    held.forEach(Runnable::run);
  }

  @Override
  public String toString() {
    return (isOfResponses ? "responses to " : "") + kind;
  }
}
