package io.distfs.shared.wire;

import static io.distfs.shared.wire.BytesCodec.NAME;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.list8;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.TimestampCodec.TIME;

import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.message.Answer.IncompleteSnapshots;
import io.distfs.shared.message.Answer.Snapshots;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Mutation.DeleteSnapshot;
import io.distfs.shared.message.Mutation.TakeSnapshot;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Query.ListIncompleteSnapshots;
import io.distfs.shared.message.Query.ListSnapshots;
import java.util.List;

/** Bytes of the messages about snapshots. Stateless. */
final class SnapshotCodec {
  private SnapshotCodec() {}

  static Codec<TakeSnapshot> take(boolean isIncomplete) {
    return io ->
        new TakeSnapshot(
            io.field(INODE, TakeSnapshot::directory),
            io.optional("named", NAME, TakeSnapshot::name),
            isIncomplete ? unflushed(io) : List.of());
  }

  private static List<AwaitedMount> unflushed(FieldIo<TakeSnapshot> io) {
    List<AwaitedMount> mounts = io.field(AwaitedMountCodec.MOUNTS, TakeSnapshot::unflushed);
    if (mounts.isEmpty()) { // it would pass the check of the feature level
      io.rejectIfReading("unflushed mounts: want 1 or more, have 0");
    }
    return mounts;
  }

  static DeleteSnapshot delete(FieldIo<DeleteSnapshot> io) {
    return new DeleteSnapshot(
        io.field(INODE, DeleteSnapshot::directory), io.field(NAME, DeleteSnapshot::name));
  }

  static ListSnapshots list(FieldIo<ListSnapshots> io) {
    return new ListSnapshots(
        io.field(INODE, ListSnapshots::directory),
        io.flag("recursive", ListSnapshots::recursive),
        io.u63("snapshot", ListSnapshots::after));
  }

  static Snapshots page(FieldIo<Snapshots> io) {
    return new Snapshots(
        io.field(list16("snapshots", Query.PAGE_MAX, SnapshotCodec::info), Snapshots::page),
        io.u31("deleted snapshots", Snapshots::deleting),
        io.u8(Snapshots::indexedPercent));
  }

  private static SnapshotInfo info(FieldIo<SnapshotInfo> io) {
    return new SnapshotInfo(
        io.u63("snapshot", SnapshotInfo::number),
        io.field(INODE, SnapshotInfo::directory),
        io.field(NAME, SnapshotInfo::name),
        io.field(TIME, SnapshotInfo::created),
        io.u63("held bytes", SnapshotInfo::heldBytes));
  }

  static ListIncompleteSnapshots listIncomplete(FieldIo<ListIncompleteSnapshots> io) {
    return new ListIncompleteSnapshots(io.u63("snapshot", ListIncompleteSnapshots::after));
  }

  static IncompleteSnapshots incompletePage(FieldIo<IncompleteSnapshots> io) {
    var page = list8("snapshots", IncompleteSnapshots.PAGE_MAX, SnapshotCodec::incomplete);
    return new IncompleteSnapshots(io.field(page, IncompleteSnapshots::page));
  }

  private static IncompleteSnapshots.Entry incomplete(FieldIo<IncompleteSnapshots.Entry> io) {
    return new IncompleteSnapshots.Entry(
        io.u63("snapshot", IncompleteSnapshots.Entry::snapshot),
        io.field(AwaitedMountCodec.MOUNTS, IncompleteSnapshots.Entry::unflushed));
  }
}
