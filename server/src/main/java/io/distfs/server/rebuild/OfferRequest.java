package io.distfs.server.rebuild;

import io.distfs.server.raft.RemoteSnapshot;
import io.distfs.server.raft.Reseeding;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.IdCodec;
import io.distfs.shared.wire.WireCodec;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;

/**
 * An {@code OFFER_SNAPSHOT} request: {@code server u16 | needs a commit u8}. The response is the
 * {@link RemoteSnapshot#reader}, an i64. Decoders throw EBADMSG.
 *
 * @param needsCommit whether the snapshot must have an entry that is committed after this request,
 *     without that server; see {@link Reseeding}
 */
record OfferRequest(ServerId server, boolean needsCommit) {
  static final Rpc<OfferRequest, Long> RPC =
      new Rpc<>(
          MessageKind.OFFER_SNAPSHOT,
          new WireCodec<>(OfferRequest::encode, OfferRequest::decode),
          new WireCodec<>(OfferRequest::encodeResponse, OfferRequest::decodeResponse));

  ByteBuffer encode() {
    WireWriter writer = new WireWriter();
    IdCodec.write(writer, server);
    writer.flag(needsCommit);
    return writer.toBuffer();
  }

  static OfferRequest decode(ByteBuffer bytes) {
    return Decoding.decode(
        "snapshot request",
        bytes,
        reader -> new OfferRequest(IdCodec.readServer(reader), reader.flag("needs a commit")));
  }

  static ByteBuffer encodeResponse(long reader) {
    return Decoding.encode(reader, WireWriter::i64);
  }

  static long decodeResponse(ByteBuffer bytes) {
    return Decoding.decode("snapshot offer", bytes, WireReader::i64);
  }
}
