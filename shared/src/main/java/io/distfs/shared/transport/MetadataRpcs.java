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
      new Rpc<>(MessageKind.MUTATE, CommandCodec.MESSAGE, OutcomeCodec.MESSAGE);

  public static final Rpc<Query, Answer> QUERY =
      new Rpc<>(MessageKind.QUERY, QueryCodec.MESSAGE, AnswerCodec.MESSAGE);

  public static final Rpc<KeepAlive, KeepAlive.Reply> KEEP_ALIVE =
      new Rpc<>(MessageKind.KEEP_ALIVE, KeepAliveCodec.REQUEST, KeepAliveCodec.REPLY);

  public static final Rpc<AwaitLock, AwaitLock.Verdict> AWAIT_LOCK =
      new Rpc<>(MessageKind.AWAIT_LOCK, LockCodec.AWAIT, LockCodec.VERDICT);

  public static final Rpc<WithdrawLock, Empty> WITHDRAW_LOCK =
      new Rpc<>(MessageKind.WITHDRAW_LOCK, LockCodec.WITHDRAW, WireCodec.EMPTY);

  public static final Rpc<Command, LeasedOutcome> LEASED_MUTATE =
      new Rpc<>(MessageKind.LEASED_MUTATE, CommandCodec.MESSAGE, LeaseCodec.OUTCOME);

  public static final Rpc<LeasedQuery, LeasedQuery.Reply> LEASED_QUERY =
      new Rpc<>(MessageKind.LEASED_QUERY, LeaseCodec.QUERY, LeaseCodec.ANSWER);

  public static final Rpc<LeasedKeepAlive, LeasedKeepAlive.Reply> LEASED_KEEP_ALIVE =
      new Rpc<>(MessageKind.LEASED_KEEP_ALIVE, LeaseCodec.KEEP_ALIVE, LeaseCodec.KEEP_ALIVE_REPLY);

  public static final Rpc<AwaitRecall, AwaitRecall.Reply> AWAIT_RECALL =
      new Rpc<>(MessageKind.AWAIT_RECALL, RecallCodec.AWAIT, RecallCodec.RECALLS);

  public static final Rpc<Recalled, Empty> RECALLED =
      new Rpc<>(MessageKind.RECALLED, RecallCodec.RECALLED, WireCodec.EMPTY);

  public static final Rpc<LeasesEvicted, Empty> LEASES_EVICTED =
      new Rpc<>(MessageKind.LEASES_EVICTED, RecallCodec.EVICTED, WireCodec.EMPTY);

  public static final Rpc<AwaitLease, Empty> AWAIT_LEASE =
      new Rpc<>(MessageKind.AWAIT_LEASE, RecallCodec.AWAIT_LEASE, WireCodec.EMPTY);

  public static final Rpc<AwaitLease, Empty> RECALL_READERS =
      new Rpc<>(MessageKind.RECALL_READERS, RecallCodec.AWAIT_LEASE, WireCodec.EMPTY);

  public static final Rpc<Empty, List<AwaitedMount>> FLUSH_MOUNTS =
      new Rpc<>(MessageKind.FLUSH_MOUNTS, WireCodec.EMPTY, LeaseCodec.UNFLUSHED);

  private MetadataRpcs() {}
}
