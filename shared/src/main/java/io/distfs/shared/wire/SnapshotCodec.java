package io.distfs.shared.wire;

import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.List;

/** Bytes of the messages about snapshots. Stateless. */
final class SnapshotCodec {
  /** Number, directory, a name of one byte, time, held bytes. */
  private static final int INFO_BYTES_MIN = 8 + 8 + 2 + 12 + 8;

  private SnapshotCodec() {}

  static void write(WireWriter writer, Mutation.TakeSnapshot take) {
    IdCodec.write(writer, take.directory());
    writer.flag(take.name() != null);
    if (take.name() != null) {
      BytesCodec.write(writer, take.name());
    }
    if (!take.unflushed().isEmpty()) {
      LeaseCodec.writeAwaited(writer, take.unflushed());
    }
  }

  static void write(WireWriter writer, Mutation.DeleteSnapshot delete) {
    IdCodec.write(writer, delete.directory());
    BytesCodec.write(writer, delete.name());
  }

  static void write(WireWriter writer, Query.ListSnapshots list) {
    IdCodec.write(writer, list.directory());
    writer.flag(list.recursive());
    writer.u63("snapshot", list.after());
  }

  static void write(WireWriter writer, Answer.Snapshots snapshots) {
    writer.count16("snapshots", snapshots.page().size(), Query.PAGE_MAX);
    for (SnapshotInfo info : snapshots.page()) {
      writer.u63("snapshot", info.number());
      IdCodec.write(writer, info.directory());
      BytesCodec.write(writer, info.name());
      TimestampCodec.write(writer, info.created());
      writer.u63("held bytes", info.heldBytes());
    }
    writer.u31("deleted snapshots", snapshots.deleting(), Integer.MAX_VALUE);
    writer.u8(snapshots.indexedPercent());
  }

  static void write(WireWriter writer, Answer.IncompleteSnapshots snapshots) {
    writer.count8("snapshots", snapshots.page().size(), Answer.IncompleteSnapshots.PAGE_MAX);
    for (Answer.IncompleteSnapshots.Entry entry : snapshots.page()) {
      writer.u63("snapshot", entry.snapshot());
      LeaseCodec.writeAwaited(writer, entry.unflushed());
    }
  }

  static Answer.IncompleteSnapshots readIncomplete(WireReader reader) {
    int count = reader.count8("snapshots", Answer.IncompleteSnapshots.PAGE_MAX, Long.BYTES + 1);
    return new Answer.IncompleteSnapshots(
        Decoding.readAll(
            reader,
            count,
            in ->
                new Answer.IncompleteSnapshots.Entry(
                    in.u63("snapshot"), LeaseCodec.readAwaited(in))));
  }

  static Mutation.TakeSnapshot readIncompleteTake(WireReader reader) {
    Mutation.TakeSnapshot take = readTake(reader);
    List<AwaitedMount> unflushed = LeaseCodec.readAwaited(reader);
    if (unflushed.isEmpty()) { // it would pass the check of the feature level
      throw reader.unknown("number of unflushed mounts", 0);
    }
    return new Mutation.TakeSnapshot(take.directory(), take.name(), unflushed);
  }

  static Mutation.TakeSnapshot readTake(WireReader reader) {
    return new Mutation.TakeSnapshot(
        IdCodec.readInode(reader), reader.flag("named") ? BytesCodec.readName(reader) : null);
  }

  static Mutation.DeleteSnapshot readDelete(WireReader reader) {
    return new Mutation.DeleteSnapshot(IdCodec.readInode(reader), BytesCodec.readName(reader));
  }

  static Query.ListSnapshots readList(WireReader reader) {
    return new Query.ListSnapshots(
        IdCodec.readInode(reader), reader.flag("recursive"), reader.u63("snapshot"));
  }

  static Answer.Snapshots readSnapshots(WireReader reader) {
    int count = reader.count16("snapshots", Query.PAGE_MAX, INFO_BYTES_MIN);
    return new Answer.Snapshots(
        Decoding.readAll(reader, count, SnapshotCodec::readInfo),
        reader.u31("deleted snapshots", Integer.MAX_VALUE),
        reader.u8());
  }

  private static SnapshotInfo readInfo(WireReader reader) {
    return new SnapshotInfo(
        reader.u63("snapshot"),
        IdCodec.readInode(reader),
        BytesCodec.readName(reader),
        TimestampCodec.read(reader),
        reader.u63("held bytes"));
  }
}
