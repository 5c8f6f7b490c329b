package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.KeepAlive.Reply;
import io.distfs.shared.message.OrphanPage;
import io.distfs.shared.message.OrphanPage.Run;
import java.util.function.Function;

/** Bytes of a keep-alive and its response. Tags below 16 are {@link LeaseCodec}'s. Stateless. */
public final class KeepAliveCodec {
  public static final WireCodec<KeepAlive> REQUEST =
      WireCodec.of("keep-alive", KeepAliveCodec::request);
  public static final WireCodec<Reply> REPLY =
      WireCodec.of("keep-alive reply", KeepAliveCodec::reply);

  private KeepAliveCodec() {}

  private static KeepAlive request(FieldIo<KeepAlive> io) {
    return new KeepAlive(
        io.field(SESSION, KeepAlive::session),
        io.taggedLast(fields -> position(fields, KeepAlive::orphanPosition)));
  }

  static <T> long position(TaggedFields<T> fields, Function<T, Long> accessor) {
    return fields.orElse(
        16, "orphans", Codecs.u63("orphan position"), accessor, KeepAlive.NO_POSITION);
  }

  private static Reply reply(FieldIo<Reply> io) {
    Reply head = head(io);
    return io.taggedLast(fields -> complete(head, fields));
  }

  /** A response without its tagged fields. */
  static Reply head(FieldIo<Reply> io) {
    return new Reply(
        io.u63("orphan sequence", Reply::orphanSequence),
        io.u63("cluster epoch", Reply::clusterEpoch),
        io.u31("session milliseconds", Reply::sessionMillis),
        0,
        null);
  }

  static Reply complete(Reply head, TaggedFields<Reply> fields) {
    return new Reply(
        head.orphanSequence(),
        head.clusterEpoch(),
        head.sessionMillis(),
        fields.orElse(
            17, "sessions", io -> io.u31("sessions", Integer::intValue), Reply::sessions, 0),
        fields.optional(16, "orphans", KeepAliveCodec::page, Reply::orphans));
  }

  private static OrphanPage page(FieldIo<OrphanPage> io) {
    OrphanPage page =
        new OrphanPage(
            io.u63("after", OrphanPage::after),
            io.u63("up to", OrphanPage::upTo),
            io.u63("reported", OrphanPage::reported),
            io.field(list16("runs", OrphanPage.RUNS_MAX, KeepAliveCodec::run), OrphanPage::runs));
    int inodes = page.runs().stream().mapToInt(Run::count).sum();
    if (inodes > OrphanPage.INODES_MAX) {
      io.rejectIfReading(inodes + " inodes, at most " + OrphanPage.INODES_MAX);
    }
    return page;
  }

  private static Run run(FieldIo<Run> io) {
    return new Run(io.field(INODE, Run::first), io.u16(Run::count));
  }
}
