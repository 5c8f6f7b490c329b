package io.distfs.shared.wire;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.Endorsement;
import java.nio.ByteBuffer;
import java.util.List;

/** Bytes of {@code ENDORSE} and {@code PRESENT_KEY}. Decoders throw EBADMSG. Stateless. */
public final class EndorsementCodec {
  /** So many fit into the 8 KiB that an unknown key may send. */
  public static final int ENDORSEMENTS_MAX = 32;

  private static final int FIELD_BYTES_MAX = 255;

  private EndorsementCodec() {}

  /** A server's request to be trusted; the key is the one of its connection. */
  public record Presentation(ServerId server, HostPort address, List<Endorsement> endorsements) {}

  /** The request {@code ENDORSE}, for the key that the cluster knows of this server. */
  public static ByteBuffer encodeRequest(ServerId server) {
    WireWriter writer = new WireWriter();
    IdCodec.write(writer, server);
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeRequest}. */
  public static ServerId decodeRequest(ByteBuffer bytes) {
    return Decoding.decode("request to endorse", bytes, IdCodec::readServer);
  }

  /** The response to {@code ENDORSE}. */
  public static ByteBuffer encode(Endorsement endorsement) {
    return Decoding.encode(endorsement, EndorsementCodec::write);
  }

  /** Reverses {@link #encode(Endorsement)}. */
  public static Endorsement decode(ByteBuffer bytes) {
    return Decoding.decode("endorsement", bytes, EndorsementCodec::read);
  }

  /** The request {@code PRESENT_KEY}. */
  public static ByteBuffer encode(Presentation presentation) {
    WireWriter writer = new WireWriter();
    IdCodec.write(writer, presentation.server());
    MemberCodec.write(writer, presentation.address());
    writer.count8("endorsements", presentation.endorsements().size(), ENDORSEMENTS_MAX);
    presentation.endorsements().forEach(endorsement -> write(writer, endorsement));
    return writer.toBuffer();
  }

  /** Reverses {@link #encode(Presentation)}. */
  public static Presentation decodePresentation(ByteBuffer bytes) {
    return Decoding.decode(
        "presented key",
        bytes,
        reader ->
            new Presentation(
                IdCodec.readServer(reader),
                MemberCodec.readAddress(reader),
                Decoding.readAll(
                    reader,
                    reader.count8("endorsements", ENDORSEMENTS_MAX, 2),
                    EndorsementCodec::read)));
  }

  private static void write(WireWriter writer, Endorsement endorsement) {
    for (ByteString field : List.of(endorsement.issuer(), endorsement.signature())) {
      writer.count8("bytes", field.length(), FIELD_BYTES_MAX);
      writer.raw(field.asBuffer());
    }
  }

  private static Endorsement read(WireReader reader) {
    return new Endorsement(readField(reader), readField(reader));
  }

  private static ByteString readField(WireReader reader) {
    return ByteString.wrap(reader.raw(reader.count8("bytes", FIELD_BYTES_MAX, 1)));
  }
}
