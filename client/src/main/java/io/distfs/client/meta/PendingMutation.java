package io.distfs.client.meta;

import io.distfs.client.journal.ChangeJournal;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A mutation whose outcome is not known yet. Guarded by the lock of its pipeline. */
final class PendingMutation {
  final long sequence;
  final Timeout timeout;
  final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

  /** Makes what it was at first, for another number. */
  final Supplier<@Nullable Mutation> make;

  /** What it is journaled with, also under another number. */
  ChangeJournal.Cargo cargo = ChangeJournal.Cargo.NONE;

  /** Where its callers were told long ago that it is done. */
  PartQueue.@Nullable Piece piece;

  /** What is sent; a filler once the original was refused or given up unsent. */
  Mutation mutation;

  /** How often it was sent; 0 means that it certainly has not happened. */
  int attempts;

  /** Whether its caller is told that time is up: what is answered later is of the filler. */
  boolean givenUp;

  /** Whether it has not happened and, its session having ended, never will. */
  boolean impossible;

  PendingMutation(
      long sequence, Supplier<@Nullable Mutation> make, Mutation mutation, Timeout timeout) {
    this.sequence = sequence;
    this.make = make;
    this.mutation = mutation;

    this.timeout = timeout;
  }
}
