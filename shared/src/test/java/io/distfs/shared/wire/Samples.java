package io.distfs.shared.wire;

import static io.distfs.shared.wire.Values.BLOCK;
import static io.distfs.shared.wire.Values.FILE_ID;
import static io.distfs.shared.wire.Values.LOCK;
import static io.distfs.shared.wire.Values.MAP;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.BlockBatch;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.BlockLocate;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.OrphanPage;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ReportReply;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StateSum;
import io.distfs.shared.message.UpgradeRequest;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.message.VerifyQuestion;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.message.WithdrawLock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** One message of every kind and of every alternative in it, by the name of its example. */
final class Samples {
  private Samples() {}

  static List<Sample<?>> all() {
    List<Sample<?>> all = new ArrayList<>();
    MutationSamples.all()
        .forEach(
            (name, mutation) ->
                all.add(
                    new Sample<>(
                        "command/" + name,
                        new Command(new SessionId(5), 77, 70, mutation),
                        CommandCodec.MESSAGE)));
    ReplySamples.outcomes()
        .forEach(
            (name, outcome) ->
                all.add(new Sample<>("outcome/" + name, outcome, OutcomeCodec.MESSAGE)));
    ReplySamples.queries()
        .forEach(
            (name, query) -> all.add(new Sample<>("query/" + name, query, QueryCodec.MESSAGE)));
    ReplySamples.answers()
        .forEach(
            (name, answer) -> all.add(new Sample<>("answer/" + name, answer, AnswerCodec.MESSAGE)));
    all.addAll(blocks());
    all.addAll(cluster());
    all.addAll(locks());
    all.addAll(MaintenanceSamples.all());
    all.addAll(AccessSamples.all());
    all.addAll(HealingSamples.all());
    all.addAll(LeaseSamples.all());
    return all;
  }

  private static List<Sample<?>> blocks() {
    return List.of(
        new Sample<>(
            "block/piece",
            new BlockPiece(
                BLOCK,
                8704,
                4096,
                Checksums.wrap(0x8A91_36AA, 0x62A8_AB43),
                List.of(new ServerId(2), new ServerId(3)),
                new BlockPiece.Hint(FILE_ID, 65_536, 1_767_225_600_123L)),
            BlockCodec.PIECE),
        new Sample<>(
            "block/batch",
            new BlockBatch(
                List.of(
                    new BlockPiece(
                        BLOCK,
                        100,
                        0,
                        Checksums.wrap(0x8A91_36AA),
                        List.of(new ServerId(2)),
                        new BlockPiece.Hint(FILE_ID, 0, 0)))),
            BlockCodec.BATCH),
        new Sample<>(
            "block/batch-reply",
            List.of(new BlockPiece.Reply(List.of(new ServerId(1)), List.of())),
            new WireCodec<>(
                BlockCodec::encodeBatchReply, bytes -> BlockCodec.decodeBatchReply(bytes, 1))),
        new Sample<>(
            "block/piece-reply",
            new BlockPiece.Reply(
                List.of(new ServerId(1), new ServerId(2)),
                List.of(new BlockPiece.Failure(new ServerId(3), Errno.ENOSPC))),
            BlockCodec.PIECE_REPLY),
        new Sample<>(
            "block/piece-reply-complete",
            new BlockPiece.Reply(List.of(new ServerId(1)), List.of()),
            BlockCodec.PIECE_REPLY),
        new Sample<>("block/read", new BlockRead(BLOCK, 5000, 100), BlockCodec.READ),
        new Sample<>(
            "block/read-with-ticket",
            new BlockRead(BLOCK, 5000, 100, Values.TICKET),
            BlockCodec.READ),
        new Sample<>(
            "block/readv-with-tickets",
            new VectorRead(List.of(new BlockRead(BLOCK, 5000, 100, Values.TICKET))),
            VectorReadCodec.REQUEST),
        new Sample<>(
            "block/read-reply",
            new BlockRead.Reply(4096, Checksums.wrap(0x8A91_36AA)),
            BlockCodec.READ_REPLY),
        new Sample<>(
            "block/abandon", new BlockAbandon(new SessionId(5), BLOCK), BlockCodec.ABANDON),
        new Sample<>(
            "block/copy",
            new BlockCopy(
                new BlockInfo(BLOCK, 8704, 0x1234_5678, List.of(new ServerId(2)), 3), 17, true),
            CopyCodec.ORDER),
        new Sample<>(
            "block/copy-encoded",
            new BlockCopy(
                new BlockInfo(
                    new BlockId(9),
                    80,
                    7,
                    List.of(new ServerId(2)),
                    3,
                    new BlockEncoding(BlockEncoding.Codec.ZSTD, 8192, List.of(80), true)),
                0,
                false),
            CopyCodec.ORDER),
        new Sample<>("block/lost", new LostCopies(new ServerId(3), List.of(BLOCK)), CopyCodec.LOST),
        new Sample<>(
            "block/readv",
            new VectorRead(List.of(new BlockRead(BLOCK, 4096, 100), new BlockRead(BLOCK, 0, 1))),
            VectorReadCodec.REQUEST),
        new Sample<>(
            "block/readv-reply",
            new VectorRead.Reply(
                List.of(
                    new VectorRead.Part(
                        Errno.OK, 4096, new BlockRead.Reply(4096, Checksums.wrap(0x8A91_36AA))),
                    VectorRead.Part.failed(Errno.EIO))),
            VectorReadCodec.REPLY),
        new Sample<>(
            "block/locate",
            new BlockLocate(List.of(BLOCK, new BlockId(BLOCK.value() + 1))),
            BlockCodec.LOCATE),
        new Sample<>(
            "block/locate-reply",
            new BlockLocate.Reply(
                List.of(
                    new BlockLocate.Place(
                        new BlockId(BLOCK.value() + 1),
                        "/s/0.blk",
                        2 << 20,
                        Checksums.wrap(0x8A91_36AA, 0x62A8_AB43)))),
            BlockCodec.LOCATE_REPLY));
  }

  private static List<Sample<?>> locks() {
    List<Sample<?>> all = new ArrayList<>();
    all.add(
        new Sample<>(
            "lock/await", new AwaitLock(new SessionId(5), 9, FILE_ID, LOCK), LockCodec.AWAIT));
    for (AwaitLock.Verdict verdict : AwaitLock.Verdict.values()) {
      all.add(
          new Sample<>(
              "lock/verdict-" + verdict.name().toLowerCase(Locale.ROOT),
              verdict,
              LockCodec.VERDICT));
    }
    all.add(
        new Sample<>("lock/withdraw", new WithdrawLock(new SessionId(5), 9), LockCodec.WITHDRAW));
    return all;
  }

  /** Those without the first fields are of servers that say nothing of themselves. */
  private static Introduction introduction(ByteBuffer bytes) {
    Introduction decoded = IntroductionCodec.decode(bytes);
    if (decoded == null) {
      throw new FsException(Errno.EBADMSG, "want an introduction, have none");
    }
    return decoded;
  }

  private static List<Sample<?>> cluster() {
    ServerReport report =
        new ServerReport(new ServerId(1), 1L << 40, 3L << 30, 768, 12_345, 17, false);
    ServerReport withFields = report.withProgram(new Program(2, "0.3"), new StateSum(12_345, -2));
    return List.of(
        new Sample<>("session/keep-alive", new KeepAlive(new SessionId(5)), KeepAliveCodec.REQUEST),
        new Sample<>(
            "session/keep-alive-reply", new KeepAlive.Reply(17, 4, 30_000), KeepAliveCodec.REPLY),
        new Sample<>(
            "session/keep-alive-with-position",
            new KeepAlive(new SessionId(5), 14),
            KeepAliveCodec.REQUEST),
        new Sample<>(
            "session/keep-alive-reply-with-orphans",
            new KeepAlive.Reply(
                17,
                4,
                30_000,
                200,
                new OrphanPage(14, 17, 9, List.of(new OrphanPage.Run(new InodeId(0x22), 3)))),
            KeepAliveCodec.REPLY),
        new Sample<>("cluster/map", MAP, WireCodec.of("cluster map", ClusterMapCodec.MAP)),
        new Sample<>("cluster/report", report, ReportCodec.REPORT),
        new Sample<>(
            "cluster/state-with-leader",
            new ClusterState(
                MAP,
                new ServerId(1),
                new ServerId(0x1234),
                List.of(new ClusterState.Member(report, 250))),
            ClusterCodec.STATE),
        new Sample<>("cluster/report-with-fields", withFields, ReportCodec.REPORT),
        new Sample<>(
            "cluster/report-opening",
            new ServerReport(new ServerId(1), 0, 0, 0, 12_345, 17, false).withOpening(true),
            ReportCodec.REPORT),
        new Sample<>(
            "cluster/report-reply",
            new ReportReply(new LevelPlan(2, 1_700_000_000), new StateSum(12_345, -2)),
            ReportCodec.REPLY),
        new Sample<>(
            "cluster/state-with-fields",
            new ClusterState(
                MAP,
                new ServerId(1),
                null,
                List.of(new ClusterState.Member(withFields, 250)),
                new ClusterState.Local(
                    1,
                    new LevelPlan(2, 1_700_000_000),
                    "/d/admin",
                    new RepairStatus(1, 2, 3, 5L << 30, 70_000_000))),
            ClusterCodec.STATE),
        new Sample<>(
            "cluster/introduction",
            new Introduction(
                Introduction.Log.BEGUN,
                UUID.fromString("00112233-4455-6677-8899-aabbccddeeff"),
                3,
                "/d/admin",
                true,
                99,
                98,
                0),
            new WireCodec<>(IntroductionCodec::encode, Samples::introduction)),
        new Sample<>("cluster/upgrade", UpgradeRequest.NOW, UpgradeCodec.REQUEST),
        new Sample<>("cluster/upgrade-reply", new LevelPlan(2, 1_700_000_000), UpgradeCodec.PLAN),
        new Sample<>("verify/now", new VerifyQuestion.Now(), VerifyCodec.QUESTION),
        new Sample<>("verify/mark", new VerifyQuestion.Mark(), VerifyCodec.QUESTION),
        new Sample<>("verify/at", new VerifyQuestion.At(12_345), VerifyCodec.QUESTION),
        new Sample<>(
            "verify/report",
            new VerifyReport(12_345, 0xFEED_FACE_CAFE_BEEFL, 3, 768, List.of("inode 34: nlink 2")),
            VerifyCodec.REPORT));
  }
}
