package io.distfs.server.rebuild;

import io.distfs.server.raft.RemoteSnapshot;
import io.distfs.server.raft.Reseeding;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.wire.Codecs;
import io.distfs.shared.wire.FieldIo;
import io.distfs.shared.wire.IdCodec;
import io.distfs.shared.wire.WireCodec;

/**
 * An {@code OFFER_SNAPSHOT} request: {@code server u16 | needs a commit u8}. The response is the
 * {@link RemoteSnapshot#reader}, an i64. Decoders throw EBADMSG.
 *
 * @param needsCommit whether the snapshot must have an entry that is committed after this request,
 *     without that server; see {@link Reseeding}
 */
public record OfferRequest(ServerId server, boolean needsCommit) {
  public static final Rpc<OfferRequest, Long> RPC =
      new Rpc<>(
          MessageKind.OFFER_SNAPSHOT,
          WireCodec.of("snapshot request", OfferRequest::describe),
          WireCodec.of("snapshot offer", Codecs.I64));

  private static OfferRequest describe(FieldIo<OfferRequest> io) {
    return new OfferRequest(
        io.field(IdCodec.SERVER, OfferRequest::server),
        io.flag("needs a commit", OfferRequest::needsCommit));
  }
}
