package io.distfs.shared.wire;

import io.distfs.shared.message.Introduction;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Bytes of what a server says of itself behind the fixed part of its HELLO. Stateless. */
public final class IntroductionCodec {
  private static final int LOG = 1;
  private static final int FOLDER = 2;
  private static final int LEVEL = 3;
  private static final int ADMIN_SOCKET = 4;
  private static final int REPLACED = 5;
  private static final int LOG_END = 6;
  private static final int LOG_END_THERE = 7;
  private static final int INCARNATION = 8;

  private IntroductionCodec() {}

  /** The introduction as tagged fields. */
  public static ByteBuffer encode(Introduction introduction) {
    TaggedFields fields = new TaggedFields();
    fields.put(LOG, field -> field.u8(introduction.log().number()));
    fields.put(FOLDER, field -> field.uuid(introduction.folder()));
    fields.put(LEVEL, field -> field.u8(introduction.level()));
    fields.put(ADMIN_SOCKET, field -> field.text("admin socket", introduction.adminSocket()));
    fields.put(REPLACED, field -> field.flag(introduction.isReplaced()));
    putIndex(fields, LOG_END, introduction.logEnd());
    putIndex(fields, LOG_END_THERE, introduction.logEndThere());
    if (introduction.incarnation() != 0) {
      fields.put(INCARNATION, field -> field.u63("incarnation", introduction.incarnation()));
    }
    return Decoding.encode(fields, (writer, value) -> value.write(writer));
  }

  private static void putIndex(TaggedFields fields, int tag, long index) {
    if (index > 0) {
      fields.put(tag, field -> field.u63("log index", index));
    }
  }

  private static long index(TaggedFields fields, int tag) {
    Long index = fields.get("log index", tag, field -> field.u63("log index"));
    return index == null ? 0 : index;
  }

  /**
   * The introduction in such fields; null where the server does not say what its log is, as those
   * from before there were introductions.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not fields
   */
  public static @Nullable Introduction decode(ByteBuffer bytes) {
    WireReader reader = new WireReader("introduction", bytes);
    TaggedFields fields = TaggedFields.readLast(reader);
    reader.end();
    Integer log = fields.get("log", LOG, WireReader::u8);
    UUID folder = fields.get("folder", FOLDER, WireReader::uuid);
    if (log == null || folder == null) {
      return null;
    }
    Integer level = fields.get("level", LEVEL, WireReader::u8);
    String socket = fields.get("admin socket", ADMIN_SOCKET, field -> field.text("admin socket"));
    Boolean replaced = fields.get("replaced", REPLACED, field -> field.flag("replaced"));
    Long incarnation = fields.get("incarnation", INCARNATION, field -> field.u63("incarnation"));
    return new Introduction(
        Introduction.Log.of(log),
        folder,
        level == null ? 0 : level,
        socket == null ? "" : socket,
        replaced != null && replaced,
        index(fields, LOG_END),
        index(fields, LOG_END_THERE),
        incarnation == null ? 0 : incarnation);
  }
}
