package io.distfs.shared.wire;

import static io.distfs.shared.wire.ClusterMapCodec.ADDRESS;
import static io.distfs.shared.wire.Codecs.bytes8;
import static io.distfs.shared.wire.Codecs.list8;
import static io.distfs.shared.wire.IdCodec.SERVER;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.Endorsement;
import java.util.List;

/** Bytes of {@code ENDORSE} and {@code PRESENT_KEY}. Stateless. */
public final class EndorsementCodec {
  /** So many fit into the 8 KiB that an unknown key may send. */
  public static final int ENDORSEMENTS_MAX = 32;

  /** The request {@code ENDORSE}, for the key that the cluster knows of this server. */
  public static final WireCodec<ServerId> REQUEST = WireCodec.of("request to endorse", SERVER);

  public static final WireCodec<Endorsement> ENDORSEMENT =
      WireCodec.of("endorsement", EndorsementCodec::endorsement);
  public static final WireCodec<Presentation> PRESENTATION =
      WireCodec.of("presented key", EndorsementCodec::presentation);

  private static final Codec<ByteString> FIELD = bytes8("bytes", 255);

  private EndorsementCodec() {}

  /** A server's request to be trusted; the key is the one of its connection. */
  public record Presentation(ServerId server, HostPort address, List<Endorsement> endorsements) {}

  private static Endorsement endorsement(FieldIo<Endorsement> io) {
    return new Endorsement(
        io.field(FIELD, Endorsement::issuer), io.field(FIELD, Endorsement::signature));
  }

  private static Presentation presentation(FieldIo<Presentation> io) {
    var endorsements = list8("endorsements", ENDORSEMENTS_MAX, EndorsementCodec::endorsement);
    return new Presentation(
        io.field(SERVER, Presentation::server),
        io.field(ADDRESS, Presentation::address),
        io.field(endorsements, Presentation::endorsements));
  }
}
