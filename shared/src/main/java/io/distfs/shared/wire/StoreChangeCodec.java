package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.list8;
import static io.distfs.shared.wire.StoreCodec.STORE_ID;

import io.distfs.shared.message.StorageChange;
import io.distfs.shared.message.StorageChange.GrantMoves;
import io.distfs.shared.message.StorageChange.Move;
import io.distfs.shared.message.StorageChange.MoveBlocks;
import io.distfs.shared.message.StoreChange.Adopt;
import io.distfs.shared.message.StoreChange.Dequeue;
import io.distfs.shared.message.StoreChange.KeyShown;
import io.distfs.shared.message.StoreChange.Mark;
import io.distfs.shared.message.StoreChange.Put;
import io.distfs.shared.message.StoreChange.Relink;
import io.distfs.shared.message.StoreChange.Remove;
import io.distfs.shared.message.StoreChange.ScheduleBackups;
import io.distfs.shared.message.StoreChange.Scrubbed;

/** Bytes of a {@link StorageChange}: moves of blocks, object stores and backups. Stateless. */
final class StoreChangeCodec {
  /** Tags 9, 14 and 16 are {@link StoreRequestCodec}'s. */
  static final Union<StorageChange> CHANGE =
      Union.of("change of storage", StorageChange.class)
          .add(1, GrantMoves.class, _ -> new GrantMoves())
          .add(2, MoveBlocks.class, StoreChangeCodec::moveBlocks)
          .add(3, Put.class, put(false))
          .add(4, Remove.class, io -> new Remove(io.field(STORE_ID, Remove::store)))
          .add(5, Adopt.class, io -> new Adopt(io.field(STORE_ID, Adopt::store)))
          .add(6, Scrubbed.class, io -> new Scrubbed(io.field(STORE_ID, Scrubbed::store)))
          .add(7, Dequeue.class, StoreChangeCodec::dequeue)
          .add(8, Mark.class, io -> new Mark(io.field(LocationCodec::stored, Mark::found)))
          .add(10, KeyShown.class, _ -> new KeyShown())
          .addIf(15, Put.class, put -> put.store().access().isExtended(), put(true))
          .add(17, ScheduleBackups.class, StoreChangeCodec::scheduleBackups)
          .add(19, Relink.class, StoreChangeCodec::relink)
          .addAll(BackupCodec.CHANGES)
          .build();

  private StoreChangeCodec() {}

  private static MoveBlocks moveBlocks(FieldIo<MoveBlocks> io) {
    return new MoveBlocks(
        io.u63("first ID", MoveBlocks::firstId),
        io.u63("end of IDs", MoveBlocks::endId),
        io.field(list8("moves", MoveBlocks.MOVES_MAX, StoreChangeCodec::move), MoveBlocks::moves));
  }

  private static Move move(FieldIo<Move> io) {
    return new Move(
        io.field(BlockInfoCodec.ANY_LOCATION, Move::target),
        io.u63("version", Move::version),
        io.flag("verified", Move::isVerified));
  }

  private static Codec<Put> put(boolean isExtended) {
    return io ->
        new Put(
            io.field(StoreCodec.store(isExtended), Put::store),
            io.field(StoreCodec.CLUSTER_KEY, Put::key));
  }

  private static Dequeue dequeue(FieldIo<Dequeue> io) {
    return new Dequeue(
        io.field(STORE_ID, Dequeue::store),
        io.field(list16("tickets", Dequeue.TICKETS_MAX, Codecs.I64), Dequeue::tickets));
  }

  private static ScheduleBackups scheduleBackups(FieldIo<ScheduleBackups> io) {
    return new ScheduleBackups(io.field(SettingsCodec::change, ScheduleBackups::change));
  }

  private static Relink relink(FieldIo<Relink> io) {
    return new Relink(
        io.field(LocationCodec::stored, Relink::found), io.u63("version", Relink::version));
  }
}
