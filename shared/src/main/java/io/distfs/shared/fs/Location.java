package io.distfs.shared.fs;

/** The form in which a block is stored. Internal. Immutable. */
public sealed interface Location {
  /** See {@link Replicated}. */
  Location REPLICATED = new Replicated();

  /** Whole, on each server of its row. */
  record Replicated() implements Location {}

  /** As shards. */
  record Coded(Stripe stripe) implements Location {}

  /** Whole, on one server, as a shard of another block. No extent references it. */
  record Shard(Stripe stripe) implements Location {}

  /**
   * As one encrypted object.
   *
   * @param isBad whether it was last found missing or damaged
   */
  record Stored(StorageClass.InStore store, ObjectId object, boolean isBad) implements Location {
    /** With another finding. */
    public Stored marked(boolean bad) {
      return new Stored(store, object, bad);
    }
  }

  /** Whether no server holds the block under its own ID. */
  default boolean isMoved() {
    return !(this instanceof Replicated || this instanceof Shard);
  }

  /** The class that this form belongs to. */
  default StorageClass storageClass() {
    return switch (this) {
      case Stored stored -> stored.store();
      case Replicated _ -> StorageClass.REPLICAS;
      case Coded(Stripe stripe) -> stripe.code();
      case Shard(Stripe stripe) -> stripe.code();
    };
  }
}
