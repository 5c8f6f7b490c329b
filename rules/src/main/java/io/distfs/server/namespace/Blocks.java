package io.distfs.server.namespace;

import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;

/**
 * The block table's reference counts, and the queues of blocks to delete. A block whose last
 * reference goes leaves the table, and each of its servers is told by one reclaim record.
 * Stateless.
 */
final class Blocks {
  private Blocks() {}

  static void addReferences(Transition transition, BlockId block, int count) {
    BlockRecord record = existing(transition, block);
    put(transition, record.withReferences(record.references() + count));
  }

  static void put(Transition transition, BlockRecord record) {
    transition
        .transaction()
        .put(Table.BLOCK, Keys.of(record.info().block().value()), record.encode());
  }

  /** Returns whether other extents keep the block. */
  static boolean dropReference(Transition transition, BlockId block) {
    return drop(transition, block, 1, false);
  }

  /** Drops the references of extents that compaction has pointed elsewhere. */
  static void dropRepacked(Transition transition, BlockId block, int count) {
    drop(transition, block, count, true);
  }

  private static boolean drop(Transition transition, BlockId block, int count, boolean repacked) {
    BlockRecord record = existing(transition, block);
    if (record.references() > count) {
      put(transition, record.withReferences(record.references() - count));
      return true;
    }
    transition.transaction().delete(Table.BLOCK, Keys.of(block.value()));
    transition.counters().blocks--;
    transition.freed(record.info().length());
    for (ServerId server : record.info().servers()) {
      if (transition.level() < Level.MEMBERS || transition.cluster().server(server) != null) {
        queueReclaim(transition, server, block, repacked);
      }
    }
    return false;
  }

  /** Number of the newest record in a server's reclaim queue, 0 if it never had one. */
  static long reclaimSequence(MetaReader reader, ServerId server) {
    byte[] value = reader.get(Table.META, Keys.reclaimCounter(server));
    return value == null ? 0 : NumberCodec.decode(value);
  }

  /**
   * Number of the oldest record in a server's reclaim queue; one more than that of the newest if
   * there is none. Records come at one end and go at the other, so it is between one that is there
   * and one that is not: a scan from the queue's first number on would pass all that ever were.
   */
  static long oldestReclaim(MetaReader reader, ServerId server) {
    long there = reclaimSequence(reader, server) + 1;
    long step = 1;
    while (there - step > 0 && isQueued(reader, server, there - step)) {
      there -= step;
      step *= 2;
    }
    long gone = Math.max(0, there - step);
    while (there - gone > 1) {
      long middle = gone + (there - gone) / 2;
      if (isQueued(reader, server, middle)) {
        there = middle;
      } else {
        gone = middle;
      }
    }
    return there;
  }

  private static boolean isQueued(MetaReader reader, ServerId server, long sequence) {
    return reader.get(Table.RECLAIM, Keys.reclaim(server, sequence)) != null;
  }

  static void queueReclaim(Transition transition, ServerId server, BlockId block) {
    queueReclaim(transition, server, block, false);
  }

  private static void queueReclaim(
      Transition transition, ServerId server, BlockId block, boolean repacked) {
    MetaTransaction transaction = transition.transaction();
    long sequence = reclaimSequence(transaction, server) + 1;
    transaction.put(Table.META, Keys.reclaimCounter(server), NumberCodec.encode(sequence));
    transaction.put(
        Table.RECLAIM, Keys.reclaim(server, sequence), ReclaimCodec.encode(block, repacked));
  }

  private static BlockRecord existing(Transition transition, BlockId block) {
    BlockRecord record = transition.records().block(block);
    if (record == null) {
      throw new CorruptStateException("an extent names block " + block + ", not in the table");
    }
    return record;
  }
}
