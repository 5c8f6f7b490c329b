package io.distfs.shared.wire;

import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.OrphanPage;
import java.nio.ByteBuffer;
import java.util.List;

/** Bytes of a session's sign of life and its reply. Stateless. */
public final class KeepAliveCodec {
  /**
   * Tag of the position in a request, and of the page in a reply. Lower tags are {@link
   * LeaseCodec}'s.
   */
  private static final int ORPHANS = 16;

  /** Tag of the number of sessions in a reply. */
  private static final int SESSIONS = 17;

  private static final int RUN_BYTES = 10;

  private KeepAliveCodec() {}

  /** The request as a message. */
  public static ByteBuffer encode(KeepAlive keepAlive) {
    return Decoding.encode(
        keepAlive,
        (writer, value) -> {
          IdCodec.write(writer, value.session());
          withPosition(new TaggedFields(), value.orphanPosition()).writeLast(writer);
        });
  }

  /**
   * The request of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static KeepAlive decode(ByteBuffer bytes) {
    return Decoding.decode(
        "keep-alive",
        bytes,
        reader ->
            new KeepAlive(IdCodec.readSession(reader), position(TaggedFields.readLast(reader))));
  }

  /** The reply as a message. */
  public static ByteBuffer encodeReply(KeepAlive.Reply reply) {
    return Decoding.encode(
        reply,
        (writer, value) -> {
          writeReply(writer, value);
          replyFields(new TaggedFields(), value).writeLast(writer);
        });
  }

  /**
   * The reply of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static KeepAlive.Reply decodeReply(ByteBuffer bytes) {
    return Decoding.decode(
        "keep-alive reply",
        bytes,
        reader -> withFields(readReply(reader), TaggedFields.readLast(reader)));
  }

  static void writeReply(WireWriter writer, KeepAlive.Reply reply) {
    writer.u63("orphan sequence", reply.orphanSequence());
    writer.u63("cluster epoch", reply.clusterEpoch());
    writer.u31("session milliseconds", reply.sessionMillis(), Integer.MAX_VALUE);
  }

  static KeepAlive.Reply readReply(WireReader reader) {
    return new KeepAlive.Reply(
        reader.u63("orphan sequence"),
        reader.u63("cluster epoch"),
        reader.u31("session milliseconds", Integer.MAX_VALUE));
  }

  static TaggedFields withPosition(TaggedFields fields, long position) {
    if (position != KeepAlive.NO_POSITION) {
      fields.put(ORPHANS, field -> field.u63("orphan position", position));
    }
    return fields;
  }

  static long position(TaggedFields fields) {
    Long position = fields.get("orphans", ORPHANS, field -> field.u63("orphan position"));
    return position == null ? KeepAlive.NO_POSITION : position;
  }

  /** Adds what {@link #writeReply} leaves out. */
  static TaggedFields replyFields(TaggedFields fields, KeepAlive.Reply reply) {
    OrphanPage page = reply.orphans();
    if (page != null) {
      fields.put(ORPHANS, field -> writePage(field, page));
    }
    if (reply.sessions() > 0) {
      fields.put(SESSIONS, field -> field.u31("sessions", reply.sessions(), Integer.MAX_VALUE));
    }
    return fields;
  }

  /** Adds what {@link #readReply} leaves out. */
  static KeepAlive.Reply withFields(KeepAlive.Reply head, TaggedFields fields) {
    Integer sessions =
        fields.get("sessions", SESSIONS, field -> field.u31("sessions", Integer.MAX_VALUE));
    return new KeepAlive.Reply(
        head.orphanSequence(),
        head.clusterEpoch(),
        head.sessionMillis(),
        sessions == null ? 0 : sessions,
        fields.get("orphans", ORPHANS, KeepAliveCodec::readPage));
  }

  private static void writePage(WireWriter writer, OrphanPage page) {
    writer.u63("after", page.after());
    writer.u63("up to", page.upTo());
    writer.u63("reported", page.reported());
    writer.count16("runs", page.runs().size(), OrphanPage.RUNS_MAX);
    for (OrphanPage.Run run : page.runs()) {
      IdCodec.write(writer, run.first());
      writer.count16("inodes", run.count(), OrphanPage.INODES_MAX);
    }
  }

  private static OrphanPage readPage(WireReader reader) {
    long after = reader.u63("after");
    long upTo = reader.u63("up to");
    long reported = reader.u63("reported");
    int count = reader.count16("runs", OrphanPage.RUNS_MAX, RUN_BYTES);
    List<OrphanPage.Run> runs =
        Decoding.readAll(
            reader, count, run -> new OrphanPage.Run(IdCodec.readInode(run), run.u16()));
    int inodes = runs.stream().mapToInt(OrphanPage.Run::count).sum();
    if (inodes > OrphanPage.INODES_MAX) {
      throw reader.invalid(inodes + " inodes, at most " + OrphanPage.INODES_MAX, null);
    }
    return new OrphanPage(after, upTo, reported, runs);
  }
}
