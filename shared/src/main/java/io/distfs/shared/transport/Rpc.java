package io.distfs.shared.transport;

import io.distfs.shared.wire.WireCodec;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A request without a payload: its kind, and the codecs that callers and handler share. Immutable.
 *
 * <p>The constants are in {@link MetadataRpcs}, {@link BlockRpcs}, {@link ClusterRpcs}, {@link
 * AdminRpcs}, {@link MonitoringRpcs} and {@link InspectRpcs}, so that a short-lived command links
 * only the codecs of its group. One whose types are private to a package is declared there.
 *
 * @param <Q> the request
 * @param <R> the response
 * @param responseEncoder also gets the request's bytes, which for {@code HEALTH} say how much of
 *     the response the sender wants
 */
public record Rpc<Q, R>(
    MessageKind kind,
    WireCodec<Q> request,
    BiFunction<R, ByteBuffer, ByteBuffer> responseEncoder,
    Function<ByteBuffer, R> responseDecoder) {
  /** For a response that is encoded alike for every sender. */
  public Rpc(MessageKind kind, WireCodec<Q> request, WireCodec<R> response) {
    this(kind, request, (message, _) -> response.encode(message), response.decoder());
  }

  public ByteBuffer encodeRequest(Q message) {
    return request.encode(message);
  }

  /** Throws an FsException with EBADMSG if the bytes are not such a response. */
  public R decodeResponse(ByteBuffer header) {
    return responseDecoder.apply(header);
  }
}
