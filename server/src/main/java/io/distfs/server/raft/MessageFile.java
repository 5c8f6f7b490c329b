package io.distfs.server.raft;

import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.error.Errno;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * JRaft's files of one message: {@code name length i32 | name | message length i32 | message},
 * big-endian. JRaft's own reader allocates whatever a damaged length says. Stateless.
 */
final class MessageFile {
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
    if (!new ProtoBufFile(file.toString()).save(message, true)) {
      throw new IOException("cannot replace " + file);
    }
  }
}
