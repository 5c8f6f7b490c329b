package io.distfs.shared.wire;

import io.distfs.shared.id.ClusterId;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import java.nio.ByteBuffer;
import java.util.List;

/** Bytes of the messages about backup records. Decoders throw FsException EBADMSG. Stateless. */
public final class BackupCodec {
  // Changes continue the numbers of StoreCodec.
  private static final int LOCK = 11;
  private static final int RECORD = 12;
  private static final int DROP = 13;
  private static final int NOTE = 18;

  private static final int RECORD_BYTES = 33;
  private static final int ID_BYTES = 12;
  private static final int NOTE_BYTES = 29;

  private BackupCodec() {}

  /** The request {@code BACKUP_STATE} for a change. An empty one asks for the state. */
  public static ByteBuffer encodeChange(StoreChange.OfBackups change) {
    return Decoding.encode(change, BackupCodec::write);
  }

  /** Reverses {@link #encodeChange}. */
  public static StoreChange.OfBackups decodeChange(ByteBuffer bytes) {
    return Decoding.decode("change of backups", bytes, reader -> readChange(reader.u8(), reader));
  }

  /** The response to an empty request. */
  public static ByteBuffer encodeState(BackupState state) {
    WireWriter writer = new WireWriter();
    writer.uuid(state.cluster().value());
    writer.i64(state.index());
    writer.flag(state.wasKeyShown());
    writer.count16("records", state.records().size(), BackupRecord.COUNT_MAX);
    Decoding.writeAll(writer, state.records(), BackupCodec::writeRecord);
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeState}. */
  public static BackupState decodeState(ByteBuffer bytes) {
    return Decoding.decode(
        "state of backups",
        bytes,
        reader ->
            new BackupState(
                new ClusterId(reader.uuid()),
                reader.i64(),
                reader.flag("key shown"),
                Decoding.readAll(
                    reader,
                    reader.count16("records", BackupRecord.COUNT_MAX, RECORD_BYTES),
                    BackupCodec::readRecord)));
  }

  /** The response to {@code BACKUP_NOTES}. */
  public static ByteBuffer encodeNotes(List<BackupNote> notes) {
    WireWriter writer = new WireWriter();
    writer.count16("notes", notes.size(), BackupRecord.COUNT_MAX);
    for (BackupNote note : notes) {
      writeId(writer, note.id());
      writer.u8(note.bits());
      writer.i64(note.checkedSeconds());
      writer.i64(note.abandonedSeconds());
    }
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeNotes}. */
  public static List<BackupNote> decodeNotes(ByteBuffer bytes) {
    return Decoding.decode(
        "notes of backups",
        bytes,
        reader ->
            Decoding.readAll(
                reader,
                reader.count16("notes", BackupRecord.COUNT_MAX, NOTE_BYTES),
                in -> new BackupNote(readId(in), BackupNote.factsOf(in.u8()), in.i64(), in.i64())));
  }

  static void write(WireWriter writer, StoreChange.OfBackups change) {
    switch (change) {
      case StoreChange.LockBackups lock -> {
        StoreCodec.write(writer, LOCK, lock.store());
        IdCodec.write(writer, lock.session());
      }
      case StoreChange.RecordBackup put -> {
        writer.u8(RECORD);
        writeRecord(writer, put.backup());
        IdCodec.write(writer, put.session());
      }
      case StoreChange.DropBackup drop -> {
        StoreCodec.write(writer, DROP, drop.store());
        writeId(writer, drop.id());
        IdCodec.write(writer, drop.session());
      }
      case StoreChange.NoteBackups note -> {
        writer.u8(NOTE);
        writer.u8(note.event().tag());
        writer.count16("backups", note.ids().size(), StoreChange.NoteBackups.IDS_MAX);
        Decoding.writeAll(writer, note.ids(), BackupCodec::writeId);
      }
    }
  }

  static StoreChange.OfBackups readChange(int tag, WireReader reader) {
    return switch (tag) {
      case LOCK ->
          new StoreChange.LockBackups(StoreCodec.readId(reader), IdCodec.readSession(reader));
      case RECORD -> new StoreChange.RecordBackup(readRecord(reader), IdCodec.readSession(reader));
      case DROP ->
          new StoreChange.DropBackup(
              StoreCodec.readId(reader), readId(reader), IdCodec.readSession(reader));
      case NOTE -> readNote(reader);
      default -> throw reader.unknown("change of storage", tag);
    };
  }

  private static StoreChange.NoteBackups readNote(WireReader reader) {
    int tag = reader.u8();
    BackupNote.Event event = BackupNote.Event.ofTag(tag);
    if (event == null) {
      throw reader.unknown("event of a backup", tag);
    }
    return new StoreChange.NoteBackups(
        event,
        Decoding.readAll(
            reader,
            reader.count16("backups", StoreChange.NoteBackups.IDS_MAX, ID_BYTES),
            BackupCodec::readId));
  }

  private static void writeRecord(WireWriter writer, BackupRecord backup) {
    writer.i64(backup.store().number());
    writeId(writer, backup.id());
    IdCodec.write(writer, backup.directory());
    writer.u31("trees", backup.trees(), Integer.MAX_VALUE);
    writer.flag(backup.isFinal());
  }

  private static BackupRecord readRecord(WireReader reader) {
    return new BackupRecord(
        StoreCodec.readId(reader),
        readId(reader),
        IdCodec.readInode(reader),
        reader.u31("trees", Integer.MAX_VALUE),
        reader.flag("final"));
  }

  private static void writeId(WireWriter writer, BackupId id) {
    writer.u63("seconds", id.seconds());
    writer.i32(id.salt());
  }

  private static BackupId readId(WireReader reader) {
    return new BackupId(reader.u63("seconds"), reader.i32());
  }
}
