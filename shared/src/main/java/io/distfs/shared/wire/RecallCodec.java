package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.numbered;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Kind;
import io.distfs.shared.message.AwaitRecall.Recall;
import io.distfs.shared.message.AwaitRecall.Reply;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.message.Recalled.Done;
import java.util.List;

/** Bytes of the messages that recall, release and wait for leases. Stateless. */
public final class RecallCodec {
  public static final WireCodec<AwaitRecall> AWAIT =
      WireCodec.of(
          "wait for recalls", io -> new AwaitRecall(io.field(SESSION, AwaitRecall::session)));
  public static final WireCodec<Reply> RECALLS = WireCodec.of("recalls", RecallCodec::recalls);
  public static final WireCodec<Recalled> RECALLED =
      WireCodec.of("recalls carried out", RecallCodec::recalled);
  public static final WireCodec<LeasesEvicted> EVICTED =
      WireCodec.of("evicted leases", RecallCodec::evicted);
  public static final WireCodec<AwaitLease> AWAIT_LEASE =
      WireCodec.of("wait for leases", RecallCodec::awaitLease);

  static final Codec<List<Wanted>> WANTED =
      list16("inodes waited for", AwaitLease.WANTED_MAX, RecallCodec::wanted);

  private static final Codec<Kind> KIND =
      numbered(
          "kind of recall",
          1,
          List.of(
              Kind.SHARE,
              Kind.DROP,
              Kind.RETURN_DELEGATION,
              Kind.SURRENDER_DELEGATION,
              Kind.DROP_ATTRIBUTES));

  private RecallCodec() {}

  /** The flags follow the list, and only if one of them is set. */
  private static Reply recalls(FieldIo<Reply> io) {
    List<Recall> all =
        io.field(list16("recalls", AwaitRecall.RECALLS_MAX, RecallCodec::recall), Reply::recalls);
    if (io.hasMore(reply -> losesName(reply.recalls()))) {
      all = io.extendEach(all, RecallCodec::withNameFlag);
      if (!losesName(all)) {
        io.rejectIfReading("recalls for a removal: want 1 or more, have 0");
      }
    }
    return new Reply(all);
  }

  private static boolean losesName(List<Recall> all) {
    return all.stream().anyMatch(Recall::losesName);
  }

  private static Recall withNameFlag(FieldIo<Recall> io, Recall recall) {
    return new Recall(
        recall.number(), recall.inode(), recall.kind(), io.flag("loses a name", Recall::losesName));
  }

  private static Recall recall(FieldIo<Recall> io) {
    return new Recall(
        io.u63("number of the recall", Recall::number),
        io.field(INODE, Recall::inode),
        io.field(KIND, Recall::kind));
  }

  /** The flags follow the list, and only if one of them is set. */
  private static Recalled recalled(FieldIo<Recalled> io) {
    SessionId session = io.field(SESSION, Recalled::session);
    List<Done> all =
        io.field(list16("recalls", AwaitRecall.RECALLS_MAX, RecallCodec::done), Recalled::done);
    if (io.hasMore(recalled -> keepsContent(recalled.done()))) {
      all = io.extendEach(all, RecallCodec::withContentFlag);
      if (!keepsContent(all)) {
        io.rejectIfReading("content leases: want 1 or more, have 0");
      }
    }
    return new Recalled(session, all);
  }

  private static boolean keepsContent(List<Done> all) {
    return all.stream().anyMatch(Done::keepsContent);
  }

  private static Done done(FieldIo<Done> io) {
    return new Done(
        io.u63("number of the recall", Done::number),
        io.u31("named milliseconds", Done::namedMillis),
        false);
  }

  private static Done withContentFlag(FieldIo<Done> io, Done done) {
    return new Done(
        done.number(), done.namedMillis(), io.flag("keeps content", Done::keepsContent));
  }

  private static LeasesEvicted evicted(FieldIo<LeasesEvicted> io) {
    return new LeasesEvicted(
        io.field(SESSION, LeasesEvicted::session),
        io.field(list16("inodes", AwaitRecall.RECALLS_MAX, INODE), LeasesEvicted::inodes));
  }

  private static AwaitLease awaitLease(FieldIo<AwaitLease> io) {
    return new AwaitLease(
        io.field(SESSION, AwaitLease::session), io.field(WANTED, AwaitLease::wanted));
  }

  private static Wanted wanted(FieldIo<Wanted> io) {
    return new Wanted(io.field(INODE, Wanted::inode), io.flag("loses a name", Wanted::losesName));
  }
}
