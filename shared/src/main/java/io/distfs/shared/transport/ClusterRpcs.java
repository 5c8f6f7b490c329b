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
import io.distfs.shared.wire.ReportCodec;
import io.distfs.shared.wire.WireCodec;

/** The requests about membership and keys. */
public final class ClusterRpcs {

  public static final Rpc<Empty, ClusterState> CLUSTER =
      new Rpc<>(MessageKind.CLUSTER, ClusterCodec.REQUEST, ClusterCodec.STATE);

  public static final Rpc<ServerReport, ReportReply> SERVER_REPORT =
      new Rpc<>(MessageKind.SERVER_REPORT, ReportCodec.REPORT, ReportCodec.REPLY);

  public static final Rpc<EnrolRequest, EnrolReply> ENROLL =
      new Rpc<>(MessageKind.ENROLL, EnrolCodec.REQUEST, EnrolCodec.REPLY);

  public static final Rpc<ServerId, Endorsement> ENDORSE =
      new Rpc<>(MessageKind.ENDORSE, EndorsementCodec.REQUEST, EndorsementCodec.ENDORSEMENT);

  public static final Rpc<EndorsementCodec.Presentation, Empty> PRESENT_KEY =
      new Rpc<>(MessageKind.PRESENT_KEY, EndorsementCodec.PRESENTATION, WireCodec.EMPTY);

  private ClusterRpcs() {}
}
