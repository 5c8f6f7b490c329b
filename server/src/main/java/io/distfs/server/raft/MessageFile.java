package io.distfs.server.raft;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.error.Errno;
import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * JRaft's files of one message: {@code name length i32 | name | message length i32 | message |
 * "CRC" | CRC32C i32}, big-endian. JRaft ignores the checksum, and older versions write none.
 * JRaft's own reader allocates whatever a damaged length says. Stateless.
 */
final class MessageFile {
  /** It makes the trailer seven bytes long, so that no flipped bit of a length can hide it. */
  private static final byte[] CHECKSUM_MARK = "CRC".getBytes(StandardCharsets.US_ASCII);

  private MessageFile() {}

  /**
   * @throws FsException caused by a {@link MetadataDamage} if it is missing or damaged
   */
  static <T extends Message> T read(Path file, Parser<T> parser) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
      String name = StandardCharsets.US_ASCII.decode(field(bytes)).toString();
      T message = parser.parseFrom(field(bytes));
      if (!name.equals(message.getDescriptorForType().getFullName())) {
        throw new IOException("it holds another kind of message");
      }
      if (bytes.hasRemaining() && !bytes.equals(trailer(bytes.array(), bytes.position()))) {
        throw new IOException("its checksum does not match");
      }
      return message;
    } catch (IOException e) {
      throw MetadataDamage.corrupt(file + " cannot be read: " + e, e).asError(Errno.EIO);
    }
  }

  private static ByteBuffer field(ByteBuffer bytes) throws IOException {
    int length = bytes.remaining() < Integer.BYTES ? -1 : bytes.getInt();
    if (length < 0 || length > bytes.remaining()) {
      throw new IOException("a length does not fit the file");
    }
    ByteBuffer field = bytes.slice(bytes.position(), length);
    bytes.position(bytes.position() + length);
    return field;
  }

  /** Replaces the file, durably. */
  static void write(Path file, Message message) throws IOException {
    byte[] name = message.getDescriptorForType().getFullName().getBytes(StandardCharsets.US_ASCII);
    byte[] body = message.toByteArray();
    ByteBuffer bytes =
        ByteBuffer.allocate(name.length + body.length + CHECKSUM_MARK.length + 3 * Integer.BYTES);
    bytes.putInt(name.length).put(name).putInt(body.length).put(body);
    DurableFile.replace(file, bytes.put(trailer(bytes.array(), bytes.position())).array());
  }

  private static ByteBuffer trailer(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return ByteBuffer.allocate(CHECKSUM_MARK.length + Integer.BYTES)
        .put(CHECKSUM_MARK)
        .putInt((int) crc.getValue())
        .flip();
  }
}
