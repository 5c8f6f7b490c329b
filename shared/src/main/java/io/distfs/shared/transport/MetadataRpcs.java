package io.distfs.shared.transport;

import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.message.WithdrawLock;
import io.distfs.shared.wire.AnswerCodec;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.KeepAliveCodec;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.LockCodec;
import io.distfs.shared.wire.OutcomeCodec;
import io.distfs.shared.wire.QueryCodec;
import io.distfs.shared.wire.RecallCodec;
import io.distfs.shared.wire.WireCodec;
import java.util.List;

/** The requests of sessions: mutations, queries, locks and leases. */
public final class MetadataRpcs {

  public static final Rpc<Command, Outcome> MUTATE =
      new Rpc<>(
          MessageKind.MUTATE,
          new WireCodec<>(CommandCodec::encode, CommandCodec::decode),
          new WireCodec<>(OutcomeCodec::encode, OutcomeCodec::decode));

  public static final Rpc<Query, Answer> QUERY =
      new Rpc<>(
          MessageKind.QUERY,
          new WireCodec<>(QueryCodec::encode, QueryCodec::decode),
          new WireCodec<>(AnswerCodec::encode, AnswerCodec::decode));

  public static final Rpc<KeepAlive, KeepAlive.Reply> KEEP_ALIVE =
      new Rpc<>(
          MessageKind.KEEP_ALIVE,
          new WireCodec<>(KeepAliveCodec::encode, KeepAliveCodec::decode),
          new WireCodec<>(KeepAliveCodec::encodeReply, KeepAliveCodec::decodeReply));

  public static final Rpc<AwaitLock, AwaitLock.Verdict> AWAIT_LOCK =
      new Rpc<>(
          MessageKind.AWAIT_LOCK,
          new WireCodec<>(LockCodec::encodeAwait, LockCodec::decodeAwait),
          new WireCodec<>(LockCodec::encodeVerdict, LockCodec::decodeVerdict));

  public static final Rpc<WithdrawLock, Empty> WITHDRAW_LOCK =
      new Rpc<>(
          MessageKind.WITHDRAW_LOCK,
          new WireCodec<>(LockCodec::encodeWithdraw, LockCodec::decodeWithdraw),
          WireCodec.EMPTY);

  public static final Rpc<Command, LeasedOutcome> LEASED_MUTATE =
      new Rpc<>(
          MessageKind.LEASED_MUTATE,
          new WireCodec<>(CommandCodec::encode, CommandCodec::decode),
          new WireCodec<>(LeaseCodec::encodeOutcome, LeaseCodec::decodeOutcome));

  public static final Rpc<LeasedQuery, LeasedQuery.Reply> LEASED_QUERY =
      new Rpc<>(
          MessageKind.LEASED_QUERY,
          new WireCodec<>(LeaseCodec::encodeQuery, LeaseCodec::decodeQuery),
          new WireCodec<>(LeaseCodec::encodeAnswer, LeaseCodec::decodeAnswer));

  public static final Rpc<LeasedKeepAlive, LeasedKeepAlive.Reply> LEASED_KEEP_ALIVE =
      new Rpc<>(
          MessageKind.LEASED_KEEP_ALIVE,
          new WireCodec<>(LeaseCodec::encodeKeepAlive, LeaseCodec::decodeKeepAlive),
          new WireCodec<>(LeaseCodec::encodeKept, LeaseCodec::decodeKept));

  public static final Rpc<AwaitRecall, AwaitRecall.Reply> AWAIT_RECALL =
      new Rpc<>(
          MessageKind.AWAIT_RECALL,
          new WireCodec<>(RecallCodec::encodeAwait, RecallCodec::decodeAwait),
          new WireCodec<>(RecallCodec::encodeRecalls, RecallCodec::decodeRecalls));

  public static final Rpc<Recalled, Empty> RECALLED =
      new Rpc<>(
          MessageKind.RECALLED,
          new WireCodec<>(RecallCodec::encodeDone, RecallCodec::decodeDone),
          WireCodec.EMPTY);

  public static final Rpc<LeasesEvicted, Empty> LEASES_EVICTED =
      new Rpc<>(
          MessageKind.LEASES_EVICTED,
          new WireCodec<>(RecallCodec::encodeEvicted, RecallCodec::decodeEvicted),
          WireCodec.EMPTY);

  public static final Rpc<AwaitLease, Empty> AWAIT_LEASE =
      new Rpc<>(
          MessageKind.AWAIT_LEASE,
          new WireCodec<>(RecallCodec::encodeWish, RecallCodec::decodeWish),
          WireCodec.EMPTY);

  public static final Rpc<AwaitLease, Empty> RECALL_READERS =
      new Rpc<>(
          MessageKind.RECALL_READERS,
          new WireCodec<>(RecallCodec::encodeWish, RecallCodec::decodeWish),
          WireCodec.EMPTY);

  public static final Rpc<Empty, List<AwaitedMount>> FLUSH_MOUNTS =
      new Rpc<>(
          MessageKind.FLUSH_MOUNTS,
          WireCodec.EMPTY,
          new WireCodec<>(LeaseCodec::encodeUnflushed, LeaseCodec::decodeUnflushed));

  private MetadataRpcs() {}
}
