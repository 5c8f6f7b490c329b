package io.distfs.shared.transport;

import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.inspect.ControlCodec;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.InspectCodec;
import io.distfs.shared.inspect.InspectRequest;
import io.distfs.shared.inspect.LoadSample;
import io.distfs.shared.inspect.MountCalls;
import io.distfs.shared.inspect.MountReport;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.VerifyQuestion;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.EventCodec;
import io.distfs.shared.wire.HealthCodec;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.SummaryCodec;
import io.distfs.shared.wire.VerifyCodec;
import io.distfs.shared.wire.WireCodec;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** The requests that observe servers and mounts. */
public final class MonitoringRpcs {

  public static final Rpc<Empty, ClusterSummary> HEALTH =
      new Rpc<>(
          MessageKind.HEALTH,
          WireCodec.constant(SummaryCodec::encodeRequest),
          SummaryCodec::encode,
          SummaryCodec::decode);

  /** The form of {@link #HEALTH} that asks for no summary. */
  public static final Rpc<Empty, HealthReport> HEALTH_FINDINGS =
      new Rpc<>(
          MessageKind.HEALTH,
          WireCodec.EMPTY,
          new WireCodec<>(HealthCodec::encodeReport, HealthCodec::decodeReport));

  public static final Rpc<Empty, Vitals> VITALS =
      new Rpc<>(
          MessageKind.VITALS,
          WireCodec.constant(HealthCodec::encodeVitalsRequest),
          HealthCodec::encodeVitals,
          HealthCodec::decodeVitals);

  /** The form of {@link #VITALS} that asks for neither disks nor tasks. */
  public static final Rpc<Empty, Vitals> BASIC_VITALS =
      new Rpc<>(
          MessageKind.VITALS,
          WireCodec.EMPTY,
          new WireCodec<>(HealthCodec::encodeVitals, HealthCodec::decodeVitals));

  /** The request says whether to include the usage of storage classes. */
  public static final Rpc<Boolean, MaintenanceStatus> ACTIVITIES =
      new Rpc<>(
          MessageKind.ACTIVITIES,
          new WireCodec<>(
              withUsage ->
                  withUsage ? MaintenanceCodec.encodeStatusRequest() : ByteBuffer.allocate(0),
              ByteBuffer::hasRemaining),
          new WireCodec<>(MaintenanceCodec::encodeStatus, MaintenanceCodec::decodeStatus));

  /** A server sends the digest of its own events, and gets none if the receiver has the same. */
  public static final Rpc<Optional<Long>, List<ClusterEvent>> EVENTS =
      new Rpc<>(
          MessageKind.EVENTS,
          WireCodec.optional(
              digest -> Decoding.encode(digest, WireWriter::i64),
              bytes -> new WireReader("digest", bytes).i64()),
          new WireCodec<>(EventCodec::encode, EventCodec::decode));

  public static final Rpc<VerifyQuestion, VerifyReport> VERIFY =
      new Rpc<>(
          MessageKind.VERIFY,
          new WireCodec<>(VerifyCodec::encodeQuestion, VerifyCodec::decodeQuestion),
          new WireCodec<>(VerifyCodec::encode, VerifyCodec::decode));

  /** The form of {@link #VERIFY} that marks a log entry, and responds with its index. */
  public static final Rpc<Empty, OptionalLong> VERIFY_MARK =
      new Rpc<>(
          MessageKind.VERIFY,
          WireCodec.constant(() -> VerifyCodec.encodeQuestion(new VerifyQuestion.Mark())),
          new WireCodec<>(
              index -> VerifyCodec.encodeMarked(index.orElseThrow()), VerifyCodec::decodeMarked));

  /** Each request has another type of response, which {@code Inspector} decodes. */
  public static final Rpc<InspectRequest, ByteBuffer> INSPECT =
      new Rpc<>(
          MessageKind.INSPECT,
          new WireCodec<>(InspectCodec::encodeRequest, InspectCodec::decodeRequest),
          new WireCodec<>(Function.identity(), Function.identity()));

  public static final Rpc<MountReport, Optional<Holder>> MOUNT_REPORT =
      new Rpc<>(
          MessageKind.MOUNT_REPORT,
          new WireCodec<>(InspectCodec::encodeReport, InspectCodec::decodeReport),
          new WireCodec<>(InspectCodec::encodeHolder, InspectCodec::decodeHolder));

  public static final Rpc<Empty, Traffic> SERVER_LOAD =
      new Rpc<>(
          MessageKind.SERVER_LOAD,
          WireCodec.EMPTY,
          new WireCodec<>(InspectCodec::encodeLoad, InspectCodec::decodeLoad));

  public static final Rpc<Empty, MountCalls> MOUNT_CALLS =
      new Rpc<>(
          MessageKind.MOUNT_CALLS,
          WireCodec.EMPTY,
          new WireCodec<>(ControlCodec::encodeCalls, ControlCodec::decodeCalls));

  public static final Rpc<Duration, LoadSample> MOUNT_LOAD =
      new Rpc<>(
          MessageKind.MOUNT_LOAD,
          new WireCodec<>(ControlCodec::encodeInterval, ControlCodec::decodeInterval),
          new WireCodec<>(ControlCodec::encodeSample, ControlCodec::decodeSample));

  public static final Rpc<Empty, String> METRICS =
      new Rpc<>(
          MessageKind.METRICS,
          WireCodec.EMPTY,
          new WireCodec<>(ControlCodec::encodeText, ControlCodec::decodeText));

  public static final Rpc<Empty, String> THREADS =
      new Rpc<>(
          MessageKind.THREADS,
          WireCodec.EMPTY,
          new WireCodec<>(ControlCodec::encodeText, ControlCodec::decodeText));

  private MonitoringRpcs() {}
}
