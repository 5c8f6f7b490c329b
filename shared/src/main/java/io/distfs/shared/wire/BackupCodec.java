package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.byTag;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.CLUSTER;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.IdCodec.SESSION;
import static io.distfs.shared.wire.StoreCodec.STORE_ID;

import io.distfs.shared.message.StoreChange.DropBackup;
import io.distfs.shared.message.StoreChange.LockBackups;
import io.distfs.shared.message.StoreChange.NoteBackups;
import io.distfs.shared.message.StoreChange.OfBackups;
import io.distfs.shared.message.StoreChange.RecordBackup;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import java.util.List;

/** Bytes of the messages about backup records. Stateless. */
public final class BackupCodec {
  /** Part of {@link StoreChangeCodec#CHANGE}, with which it shares its range of tags. */
  static final Union<OfBackups> CHANGES =
      Union.of("change of storage", OfBackups.class)
          .add(11, LockBackups.class, BackupCodec::lock)
          .add(12, RecordBackup.class, BackupCodec::recordBackup)
          .add(13, DropBackup.class, BackupCodec::drop)
          .add(18, NoteBackups.class, BackupCodec::noteBackups)
          .build();

  public static final WireCodec<OfBackups> CHANGE = WireCodec.of("change of backups", CHANGES);
  public static final WireCodec<BackupState> STATE =
      WireCodec.of("state of backups", BackupCodec::state);
  public static final WireCodec<List<BackupNote>> NOTES =
      WireCodec.of("notes of backups", list16("notes", BackupRecord.COUNT_MAX, BackupCodec::note));

  private static final Codec<BackupId> ID =
      io -> new BackupId(io.u63("seconds", BackupId::seconds), io.i32(BackupId::salt));

  private BackupCodec() {}

  private static LockBackups lock(FieldIo<LockBackups> io) {
    return new LockBackups(
        io.field(STORE_ID, LockBackups::store), io.field(SESSION, LockBackups::session));
  }

  private static RecordBackup recordBackup(FieldIo<RecordBackup> io) {
    return new RecordBackup(
        io.field(BackupCodec::backup, RecordBackup::backup),
        io.field(SESSION, RecordBackup::session));
  }

  private static DropBackup drop(FieldIo<DropBackup> io) {
    return new DropBackup(
        io.field(STORE_ID, DropBackup::store),
        io.field(ID, DropBackup::id),
        io.field(SESSION, DropBackup::session));
  }

  private static NoteBackups noteBackups(FieldIo<NoteBackups> io) {
    Codec<BackupNote.Event> event =
        byTag("event of a backup", BackupNote.Event::tag, BackupNote.Event::ofTag);
    return new NoteBackups(
        io.field(event, NoteBackups::event),
        io.field(list16("backups", NoteBackups.IDS_MAX, ID), NoteBackups::ids));
  }

  private static BackupState state(FieldIo<BackupState> io) {
    var records = list16("records", BackupRecord.COUNT_MAX, BackupCodec::backup);
    return new BackupState(
        io.field(CLUSTER, BackupState::cluster),
        io.i64(BackupState::index),
        io.flag("key shown", BackupState::wasKeyShown),
        io.field(records, BackupState::records));
  }

  private static BackupRecord backup(FieldIo<BackupRecord> io) {
    return new BackupRecord(
        io.field(STORE_ID, BackupRecord::store),
        io.field(ID, BackupRecord::id),
        io.field(INODE, BackupRecord::directory),
        io.u31("trees", BackupRecord::trees),
        io.flag("final", BackupRecord::isFinal));
  }

  private static BackupNote note(FieldIo<BackupNote> io) {
    return new BackupNote(
        io.field(ID, BackupNote::id),
        BackupNote.factsOf(io.u8(BackupNote::bits)),
        io.i64(BackupNote::checkedSeconds),
        io.i64(BackupNote::abandonedSeconds));
  }
}
