package io.distfs.rules.apply;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.StorageTable;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;

/**
 * The rows that go with a moved block: its shards and the totals of its class. The parent and each
 * shard hold the whole stripe, so that a file map, a repair plan or an order needs one row.
 * Stateless.
 */
final class MovedBlocks {
  private MovedBlocks() {}

  /** Adds the rows of a block's new form. */
  static void acquire(Transition transition, BlockInfo block) {
    StorageTable.count(transition.transaction(), block, 1);
    if (block.location() instanceof Location.Coded(Stripe stripe)) {
      stripe.shards().forEach(shard -> Blocks.add(transition, shard, 0));
    }
  }

  /** Reverses {@link #acquire}, and has that form deleted. */
  static void release(Transition transition, BlockInfo block, boolean hasReaders) {
    StorageTable.count(transition.transaction(), block, -1);
    if (block.location() instanceof Location.Coded(Stripe stripe)) {
      stripe
          .shards()
          .forEach(
              shard ->
                  transition.transaction().delete(Table.BLOCK, Keys.of(shard.block().value())));
      transition.counters().blocks -= stripe.members().size();
    }
    discard(transition, block, hasReaders);
  }

  /** Has a form deleted that no row references. */
  static void discard(Transition transition, BlockInfo block, boolean hasReaders) {
    if (block.location() instanceof Location.Coded(Stripe stripe)) {
      stripe.shards().forEach(shard -> Blocks.queueReplicas(transition, shard, hasReaders));
    } else if (block.location() instanceof Location.Stored stored) {
      StoreRule.queueDeletion(transition, stored);
    }
  }

  /**
   * Stores a row whose servers or damage have changed. That of a shard changes its whole stripe.
   */
  static void update(Transition transition, BlockRecord record) {
    Blocks.put(transition, record);
    BlockInfo info = record.info();
    if (info.location() instanceof Location.Shard(Stripe old)) {
      Stripe stripe =
          old.with(
              old.indexOf(info.block()),
              new Stripe.Member(
                  info.servers().getFirst(), info.checksum(), !record.bad().isEmpty()));
      relocate(transition, stripe.parent(), new Location.Coded(stripe));
      stripe.shards().forEach(shard -> relocate(transition, shard.block(), shard.location()));
    }
  }

  /** The version stays, or the repairs of two shards would make each other stale. */
  private static void relocate(Transition transition, BlockId block, Location location) {
    BlockRecord old = transition.records().referenced(block);
    Blocks.put(
        transition,
        old.withRow(
            new BlockRow(old.info().at(location, old.info().servers()), old.version(), old.bad())));
  }
}
