package io.distfs.server.offload;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;

/**
 * Seals the frames of one object with AES-256-GCM. The key is derived from its name (HKDF-SHA256,
 * RFC 5869) and no name ever has two contents, so the frame's number can be the nonce. The
 * plaintext length is authenticated with each frame. A frame that is altered, moved, or taken from
 * another or a shortened object therefore fails. Thread-safe.
 */
public final class ObjectCipher {
  private static final int FRAME = ObjectLayout.FRAME_BYTES;
  private static final String FORMAT = "distfs object 1 ";
  private static final int NONCE_BYTES = 12;

  private final SecretKey key;
  private final String name;
  private final int plainBytes;

  /** For the object with this name below the store's prefix. */
  public ObjectCipher(ClusterKey clusterKey, String name, int plainBytes) {
    this.name = name;
    this.plainBytes = plainBytes;
    try {
      key =
          KDF.getInstance("HKDF-SHA256")
              .deriveKey(
                  "AES",
                  HKDFParameterSpec.ofExtract()
                      .addIKM(clusterKey.bytes().toByteArray())
                      .thenExpand(
                          (FORMAT + name).getBytes(StandardCharsets.UTF_8), ClusterKey.BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks HKDF", e);
    }
  }

  /** The whole object. */
  public ByteBuffer seal(ByteBuffer plain) {
    return apply(
        Cipher.ENCRYPT_MODE,
        0,
        plain.slice(),
        FRAME,
        ByteBuffer.allocate(ObjectLayout.sealedBytes(plainBytes)));
  }

  /**
   * The plaintext {@code from <= x < to}, both at the edge of a frame. EIO unless these are exactly
   * its frames.
   */
  public ByteBuffer open(int from, int to, ByteBuffer sealed) {
    if (sealed.remaining() != ObjectLayout.sealedBytes(to - from)) {
      throw new FsException(Errno.EIO, "object " + name + " has the wrong size");
    }
    return apply(
        Cipher.DECRYPT_MODE,
        from / FRAME,
        sealed.slice(),
        FRAME + ObjectLayout.TAG_BYTES,
        ByteBuffer.allocate(to - from));
  }

  private ByteBuffer apply(
      int mode, int firstFrame, ByteBuffer input, int frameBytes, ByteBuffer output) {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      for (int at = 0; at < input.limit(); at += frameBytes) {
        byte[] nonce =
            ByteBuffer.allocate(NONCE_BYTES)
                .putLong(0)
                .putInt(firstFrame + at / frameBytes)
                .array();
        cipher.init(mode, key, new GCMParameterSpec(ObjectLayout.TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(ByteBuffer.allocate(Integer.BYTES).putInt(0, plainBytes));
        cipher.doFinal(input.slice(at, Math.min(frameBytes, input.limit() - at)), output);
      }
      return output.flip();
    } catch (AEADBadTagException e) {
      throw new FsException(
          Errno.EIO, "object " + name + " is damaged, or was written with another key", e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks AES-GCM", e);
    }
  }
}
