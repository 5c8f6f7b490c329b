package io.distfs.shared.fs;

/** The form in which a block is stored. Internal. Immutable. */
public sealed interface Location {
  /** See {@link Replicated}. */
  Location REPLICATED = new Replicated();

  /** Whole, on each server of its row. */
  record Replicated() implements Location {
    @Override
    public boolean isMoved() {
      return false;
    }

    @Override
    public StorageClass storageClass() {
      return StorageClass.REPLICAS;
    }
  }

  /** As shards. */
  record Coded(Stripe stripe) implements Location {
    @Override
    public boolean isMoved() {
      return true;
    }

    @Override
    public StorageClass storageClass() {
      return stripe.code();
    }
  }

  /** Whole, on one server, as a shard of another block. No extent references it. */
  record Shard(Stripe stripe) implements Location {
    @Override
    public boolean isMoved() {
      return false;
    }

    @Override
    public StorageClass storageClass() {
      return stripe.code();
    }
  }

  /**
   * As one encrypted object.
   *
   * @param isBad whether it was last found missing or damaged
   */
  record Stored(StorageClass.InStore store, ObjectId object, boolean isBad) implements Location {
    @Override
    public boolean isMoved() {
      return true;
    }

    @Override
    public StorageClass storageClass() {
      return store;
    }

    /** With another finding. */
    public Stored marked(boolean bad) {
      return new Stored(store, object, bad);
    }
  }

  /** Whether no server holds the block under its own ID. */
  boolean isMoved();

  /** The class that this form belongs to. */
  StorageClass storageClass();
}
