package io.distfs.shared.wire;

import io.distfs.shared.fs.FileMap;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.Answer;
import java.nio.ByteBuffer;

/** Bytes of an answer of the namespace: one byte that says which, then its fields. Stateless. */
public final class AnswerCodec {
  private static final int REFUSED = 1;
  private static final int CHAIN = 2;
  private static final int NODE = 3;
  private static final int LISTING = 4;
  private static final int BYTES = 5;
  private static final int NAMES = 6;
  private static final int CHANGED = 40;
  private static final int LOST_FILES = 80;
  private static final int MAP = 7;
  private static final int STATISTICS = 8;
  private static final int ORPHANS = 9;
  private static final int SETTINGS = 18;
  private static final int USAGE = 60;
  private static final int LIMITS = 62;
  private static final int TRASH = 64;
  private static final int ROOM_WITH_SETTINGS = 19;
  private static final int SAVINGS = 20;
  private static final int LOCK = 16;
  private static final int SNAPSHOTS = 30;
  private static final int INCOMPLETE_SNAPSHOTS = 31;
  private static final int ROOM = 13;
  private static final int LISTINGS = 17;
  private static final int MAPS = 70;
  private static final int MAP_WITH_TICKETS = 90;
  private static final int MAPS_WITH_TICKETS = 91;
  private static final int KEY_SCOPE = 92;

  private AnswerCodec() {}

  /** The answer as a message. */
  public static ByteBuffer encode(Answer answer) {
    return Decoding.encode(answer, AnswerCodec::write);
  }

  /**
   * The answer of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one answer
   */
  public static Answer decode(ByteBuffer bytes) {
    return Decoding.decode("answer", bytes, AnswerCodec::read);
  }

  /** Writes an answer. */
  public static void write(WireWriter writer, Answer answer) {
    writer.u8(tagOf(answer));
    switch (answer) {
      case Answer.Refused refused -> ErrnoCodec.write(writer, refused.errno());
      case Answer.Chain chain -> AnswerFields.write(writer, chain);
      case Answer.Node node -> AttributesCodec.write(writer, node.attributes());
      case Answer.Listing listing -> AnswerFields.write(writer, listing);
      case Answer.Listings listings -> AnswerFields.write(writer, listings);
      case Answer.Bytes bytes ->
          BytesCodec.write(writer, "bytes", bytes.bytes(), WireLimits.ANSWER_BYTES_MAX);
      case Answer.Limits limits -> UsageCodec.write(writer, limits);
      case Answer.Trash trash -> TrashListCodec.write(writer, trash);
      case Answer.LostFiles lost -> LostFilesCodec.write(writer, lost);
      case Answer.Changed changed -> TreeCodec.write(writer, changed);
      case Answer.Names names -> AnswerFields.write(writer, names);
      case Answer.Maps maps ->
          AnswerFields.write(
              writer,
              maps,
              hasTickets(maps) ? FileMapCodec::writeWithTickets : FileMapCodec::write);
      case Answer.Map(FileMap map) when map.tickets().isEmpty() -> FileMapCodec.write(writer, map);
      case Answer.Map(FileMap map) -> FileMapCodec.writeWithTickets(writer, map);
      case Answer.KeyScope(Scope scope) -> ScopeCodec.write(writer, scope);
      case Answer.Savings saved -> {
        writer.i64(saved.compressionBytes());
        writer.i64(saved.dedupBytes());
        writer.i64(saved.dedupPendingBlocks());
      }
      case Answer.Room room -> {
        writer.u63("spare bytes", room.spareBytes());
        writer.u63("new bytes", room.newBytes());
      }
      case Answer.Statistics statistics -> AnswerFields.write(writer, statistics.statistics());
      case Answer.Usage usage -> UsageCodec.write(writer, usage);
      case Answer.Settings found -> SettingsCodec.write(writer, found.settings());
      case Answer.Orphans orphans -> AnswerFields.write(writer, orphans);
      case Answer.IncompleteSnapshots snapshots -> SnapshotCodec.write(writer, snapshots);
      case Answer.Snapshots snapshots -> SnapshotCodec.write(writer, snapshots);
      case Answer.Lock lock -> LockCodec.writeOrNull(writer, lock.holder());
    }
  }

  /** Reads an answer. */
  public static Answer read(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case REFUSED -> new Answer.Refused(ErrnoCodec.read(reader));
      case CHAIN -> AnswerFields.readChain(reader);
      case NODE -> new Answer.Node(AttributesCodec.read(reader));
      case LISTING -> AnswerFields.readListing(reader);
      case LISTINGS -> AnswerFields.readListings(reader);
      case BYTES -> new Answer.Bytes(BytesCodec.read(reader, "bytes", WireLimits.ANSWER_BYTES_MAX));
      case LIMITS -> UsageCodec.readLimits(reader);
      case TRASH -> TrashListCodec.readAnswer(reader);
      case LOST_FILES -> LostFilesCodec.read(reader);
      case CHANGED -> TreeCodec.readChanged(reader);
      case NAMES -> AnswerFields.readNames(reader);
      case MAPS -> AnswerFields.readMaps(reader, FileMapCodec::read);
      case MAPS_WITH_TICKETS -> AnswerFields.readMaps(reader, FileMapCodec::readWithTickets);
      case MAP_WITH_TICKETS -> new Answer.Map(FileMapCodec.readWithTickets(reader));
      case KEY_SCOPE -> new Answer.KeyScope(ScopeCodec.read(reader));
      case MAP -> new Answer.Map(FileMapCodec.read(reader));
      case SAVINGS -> new Answer.Savings(reader.i64(), reader.i64(), reader.i64());
      case ROOM, ROOM_WITH_SETTINGS ->
          new Answer.Room(
              reader.u63("spare bytes"), reader.u63("new bytes"), tag == ROOM_WITH_SETTINGS);
      case STATISTICS -> new Answer.Statistics(AnswerFields.readStatistics(reader));
      case USAGE -> UsageCodec.read(reader);
      case SETTINGS -> new Answer.Settings(SettingsCodec.readEffective(reader));
      case ORPHANS -> AnswerFields.readOrphans(reader);
      case INCOMPLETE_SNAPSHOTS -> SnapshotCodec.readIncomplete(reader);
      case SNAPSHOTS -> SnapshotCodec.readSnapshots(reader);
      case LOCK -> new Answer.Lock(LockCodec.readOrNull(reader));
      default -> throw reader.unknown("answer", tag);
    };
  }

  private static int tagOf(Answer answer) {
    return switch (answer) {
      case Answer.Refused _ -> REFUSED;
      case Answer.Chain _ -> CHAIN;
      case Answer.Node _ -> NODE;
      case Answer.Listing _ -> LISTING;
      case Answer.Listings _ -> LISTINGS;
      case Answer.Bytes _ -> BYTES;
      case Answer.Limits _ -> LIMITS;
      case Answer.Trash _ -> TRASH;
      case Answer.LostFiles _ -> LOST_FILES;
      case Answer.Changed _ -> CHANGED;
      case Answer.Names _ -> NAMES;
      case Answer.Maps maps -> hasTickets(maps) ? MAPS_WITH_TICKETS : MAPS;
      case Answer.Map(FileMap map) -> map.tickets().isEmpty() ? MAP : MAP_WITH_TICKETS;
      case Answer.KeyScope _ -> KEY_SCOPE;
      case Answer.Room room -> room.hasSettings() ? ROOM_WITH_SETTINGS : ROOM;
      case Answer.Savings _ -> SAVINGS;
      case Answer.Statistics _ -> STATISTICS;
      case Answer.Usage _ -> USAGE;
      case Answer.Settings _ -> SETTINGS;
      case Answer.Orphans _ -> ORPHANS;
      case Answer.IncompleteSnapshots _ -> INCOMPLETE_SNAPSHOTS;
      case Answer.Snapshots _ -> SNAPSHOTS;
      case Answer.Lock _ -> LOCK;
    };
  }

  private static boolean hasTickets(Answer.Maps all) {
    return all.maps().stream().anyMatch(map -> !map.tickets().isEmpty());
  }
}
