package io.distfs.shared.wire;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Bytes of what sessions with leases ask, and of replies that bring leases. Stateless. */
public final class LeaseCodec {
  private static final int READ = 2;
  private static final int WRITE = 3;

  /** Never reused: servers of 0.1.0 sent these. */
  private static final Set<Integer> RETIRED = Set.of(1, 4);

  private static final int LEASE_BYTES_MIN = 9;

  /** Tag of the leader's time, in the reply to a sign of life. */
  private static final int TIME = 1;

  /** Tag of an empty field that offers content leases in a reply, and accepts them in a request. */
  private static final int CONTENT_LEASES = 2;

  /** Tag of an empty field in a reply: there is room for write-behind without inline data. */
  private static final int INLINE_FULL = 3;

  /** Tag of an empty field in a request. */
  private static final int DELIVERS_LATE = 7;

  /** Tags of empty fields in a reply. */
  private static final Map<LeasedKeepAlive.Hint, Integer> HINTS =
      Map.of(
          LeasedKeepAlive.Hint.RESILIENCE,
          4,
          LeasedKeepAlive.Hint.QUOTAS,
          5,
          LeasedKeepAlive.Hint.FILE_LIMITS,
          6,
          LeasedKeepAlive.Hint.SAFE_DEFAULTS,
          7);

  private LeaseCodec() {}

  /** A session's sign of life as a message. */
  public static ByteBuffer encodeKeepAlive(LeasedKeepAlive keepAlive) {
    return Decoding.encode(
        keepAlive,
        (writer, value) -> {
          IdCodec.write(writer, value.session());
          write(writer, value.generation());
          writer.u63("clean up to", value.clean());
          TaggedFields fields = contentLeaseFields(value.takesContentLeases());
          if (value.deliversLate()) {
            fields.put(DELIVERS_LATE, _ -> {});
          }
          KeepAliveCodec.withPosition(fields, value.orphanPosition()).writeLast(writer);
        });
  }

  /**
   * The sign of life of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static LeasedKeepAlive decodeKeepAlive(ByteBuffer bytes) {
    return Decoding.decode(
        "keep-alive with leases",
        bytes,
        reader -> {
          SessionId session = IdCodec.readSession(reader);
          Generation generation = readGeneration(reader);
          long clean = reader.u63("clean up to");
          TaggedFields fields = TaggedFields.readLast(reader);
          return new LeasedKeepAlive(
              session,
              generation,
              clean,
              fields.has(CONTENT_LEASES),
              KeepAliveCodec.position(fields),
              fields.has(DELIVERS_LATE));
        });
  }

  /** The reply to a sign of life as a message. */
  public static ByteBuffer encodeKept(LeasedKeepAlive.Reply reply) {
    return Decoding.encode(
        reply,
        (writer, value) -> {
          KeepAliveCodec.writeReply(writer, value.alive());
          write(writer, value.generation());
          writer.u31("believed milliseconds", value.believedMillis(), Integer.MAX_VALUE);
          writer.flag(value.hasRoom());
          TaggedFields fields = contentLeaseFields(value.offersContentLeases());
          Timestamp time = value.time();
          if (time != null) {
            fields.put(TIME, field -> TimestampCodec.write(field, time));
          }
          if (value.isInlineFull()) {
            fields.put(INLINE_FULL, _ -> {});
          }
          HINTS.forEach(
              (hint, tag) -> {
                if (value.hints().contains(hint)) {
                  fields.put(tag, _ -> {});
                }
              });
          KeepAliveCodec.replyFields(fields, value.alive()).writeLast(writer);
        });
  }

  /**
   * The reply of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static LeasedKeepAlive.Reply decodeKept(ByteBuffer bytes) {
    return Decoding.decode("reply to a keep-alive with leases", bytes, LeaseCodec::readKept);
  }

  private static LeasedKeepAlive.Reply readKept(WireReader reader) {
    KeepAlive.Reply alive = KeepAliveCodec.readReply(reader);
    Generation generation = readGeneration(reader);
    int believedMillis = reader.u31("believed milliseconds", Integer.MAX_VALUE);
    boolean hasRoom = reader.flag("room");
    TaggedFields fields = TaggedFields.readLast(reader);
    Timestamp time = fields.get("time", TIME, TimestampCodec::read);
    return new LeasedKeepAlive.Reply(
        KeepAliveCodec.withFields(alive, fields),
        generation,
        believedMillis,
        hasRoom,
        time,
        fields.has(CONTENT_LEASES),
        fields.has(INLINE_FULL),
        HINTS.entrySet().stream()
            .filter(hint -> fields.has(hint.getValue()))
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet()));
  }

  private static TaggedFields contentLeaseFields(boolean isSet) {
    TaggedFields fields = new TaggedFields();
    if (isSet) {
      fields.put(CONTENT_LEASES, _ -> {});
    }
    return fields;
  }

  static void writeAwaited(WireWriter writer, List<AwaitedMount> mounts) {
    writer.count8("awaited mounts", mounts.size(), AwaitedMount.COUNT_MAX);
    for (AwaitedMount mount : mounts) {
      IdCodec.write(writer, mount.session());
      writer.u63("milliseconds", mount.lateMillis());
      BytesCodec.write(writer, "name", mount.name(), WireLimits.TEXT_BYTES_MAX);
    }
  }

  static List<AwaitedMount> readAwaited(WireReader reader) {
    int count = reader.count8("awaited mounts", AwaitedMount.COUNT_MAX, 2 * Long.BYTES);
    return Decoding.readAll(reader, count, LeaseCodec::readMount);
  }

  /** The response to FLUSH_MOUNTS: the mounts that have not flushed. */
  public static ByteBuffer encodeUnflushed(List<AwaitedMount> mounts) {
    return Decoding.encode(mounts, LeaseCodec::writeAwaited);
  }

  /** Reads a response to FLUSH_MOUNTS. */
  public static List<AwaitedMount> decodeUnflushed(ByteBuffer message) {
    return Decoding.decode("unflushed mounts", message, LeaseCodec::readAwaited);
  }

  private static AwaitedMount readMount(WireReader reader) {
    SessionId session = IdCodec.readSession(reader);
    long lateMillis = reader.u63("milliseconds");
    return new AwaitedMount(
        session, BytesCodec.read(reader, "name", WireLimits.TEXT_BYTES_MAX), lateMillis);
  }

  /** A question as a message. */
  public static ByteBuffer encodeQuery(LeasedQuery query) {
    return Decoding.encode(
        query,
        (writer, value) -> {
          IdCodec.write(writer, value.session());
          write(writer, value.sureOf());
          QueryCodec.write(writer, value.query());
        });
  }

  /**
   * The question of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static LeasedQuery decodeQuery(ByteBuffer bytes) {
    return Decoding.decode(
        "query with leases",
        bytes,
        reader ->
            new LeasedQuery(
                IdCodec.readSession(reader), readGeneration(reader), QueryCodec.read(reader)));
  }

  /** An answer as a message. */
  public static ByteBuffer encodeAnswer(LeasedQuery.Reply reply) {
    return Decoding.encode(
        reply,
        (writer, value) -> {
          write(writer, value.generation());
          write(writer, value.leases());
          AnswerCodec.write(writer, value.answer());
        });
  }

  /**
   * The answer of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static LeasedQuery.Reply decodeAnswer(ByteBuffer bytes) {
    return Decoding.decode(
        "answer with leases",
        bytes,
        reader ->
            new LeasedQuery.Reply(
                readGeneration(reader), readLeases(reader), AnswerCodec.read(reader)));
  }

  /** An outcome as a message. */
  public static ByteBuffer encodeOutcome(LeasedOutcome outcome) {
    return Decoding.encode(
        outcome,
        (writer, value) -> {
          write(writer, value.generation());
          write(writer, value.leases());
          RecallCodec.writeWanted(writer, value.inTheWay());
          OutcomeCodec.write(writer, value.outcome());
        });
  }

  /**
   * The outcome of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static LeasedOutcome decodeOutcome(ByteBuffer bytes) {
    return Decoding.decode("outcome with leases", bytes, LeaseCodec::readOutcome);
  }

  private static LeasedOutcome readOutcome(WireReader reader) {
    Generation generation = readGeneration(reader);
    List<Lease> leases = readLeases(reader);
    List<AwaitLease.Wanted> inTheWay = RecallCodec.readWanted(reader);
    return new LeasedOutcome(generation, leases, inTheWay, OutcomeCodec.read(reader));
  }

  private static void write(WireWriter writer, Generation generation) {
    writer.u63("term", generation.term());
    writer.u31("lapses", generation.lapses(), Integer.MAX_VALUE);
  }

  private static Generation readGeneration(WireReader reader) {
    return new Generation(reader.u63("term"), reader.u31("lapses", Integer.MAX_VALUE));
  }

  private static void write(WireWriter writer, List<Lease> leases) {
    writer.count16("leases", leases.size(), Lease.LEASES_MAX);
    Decoding.writeAll(writer, leases, LeaseCodec::write);
  }

  private static List<Lease> readLeases(WireReader reader) {
    int count = reader.count16("leases", Lease.LEASES_MAX, LEASE_BYTES_MIN);
    return Decoding.readAll(reader, count, LeaseCodec::readLease);
  }

  private static void write(WireWriter writer, Lease lease) {
    IdCodec.write(writer, lease.inode());
    switch (lease.kind()) {
      case READ -> writer.u8(READ);
      case WRITE -> {
        writer.u8(WRITE);
        writer.u31("named milliseconds", lease.namedMillis(), Integer.MAX_VALUE);
      }
    }
  }

  private static Lease readLease(WireReader reader) {
    InodeId inode = IdCodec.readInode(reader);
    int tag = reader.u8();
    return switch (tag) {
      case READ -> new Lease(inode, Lease.Kind.READ);
      case WRITE ->
          new Lease(inode, Lease.Kind.WRITE, reader.u31("named milliseconds", Integer.MAX_VALUE));
      default ->
          throw RETIRED.contains(tag) ? reader.retired("lease", tag) : reader.unknown("lease", tag);
    };
  }
}
