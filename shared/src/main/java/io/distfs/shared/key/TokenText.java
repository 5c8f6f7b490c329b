package io.distfs.shared.key;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The text of a {@link Token}: a word that people and secret scanners know it by, then base64url of
 * these bytes, big-endian:
 *
 * <pre>
 *   version u8 | number i32 | secret 16 | servers u8, each:
 *     length u8, host | port u16 | start of its key 16
 *   CRC32C i32 of the word and all bytes before
 * </pre>
 *
 * <p>No message of this class has a part of the text in it. Stateless.
 */
final class TokenText {
  private static final String PREFIX = "distfs-";
  private static final int VERSION = 1;
  private static final int VERSION_SCOPED = 2;
  private static final int BYTES_MAX = 1024;
  private static final int HOST_BYTES_MAX = 255;

  private TokenText() {}

  static String of(Token token) {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES_MAX);
    bytes
        .put((byte) (token.isScoped() ? VERSION_SCOPED : VERSION))
        .putInt(token.number())
        .put(token.secret().asBuffer());
    bytes.put((byte) token.servers().size());
    for (Token.Server server : token.servers()) {
      byte[] host = server.address().host().getBytes(StandardCharsets.UTF_8);
      if (host.length > HOST_BYTES_MAX) {
        throw new FsException(Errno.ENAMETOOLONG, "too long for a token: " + server.address());
      }
      bytes.put((byte) host.length).put(host).putShort((short) server.address().port());
      bytes.put(server.keyStart().asBuffer());
    }
    bytes.putInt(checksum(token.role(), bytes.duplicate().flip())).flip();
    byte[] whole = ByteString.copyOf(bytes).toByteArray();
    return word(token.role()) + Base64.getUrlEncoder().withoutPadding().encodeToString(whole);
  }

  /** Decodes the token at the start of a run of base64url characters; ignores what follows it. */
  static Token decode(Token.Role role, String encoded) {
    // One character alone encodes no byte, and the decoder refuses it.
    int length = encoded.length() % 4 == 1 ? encoded.length() - 1 : encoded.length();
    byte[] bytes = Base64.getUrlDecoder().decode(encoded.substring(0, length));
    try {
      return read(role, ByteBuffer.wrap(bytes));
    } catch (BufferUnderflowException _) { // its message would say nothing
      throw refused("this token is cut short: copy it up to its end");
    }
  }

  private static Token read(Token.Role role, ByteBuffer bytes) {
    int version = bytes.get();
    if (version != VERSION && version != VERSION_SCOPED) {
      throw refused(
          "this token is mistyped, or of a newer version of DistFS than the one on this machine");
    }
    int number = bytes.getInt();
    ByteString secret = take(bytes, Token.SECRET_BYTES);
    int count = bytes.get();
    List<Token.Server> servers = new ArrayList<>();
    for (int i = 0; i < count && i < Token.SERVERS_MAX; i++) {
      byte[] host = take(bytes, bytes.get() & 0xFF).toByteArray();
      int port = bytes.getShort() & 0xFFFF;
      ByteString keyStart = take(bytes, Token.Server.KEY_BYTES);
      if (host.length > 0 && port > 0) { // else the checksum is wrong, too
        HostPort address = new HostPort(new String(host, StandardCharsets.UTF_8), port);
        servers.add(new Token.Server(address, keyStart));
      }
    }
    int sum = checksum(role, bytes.duplicate().flip());
    if (bytes.getInt() != sum || servers.size() != count) {
      throw refused("this token is mistyped: copy it as a whole");
    }
    return new Token(role, number, secret, servers, version == VERSION_SCOPED);
  }

  private static ByteString take(ByteBuffer bytes, int count) {
    byte[] taken = new byte[count];
    bytes.get(taken);
    return ByteString.wrap(taken);
  }

  private static String word(Token.Role role) {
    return PREFIX + role.word() + "-";
  }

  private static int checksum(Token.Role role, ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(word(role).getBytes(StandardCharsets.US_ASCII));
    crc.update(bytes);
    return (int) crc.getValue();
  }

  private static FsException refused(String why) {
    return new FsException(Errno.EINVAL, why);
  }
}
