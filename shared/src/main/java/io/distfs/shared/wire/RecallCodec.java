package io.distfs.shared.wire;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.Recalled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Bytes of the messages by which leases are given back and waited for. Stateless. */
public final class RecallCodec {
  private static final int SHARE = 1;
  private static final int DROP = 2;
  private static final int RETURN_DELEGATION = 3;
  private static final int SURRENDER_DELEGATION = 4;
  private static final int DROP_ATTRIBUTES = 5;

  private static final int RECALL_BYTES = 17;
  private static final int DONE_BYTES = 12;
  private static final int WANTED_BYTES = 9;

  private RecallCodec() {}

  /** A wait for recalls as a message. */
  public static ByteBuffer encodeAwait(AwaitRecall await) {
    return Decoding.encode(await, (writer, value) -> IdCodec.write(writer, value.session()));
  }

  /**
   * The wait for recalls of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static AwaitRecall decodeAwait(ByteBuffer bytes) {
    return Decoding.decode(
        "wait for recalls", bytes, reader -> new AwaitRecall(IdCodec.readSession(reader)));
  }

  /** Recalls as a message. */
  public static ByteBuffer encodeRecalls(AwaitRecall.Reply reply) {
    return Decoding.encode(
        reply,
        (writer, value) -> {
          writer.count16("recalls", value.recalls().size(), AwaitRecall.RECALLS_MAX);
          Decoding.writeAll(writer, value.recalls(), RecallCodec::write);
        });
  }

  /**
   * The recalls of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not some
   */
  public static AwaitRecall.Reply decodeRecalls(ByteBuffer bytes) {
    return Decoding.decode(
        "recalls",
        bytes,
        reader -> {
          int count = reader.count16("recalls", AwaitRecall.RECALLS_MAX, RECALL_BYTES);
          return new AwaitRecall.Reply(Decoding.readAll(reader, count, RecallCodec::readRecall));
        });
  }

  private static void write(WireWriter writer, AwaitRecall.Recall recall) {
    writer.u63("number of the recall", recall.number());
    IdCodec.write(writer, recall.inode());
    writer.u8(
        switch (recall.kind()) {
          case SHARE -> SHARE;
          case DROP_ATTRIBUTES -> DROP_ATTRIBUTES;
          case DROP -> DROP;
          case RETURN_DELEGATION -> RETURN_DELEGATION;
          case SURRENDER_DELEGATION -> SURRENDER_DELEGATION;
        });
  }

  private static AwaitRecall.Recall readRecall(WireReader reader) {
    return new AwaitRecall.Recall(
        reader.u63("number of the recall"), IdCodec.readInode(reader), readKind(reader));
  }

  private static AwaitRecall.Kind readKind(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case SHARE -> AwaitRecall.Kind.SHARE;
      case DROP_ATTRIBUTES -> AwaitRecall.Kind.DROP_ATTRIBUTES;
      case DROP -> AwaitRecall.Kind.DROP;
      case RETURN_DELEGATION -> AwaitRecall.Kind.RETURN_DELEGATION;
      case SURRENDER_DELEGATION -> AwaitRecall.Kind.SURRENDER_DELEGATION;
      default -> throw reader.unknown("kind of recall", tag);
    };
  }

  /** What was given back as a message. */
  public static ByteBuffer encodeDone(Recalled recalled) {
    return Decoding.encode(
        recalled,
        (writer, value) -> {
          IdCodec.write(writer, value.session());
          writer.count16("recalls", value.done().size(), AwaitRecall.RECALLS_MAX);
          for (Recalled.Done done : value.done()) {
            writer.u63("number of the recall", done.number());
            writer.u31("named milliseconds", done.namedMillis(), Integer.MAX_VALUE);
          }
          if (value.done().stream().anyMatch(Recalled.Done::keepsContent)) {
            value.done().forEach(done -> writer.flag(done.keepsContent()));
          }
        });
  }

  /**
   * What was given back, of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not that
   */
  public static Recalled decodeDone(ByteBuffer bytes) {
    return Decoding.decode(
        "recalls carried out",
        bytes,
        reader -> new Recalled(IdCodec.readSession(reader), readAllDone(reader)));
  }

  /** The flags are omitted unless one is set, because older leaders refuse them. */
  private static List<Recalled.Done> readAllDone(WireReader reader) {
    int count = reader.count16("recalls", AwaitRecall.RECALLS_MAX, DONE_BYTES);
    List<Recalled.Done> all =
        new ArrayList<>(Decoding.readAll(reader, count, RecallCodec::readDone));
    if (reader.remaining() > 0) {
      all.replaceAll(
          done ->
              new Recalled.Done(done.number(), done.namedMillis(), reader.flag("keeps content")));
      if (all.stream().noneMatch(Recalled.Done::keepsContent)) {
        throw reader.unknown("number of content leases", 0);
      }
    }
    return all;
  }

  private static Recalled.Done readDone(WireReader reader) {
    return new Recalled.Done(
        reader.u63("number of the recall"), reader.u31("named milliseconds", Integer.MAX_VALUE));
  }

  /** A report of evicted leases as a message. */
  public static ByteBuffer encodeEvicted(LeasesEvicted report) {
    return Decoding.encode(
        report,
        (writer, value) -> {
          IdCodec.write(writer, value.session());
          writer.count16("inodes", value.inodes().size(), AwaitRecall.RECALLS_MAX);
          value.inodes().forEach(inode -> IdCodec.write(writer, inode));
        });
  }

  /** Reads a report of evicted leases. EBADMSG. */
  public static LeasesEvicted decodeEvicted(ByteBuffer bytes) {
    return Decoding.decode(
        "evicted leases",
        bytes,
        reader -> {
          SessionId session = IdCodec.readSession(reader);
          int count = reader.count16("inodes", AwaitRecall.RECALLS_MAX, Long.BYTES);
          return new LeasesEvicted(session, Decoding.readAll(reader, count, IdCodec::readInode));
        });
  }

  /** A wait for the leases of others as a message. */
  public static ByteBuffer encodeWish(AwaitLease await) {
    return Decoding.encode(
        await,
        (writer, value) -> {
          IdCodec.write(writer, value.session());
          writeWanted(writer, value.wanted());
        });
  }

  /**
   * The wait for the leases of others of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static AwaitLease decodeWish(ByteBuffer bytes) {
    return Decoding.decode(
        "wait for leases",
        bytes,
        reader -> new AwaitLease(IdCodec.readSession(reader), readWanted(reader)));
  }

  static void writeWanted(WireWriter writer, List<AwaitLease.Wanted> wanted) {
    writer.count16("inodes waited for", wanted.size(), AwaitLease.WANTED_MAX);
    for (AwaitLease.Wanted inode : wanted) {
      IdCodec.write(writer, inode.inode());
      writer.flag(inode.losesName());
    }
  }

  static List<AwaitLease.Wanted> readWanted(WireReader reader) {
    int count = reader.count16("inodes waited for", AwaitLease.WANTED_MAX, WANTED_BYTES);
    return Decoding.readAll(
        reader,
        count,
        from -> new AwaitLease.Wanted(IdCodec.readInode(from), from.flag("loses a name")));
  }
}
