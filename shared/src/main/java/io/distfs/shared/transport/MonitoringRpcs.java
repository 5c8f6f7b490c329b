package io.distfs.shared.transport;

import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.VerifyQuestion;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.EventCodec;
import io.distfs.shared.wire.HealthCodec;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.SummaryCodec;
import io.distfs.shared.wire.VerifyCodec;
import io.distfs.shared.wire.WireCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** The requests that observe the health of servers. */
public final class MonitoringRpcs {

  public static final Rpc<Empty, ClusterSummary> HEALTH =
      new Rpc<>(
          MessageKind.HEALTH,
          SummaryCodec.REQUEST,
          SummaryCodec::encode,
          SummaryCodec.SUMMARY::decode);

  /** The form of {@link #HEALTH} that asks for no summary. */
  public static final Rpc<Empty, HealthReport> HEALTH_FINDINGS =
      new Rpc<>(MessageKind.HEALTH, WireCodec.EMPTY, HealthCodec.REPORT);

  public static final Rpc<Empty, Vitals> VITALS =
      new Rpc<>(MessageKind.VITALS, HealthCodec.VITALS_REQUEST, HealthCodec.VITALS);

  /** The request says whether to include the usage of storage classes. */
  public static final Rpc<Boolean, MaintenanceStatus> ACTIVITIES =
      new Rpc<>(
          MessageKind.ACTIVITIES,
          new WireCodec<>(
              withUsage -> ByteBuffer.wrap(withUsage ? new byte[] {1} : new byte[0]),
              ByteBuffer::hasRemaining),
          MaintenanceCodec.STATUS);

  /** A server sends the digest of its own events, and gets none if the receiver has the same. */
  public static final Rpc<Optional<Long>, List<ClusterEvent>> EVENTS =
      new Rpc<>(MessageKind.EVENTS, EventCodec.DIGEST.optional(), EventCodec.EVENTS);

  public static final Rpc<VerifyQuestion, VerifyReport> VERIFY =
      new Rpc<>(MessageKind.VERIFY, VerifyCodec.QUESTION, VerifyCodec.REPORT);

  /** The form of {@link #VERIFY} for {@link VerifyQuestion.Mark}, which responds with the index. */
  public static final Rpc<VerifyQuestion, Long> VERIFY_MARK =
      new Rpc<>(MessageKind.VERIFY, VerifyCodec.QUESTION, VerifyCodec.MARKED);

  private MonitoringRpcs() {}
}
