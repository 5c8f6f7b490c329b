package io.distfs.shared.wire;

import static io.distfs.shared.wire.AttributesCodec.ATTRIBUTES;
import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.Result.Adopted;
import io.distfs.shared.message.Result.Advanced;
import io.distfs.shared.message.Result.Appended;
import io.distfs.shared.message.Result.Changed;
import io.distfs.shared.message.Result.Collected;
import io.distfs.shared.message.Result.Granted;
import io.distfs.shared.message.Result.LockDenied;
import io.distfs.shared.message.Result.Node;
import io.distfs.shared.message.Result.None;
import io.distfs.shared.message.Result.OutOfOrder;
import io.distfs.shared.message.Result.Parts;
import io.distfs.shared.message.Result.Removed;
import io.distfs.shared.message.Result.Renamed;
import io.distfs.shared.message.Result.SessionGone;
import io.distfs.shared.message.Result.SessionOpened;
import java.util.Set;

/** Bytes of a result. The tags are stored with sessions, and never change. Stateless. */
final class ResultCodec {
  static final Union<Result> RESULT =
      Union.of("result", Result.class)
          .add(1, None.class, _ -> new None())
          .add(2, Node.class, node(false))
          .add(3, Removed.class, ResultCodec::removed)
          .add(4, Renamed.class, ResultCodec::renamed)
          .add(5, Changed.class, io -> new Changed(io.field(ATTRIBUTES, Changed::attributes)))
          .add(6, SessionOpened.class, ResultCodec::sessionOpened)
          .add(7, Granted.class, granted(false))
          .add(8, Collected.class, ResultCodec::collected)
          .add(9, OutOfOrder.class, io -> new OutOfOrder(io.u63("expected", OutOfOrder::expected)))
          .add(10, SessionGone.class, ResultCodec::sessionGone)
          .addIf(11, Node.class, Node::inherits, node(true))
          .add(13, Appended.class, ResultCodec::appended)
          .add(14, Advanced.class, ResultCodec::advanced)
          .add(17, LockDenied.class, ResultCodec::lockDenied)
          .add(18, Parts.class, TogetherCodec::outcomes)
          .addIf(19, Granted.class, granted -> granted.ticket().length() > 0, granted(true))
          .add(20, Adopted.class, ResultCodec::adopted)
          .build();

  static final Codec<Result> PART = RESULT.except("part of a result", Set.of(Parts.class));

  private ResultCodec() {}

  private static Codec<Node> node(boolean inherits) {
    return io ->
        new Node(
            io.field(ATTRIBUTES, Node::attributes),
            io.field(ATTRIBUTES, Node::parent),
            io.flag("created", Node::created),
            inherits);
  }

  private static Removed removed(FieldIo<Removed> io) {
    return new Removed(
        io.field(ATTRIBUTES, Removed::removed),
        io.field(ATTRIBUTES, Removed::parent),
        io.u63("orphan sequence", Removed::orphanSequence));
  }

  private static Renamed renamed(FieldIo<Renamed> io) {
    return new Renamed(
        io.field(ATTRIBUTES, Renamed::moved),
        io.optional("attributes present", ATTRIBUTES, Renamed::replaced),
        io.u63("orphan sequence", Renamed::orphanSequence));
  }

  private static SessionOpened sessionOpened(FieldIo<SessionOpened> io) {
    return new SessionOpened(io.field(SESSION, SessionOpened::session));
  }

  private static Codec<Granted> granted(boolean hasTicket) {
    return io ->
        new Granted(
            io.i64(Granted::first),
            io.u31("granted", Granted::count),
            hasTicket ? io.field(ScopeCodec.TICKET, Granted::ticket) : ByteString.EMPTY);
  }

  private static Collected collected(FieldIo<Collected> io) {
    return new Collected(io.u31("collected", Collected::inodes), io.flag("more", Collected::more));
  }

  private static SessionGone sessionGone(FieldIo<SessionGone> io) {
    return new SessionGone(io.field(SESSION, SessionGone::session));
  }

  private static Appended appended(FieldIo<Appended> io) {
    return new Appended(
        io.field(ATTRIBUTES, Appended::attributes), io.u63("offset", Appended::offset));
  }

  private static Advanced advanced(FieldIo<Advanced> io) {
    return new Advanced(io.field(ATTRIBUTES, Advanced::attributes), io.u63("done", Advanced::done));
  }

  private static Adopted adopted(FieldIo<Adopted> io) {
    var refused = Codecs.list16("refused commands", Command.OPEN_MAX, Codecs.u63("sequence"));
    return new Adopted(
        io.u63("last applied", Adopted::lastApplied), io.field(refused, Adopted::refused));
  }

  private static LockDenied lockDenied(FieldIo<LockDenied> io) {
    return new LockDenied(io.field(LockCodec.HELD, LockDenied::holder));
  }
}
