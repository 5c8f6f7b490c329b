package io.distfs.shared.wire;

import static io.distfs.shared.wire.Values.DIRECTORY_ID;
import static io.distfs.shared.wire.Values.FILE;
import static io.distfs.shared.wire.Values.FILE_ID;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.OrphanPage;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Recalled;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One of every message about leases. */
final class LeaseSamples {
  private static final SessionId SESSION = new SessionId(5);
  private static final Generation GENERATION = new Generation(7, 2);
  private static final List<AwaitLease.Wanted> WANTED =
      List.of(new AwaitLease.Wanted(DIRECTORY_ID, false), new AwaitLease.Wanted(FILE_ID, true));

  private LeaseSamples() {}

  static List<Sample<?>> all() {
    return List.of(
        new Sample<>(
            "lease/keep-alive",
            new LeasedKeepAlive(
                SESSION, GENERATION, 77, false, KeepAlive.NO_POSITION, false, false),
            LeaseCodec.KEEP_ALIVE),
        new Sample<>(
            "lease/keep-alive-reply", reply(true, null, false, false), LeaseCodec.KEEP_ALIVE_REPLY),
        new Sample<>(
            "lease/keep-alive-reply-with-time",
            reply(true, new Timestamp(0x6955b900, 5), false, false),
            LeaseCodec.KEEP_ALIVE_REPLY),
        new Sample<>(
            "lease/keep-alive-with-position",
            new LeasedKeepAlive(SESSION, GENERATION, 77, false, 14, false, false),
            LeaseCodec.KEEP_ALIVE),
        new Sample<>(
            "lease/keep-alive-with-late-delivery",
            new LeasedKeepAlive(SESSION, GENERATION, 77, false, KeepAlive.NO_POSITION, true, false),
            LeaseCodec.KEEP_ALIVE),
        new Sample<>(
            "lease/keep-alive-reply-with-orphans",
            new LeasedKeepAlive.Reply(
                new KeepAlive.Reply(
                    17,
                    4,
                    30_000,
                    200,
                    new OrphanPage(14, 17, 9, List.of(new OrphanPage.Run(new InodeId(0x22), 3)))),
                GENERATION,
                8000,
                true,
                null,
                false,
                false,
                Set.of()),
            LeaseCodec.KEEP_ALIVE_REPLY),
        new Sample<>(
            "lease/query",
            new LeasedQuery(SESSION, GENERATION, new Query.GetAttributes(FILE_ID)),
            LeaseCodec.QUERY),
        new Sample<>(
            "lease/answer-with-read-lease",
            new LeasedQuery.Reply(
                GENERATION,
                List.of(new Lease(FILE_ID, Lease.Kind.READ)),
                new Answer.Refused(Errno.ENODATA)),
            LeaseCodec.ANSWER),
        new Sample<>(
            "lease/outcome",
            new LeasedOutcome(
                GENERATION,
                List.of(new Lease(FILE.inode(), Lease.Kind.WRITE, 250)),
                List.of(),
                Outcome.DONE),
            LeaseCodec.OUTCOME),
        new Sample<>(
            "lease/outcome-in-the-way",
            new LeasedOutcome(GENERATION, List.of(), WANTED, Outcome.refused(Errno.EAGAIN)),
            LeaseCodec.OUTCOME),
        new Sample<>("lease/await-recall", new AwaitRecall(SESSION), RecallCodec.AWAIT),
        new Sample<>(
            "lease/recalls",
            new AwaitRecall.Reply(
                List.of(
                    new AwaitRecall.Recall(0x7_0000_0001L, FILE_ID, AwaitRecall.Kind.SHARE),
                    new AwaitRecall.Recall(0x7_0000_0002L, DIRECTORY_ID, AwaitRecall.Kind.DROP))),
            RecallCodec.RECALLS),
        new Sample<>(
            "lease/recalled",
            new Recalled(SESSION, List.of(new Recalled.Done(0x7_0000_0001L, 500))),
            RecallCodec.RECALLED),
        new Sample<>(
            "lease/keep-alive-reply-offering-content-leases",
            reply(true, null, true, false),
            LeaseCodec.KEEP_ALIVE_REPLY),
        new Sample<>(
            "lease/keep-alive-reply-at-the-inline-cap",
            reply(false, null, false, true),
            LeaseCodec.KEEP_ALIVE_REPLY),
        new Sample<>(
            "lease/keep-alive-taking-content-leases",
            new LeasedKeepAlive(SESSION, GENERATION, 77, true, KeepAlive.NO_POSITION, false, false),
            LeaseCodec.KEEP_ALIVE),
        new Sample<>(
            "lease/recall-of-attributes",
            new AwaitRecall.Reply(
                List.of(
                    new AwaitRecall.Recall(
                        0x7_0000_0001L, FILE_ID, AwaitRecall.Kind.DROP_ATTRIBUTES))),
            RecallCodec.RECALLS),
        new Sample<>(
            "lease/keep-alive-taking-recall-reasons",
            new LeasedKeepAlive(SESSION, GENERATION, 77, false, KeepAlive.NO_POSITION, false, true),
            LeaseCodec.KEEP_ALIVE),
        new Sample<>(
            "lease/recall-for-a-removal",
            new AwaitRecall.Reply(
                List.of(
                    new AwaitRecall.Recall(0x7_0000_0001L, FILE_ID, AwaitRecall.Kind.DROP, true),
                    new AwaitRecall.Recall(0x7_0000_0002L, DIRECTORY_ID, AwaitRecall.Kind.DROP))),
            RecallCodec.RECALLS),
        new Sample<>(
            "lease/recalled-keeping-content",
            new Recalled(
                SESSION,
                List.of(
                    new Recalled.Done(0x7_0000_0001L, 500),
                    new Recalled.Done(0x7_0000_0002L, 0, true))),
            RecallCodec.RECALLED),
        new Sample<>(
            "lease/evicted",
            new LeasesEvicted(new SessionId(6), List.of(new InodeId(34), new InodeId(65_536))),
            RecallCodec.EVICTED),
        new Sample<>(
            "lease/unflushed",
            List.of(new AwaitedMount(new SessionId(6), ByteString.of("a:/m"), 10_000)),
            LeaseCodec.UNFLUSHED),
        new Sample<>(
            "lease/await-lease", new AwaitLease(SESSION, WANTED), RecallCodec.AWAIT_LEASE));
  }

  private static LeasedKeepAlive.Reply reply(
      boolean hasRoom,
      @Nullable Timestamp time,
      boolean offersContentLeases,
      boolean isInlineFull) {
    var alive = new KeepAlive.Reply(17, 4, 30_000);
    return new LeasedKeepAlive.Reply(
        alive, GENERATION, 8000, hasRoom, time, offersContentLeases, isInlineFull, Set.of());
  }
}
