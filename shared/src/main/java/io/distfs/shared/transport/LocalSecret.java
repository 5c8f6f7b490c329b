package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.key.Token;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.SecureRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Random bytes in a server's data directory, and the proof that a local client can read them. The
 * user ID of a socket does not show that: user 0 may be in a container. Thread-safe.
 *
 * <pre>
 * challenge  | "DFSC" | nonce, 16 bytes | file URI of the directory, ASCII |
 * proof      SHA-256 of | nonce | server's IP address | its port, u16 | secret |
 * </pre>
 *
 * The address makes a proof useless to a false server that relays another's challenge. The secret
 * comes last, so the hash cannot be extended; an HMAC would make every command load the JCE.
 */
final class LocalSecret {
  /** Not part of a challenge, so that a false server cannot have any other file hashed. */
  static final String FILE_NAME = "local-secret";

  private static final Logger LOG = LoggerFactory.getLogger(LocalSecret.class);

  /** "DFSC" as bytes on the wire, read as a little-endian integer. */
  private static final int MAGIC = 0x43534644;

  private static final int SECRET_BYTES = 32;
  private static final int NONCE_BYTES = 16;
  private static final int URI_AT = Integer.BYTES + NONCE_BYTES;

  private final SecureRandom random = new SecureRandom();
  private final Path directory;
  private final byte[] secret;

  /**
   * Loads the secret, or creates it. It outlasts restarts, since a container may have it mounted.
   *
   * @throws FsException EIO
   */
  LocalSecret(Path dataDirectory) {
    Path file = dataDirectory.resolve(FILE_NAME);
    try {
      directory = dataDirectory.toRealPath();
      if (!isSecret(file)) { // also after a crash during its creation
        boolean _ = Files.deleteIfExists(file);
        Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(file, randomBytes(SECRET_BYTES));
        DurableFile.force(file);
      }
      secret = Files.readAllBytes(file);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot load or create " + file + ": " + Reasons.of(e), e);
    }
  }

  private static boolean isSecret(Path file) throws IOException {
    return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.size(file) == SECRET_BYTES;
  }

  private byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  Path file() {
    return directory.resolve(FILE_NAME);
  }

  /** A URI keeps the bytes of a path, whatever the client's locale. */
  ByteBuffer newChallenge() {
    byte[] uri = directory.toUri().toASCIIString().getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(URI_AT + uri.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(MAGIC)
        .put(randomBytes(NONCE_BYTES))
        .put(uri)
        .flip();
  }

  /** Whether this is the proof for a challenge that was sent from that address. */
  boolean accepts(ByteBuffer proof, ByteBuffer challenge, InetSocketAddress server) {
    byte[] given = new byte[proof.remaining()];
    proof.duplicate().get(given);
    return MessageDigest.isEqual(hash(challenge, server, secret), given);
  }

  static boolean isChallenge(ByteBuffer reply) {
    return reply.remaining() >= URI_AT
        && reply.slice().order(ByteOrder.LITTLE_ENDIAN).getInt() == MAGIC;
  }

  /** The client's side. Reads a file; empty if it cannot, and the server then decides. */
  static ByteBuffer prove(ByteBuffer challenge, InetSocketAddress server) {
    String uri = StandardCharsets.US_ASCII.decode(challenge.slice().position(URI_AT)).toString();
    try {
      Path file = FileSystems.getDefault().provider().getPath(URI.create(uri)).resolve(FILE_NAME);
      if (isSecret(file)) {
        return ByteBuffer.wrap(hash(challenge, server, Files.readAllBytes(file)));
      }
    } catch (IOException | IllegalArgumentException e) {
      LOG.debug("cannot read the local secret of {}", server, e);
    }
    return ByteBuffer.allocate(0);
  }

  private static byte[] hash(ByteBuffer challenge, InetSocketAddress server, byte[] secret) {
    byte[] host = server.getAddress().getAddress();
    ByteBuffer input =
        ByteBuffer.allocate(NONCE_BYTES + host.length + Short.BYTES + secret.length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(challenge.slice().slice(Integer.BYTES, NONCE_BYTES))
            .put(host)
            .putShort((short) server.getPort())
            .put(secret);
    return Token.sha256(ByteString.wrap(input.array())).toByteArray();
  }
}
