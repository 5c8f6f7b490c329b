package io.distfs.shared.transport;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.Endorsement;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.message.ReportReply;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.wire.ClusterCodec;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.EndorsementCodec;
import io.distfs.shared.wire.EnrolCodec;
import io.distfs.shared.wire.WireCodec;

/** The requests about membership and keys. */
public final class ClusterRpcs {

  public static final Rpc<Empty, ClusterState> CLUSTER =
      new Rpc<>(
          MessageKind.CLUSTER,
          WireCodec.constant(ClusterCodec::encodeQuestion),
          ClusterCodec::encodeState,
          ClusterCodec::decodeState);

  public static final Rpc<ServerReport, ReportReply> SERVER_REPORT =
      new Rpc<>(
          MessageKind.SERVER_REPORT,
          new WireCodec<>(ClusterCodec::encodeReport, ClusterCodec::decodeReport),
          new WireCodec<>(ClusterCodec::encodeReportReply, ClusterCodec::decodeReportReply));

  public static final Rpc<EnrolRequest, EnrolReply> ENROLL =
      new Rpc<>(
          MessageKind.ENROLL,
          new WireCodec<>(EnrolCodec::encode, EnrolCodec::decode),
          new WireCodec<>(EnrolCodec::encodeReply, EnrolCodec::decodeReply));

  public static final Rpc<ServerId, Endorsement> ENDORSE =
      new Rpc<>(
          MessageKind.ENDORSE,
          new WireCodec<>(EndorsementCodec::encodeRequest, EndorsementCodec::decodeRequest),
          new WireCodec<>(EndorsementCodec::encode, EndorsementCodec::decode));

  public static final Rpc<EndorsementCodec.Presentation, Empty> PRESENT_KEY =
      new Rpc<>(
          MessageKind.PRESENT_KEY,
          new WireCodec<>(EndorsementCodec::encode, EndorsementCodec::decodePresentation),
          WireCodec.EMPTY);

  private ClusterRpcs() {}
}
