package io.distfs.shared.wire;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.message.ServerRequest.DrainEstimate;

/**
 * Bytes of {@code SERVER_ADMIN}. The server in front of the tag keeps the request from being a
 * {@link Union}. Stateless.
 */
public final class ServerRequestCodec {
  public static final WireCodec<ServerRequest> REQUEST =
      WireCodec.of(
          "request about a server", Codec.of(ServerRequestCodec::write, ServerRequestCodec::read));

  /** The response to {@link ServerRequest.EstimateDrain}; all other responses are empty. */
  public static final WireCodec<DrainEstimate> ESTIMATE =
      WireCodec.of("drain estimate", ServerRequestCodec::estimate);

  private static final int ESTIMATE_DRAIN = 1;
  private static final int CANCEL_DRAIN = 2;
  private static final int QUIET = 3;
  private static final int REMOVE = 4;

  private ServerRequestCodec() {}

  private static DrainEstimate estimate(FieldIo<DrainEstimate> io) {
    return new DrainEstimate(
        io.u63("bytes", DrainEstimate::bytes),
        io.u63("bytes a second", DrainEstimate::bytesPerSecond));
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
