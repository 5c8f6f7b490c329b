package io.distfs.shared.wire;

import static java.util.Objects.requireNonNullElse;

import io.distfs.shared.message.Introduction;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Bytes of what a server says of itself behind the fixed part of its HELLO. Stateless. */
public final class IntroductionCodec {
  private static final WireCodec<Optional<Introduction>> MESSAGE =
      WireCodec.of(
          "introduction",
          io -> io.taggedLast(fields -> introduction(fields.part(Optional::orElseThrow))));

  private IntroductionCodec() {}

  public static ByteBuffer encode(Introduction introduction) {
    return MESSAGE.encode(Optional.of(introduction));
  }

  /**
   * Null if the fields do not describe a log, as those of a client.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not tagged fields
   */
  public static @Nullable Introduction decode(ByteBuffer bytes) {
    return MESSAGE.decode(bytes).orElse(null);
  }

  private static Optional<Introduction> introduction(TaggedFields<Introduction> fields) {
    Integer log = fields.optional(1, "log", Codecs.U8, own -> own.log().number());
    UUID folder = fields.optional(2, "folder", Codecs.UUID, Introduction::folder);
    if (log == null || folder == null) {
      return Optional.empty();
    }
    Integer level = fields.optional(3, "level", Codecs.U8, Introduction::level);
    String socket =
        fields.optional(4, "admin socket", Codecs.text("admin socket"), Introduction::adminSocket);
    Boolean isReplaced =
        fields.optional(5, "replaced", Codecs.flag("replaced"), Introduction::isReplaced);
    Codec<Long> index = Codecs.u63("log index");
    return Optional.of(
        new Introduction(
            Introduction.Log.of(log),
            folder,
            requireNonNullElse(level, 0),
            requireNonNullElse(socket, ""),
            requireNonNullElse(isReplaced, false),
            fields.orElse(6, "log index", index, own -> Math.max(0, own.logEnd()), 0L),
            fields.orElse(7, "log index", index, own -> Math.max(0, own.logEndThere()), 0L),
            fields.orElse(
                8, "incarnation", Codecs.u63("incarnation"), Introduction::incarnation, 0L)));
  }
}
