package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.SESSION;
import static io.distfs.shared.wire.TimestampCodec.TIME;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedKeepAlive.Hint;
import io.distfs.shared.message.LeasedKeepAlive.Reply;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Bytes of the requests of sessions with leases, and of the responses. Stateless. */
public final class LeaseCodec {
  public static final WireCodec<LeasedKeepAlive> KEEP_ALIVE =
      WireCodec.of("keep-alive with leases", LeaseCodec::keepAlive);
  public static final WireCodec<Reply> KEEP_ALIVE_REPLY =
      WireCodec.of("reply to a keep-alive with leases", LeaseCodec::keepAliveReply);
  public static final WireCodec<LeasedQuery> QUERY =
      WireCodec.of("query with leases", LeaseCodec::query);
  public static final WireCodec<LeasedQuery.Reply> ANSWER =
      WireCodec.of("answer with leases", LeaseCodec::answer);
  public static final WireCodec<LeasedOutcome> OUTCOME =
      WireCodec.of("outcome with leases", LeaseCodec::outcome);

  /** The response to {@code FLUSH_MOUNTS}: the mounts that have not flushed. */
  public static final WireCodec<List<AwaitedMount>> UNFLUSHED =
      WireCodec.of("unflushed mounts", AwaitedMountCodec.MOUNTS);

  private static final int READ = 2;
  private static final int WRITE = 3;

  /** Never reused: servers of 0.1.0 sent these. */
  private static final Set<Integer> RETIRED = Set.of(1, 4);

  /** Offers content leases in a response, and accepts them in a request. */
  private static final int CONTENT_LEASES = 2;

  private static final Codec<Generation> GENERATION =
      io -> new Generation(io.u63("term", Generation::term), io.u31("lapses", Generation::lapses));
  private static final Codec<List<Lease>> LEASES =
      list16("leases", Lease.LEASES_MAX, Codec.of(LeaseCodec::writeLease, LeaseCodec::readLease));

  private LeaseCodec() {}

  private static LeasedKeepAlive keepAlive(FieldIo<LeasedKeepAlive> io) {
    SessionId session = io.field(SESSION, LeasedKeepAlive::session);
    Generation generation = io.field(GENERATION, LeasedKeepAlive::generation);
    long clean = io.u63("clean up to", LeasedKeepAlive::clean);
    return io.taggedLast(
        fields ->
            new LeasedKeepAlive(
                session,
                generation,
                clean,
                fields.marker(CONTENT_LEASES, LeasedKeepAlive::takesContentLeases),
                KeepAliveCodec.position(fields, LeasedKeepAlive::orphanPosition),
                fields.marker(7, LeasedKeepAlive::deliversLate),
                fields.marker(8, LeasedKeepAlive::takesRecallReasons)));
  }

  private static Reply keepAliveReply(FieldIo<Reply> io) {
    KeepAlive.Reply head = io.field(KeepAliveCodec::head, Reply::alive);
    Generation generation = io.field(GENERATION, Reply::generation);
    int believedMillis = io.u31("believed milliseconds", Reply::believedMillis);
    boolean hasRoom = io.flag("room", Reply::hasRoom);
    return io.taggedLast(
        fields ->
            new Reply(
                KeepAliveCodec.complete(head, fields.part(Reply::alive)),
                generation,
                believedMillis,
                hasRoom,
                fields.optional(1, "time", TIME, Reply::time),
                fields.marker(CONTENT_LEASES, Reply::offersContentLeases),
                fields.marker(3, Reply::isInlineFull),
                hints(fields)));
  }

  private static Set<Hint> hints(TaggedFields<Reply> fields) {
    Set<Hint> hints = EnumSet.noneOf(Hint.class);
    for (Hint hint : Hint.values()) {
      int tag =
          switch (hint) {
            case RESILIENCE -> 4;
            case QUOTAS -> 5;
            case FILE_LIMITS -> 6;
            case SAFE_DEFAULTS -> 7;
          };
      if (fields.marker(tag, reply -> reply.hints().contains(hint))) {
        hints.add(hint);
      }
    }
    return Set.copyOf(hints);
  }

  private static LeasedQuery query(FieldIo<LeasedQuery> io) {
    return new LeasedQuery(
        io.field(SESSION, LeasedQuery::session),
        io.field(GENERATION, LeasedQuery::sureOf),
        io.field(QueryCodec.QUERY, LeasedQuery::query));
  }

  private static LeasedQuery.Reply answer(FieldIo<LeasedQuery.Reply> io) {
    return new LeasedQuery.Reply(
        io.field(GENERATION, LeasedQuery.Reply::generation),
        io.field(LEASES, LeasedQuery.Reply::leases),
        io.field(AnswerCodec.ANSWER, LeasedQuery.Reply::answer));
  }

  private static LeasedOutcome outcome(FieldIo<LeasedOutcome> io) {
    return new LeasedOutcome(
        io.field(GENERATION, LeasedOutcome::generation),
        io.field(LEASES, LeasedOutcome::leases),
        io.field(RecallCodec.WANTED, LeasedOutcome::inTheWay),
        io.field(OutcomeCodec::outcome, LeasedOutcome::outcome));
  }

  private static void writeLease(WireWriter writer, Lease lease) {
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
      case READ -> new Lease(inode, Lease.Kind.READ, 0);
      case WRITE ->
          new Lease(inode, Lease.Kind.WRITE, reader.u31("named milliseconds", Integer.MAX_VALUE));
      default ->
          throw RETIRED.contains(tag) ? reader.retired("lease", tag) : reader.unknown("lease", tag);
    };
  }
}
