package io.distfs.shared.wire;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerRequest;
import java.nio.ByteBuffer;

/** Encodes {@code SERVER_ADMIN} messages. Decoders throw EBADMSG for other bytes. Stateless. */
public final class ServerRequestCodec {
  private static final int ESTIMATE_DRAIN = 1;
  private static final int CANCEL_DRAIN = 2;
  private static final int QUIET = 3;
  private static final int REMOVE = 4;

  private ServerRequestCodec() {}

  /** The request as a message. */
  public static ByteBuffer encode(ServerRequest request) {
    return Decoding.encode(request, ServerRequestCodec::write);
  }

  /** The request of a message. */
  public static ServerRequest decode(ByteBuffer bytes) {
    return Decoding.decode("request about a server", bytes, ServerRequestCodec::read);
  }

  /** The response to {@link ServerRequest.EstimateDrain}; all other responses are empty. */
  public static ByteBuffer encodeEstimate(ServerRequest.DrainEstimate estimate) {
    return Decoding.encode(
        estimate,
        (writer, value) -> {
          writer.u63("bytes", value.bytes());
          writer.u63("bytes a second", value.bytesPerSecond());
        });
  }

  /** The estimate of a response. */
  public static ServerRequest.DrainEstimate decodeEstimate(ByteBuffer bytes) {
    return Decoding.decode(
        "drain estimate",
        bytes,
        reader ->
            new ServerRequest.DrainEstimate(reader.u63("bytes"), reader.u63("bytes a second")));
  }

  private static void write(WireWriter writer, ServerRequest request) {
    IdCodec.write(writer, request.server());
    switch (request) {
      case ServerRequest.EstimateDrain _ -> writer.u8(ESTIMATE_DRAIN);
      case ServerRequest.CancelDrain _ -> writer.u8(CANCEL_DRAIN);
      case ServerRequest.Quiet quiet -> {
        writer.u8(QUIET);
        writer.u63("seconds", quiet.seconds());
      }
      case ServerRequest.Remove remove -> {
        writer.u8(REMOVE);
        writer.flag(remove.lost());
      }
    }
  }

  private static ServerRequest read(WireReader reader) {
    ServerId server = IdCodec.readServer(reader);
    int tag = reader.u8();
    return switch (tag) {
      case ESTIMATE_DRAIN -> new ServerRequest.EstimateDrain(server);
      case CANCEL_DRAIN -> new ServerRequest.CancelDrain(server);
      case QUIET -> new ServerRequest.Quiet(server, reader.u63("seconds"));
      case REMOVE -> new ServerRequest.Remove(server, reader.flag("lost"));
      default -> throw reader.unknown("request about a server", tag);
    };
  }
}
