package io.distfs.shared.store;

/**
 * An object is a series of frames, each sealed by itself, so that a range takes one request.
 * Stateless.
 *
 * <pre>  | 65,536 bytes of ciphertext | tag: 16 | ... | the rest | tag: 16 | </pre>
 */
public final class ObjectLayout {
  /** Plaintext in one frame. */
  public static final int FRAME_BYTES = 64 << 10;

  /** The authentication tag of AES-GCM. */
  public static final int TAG_BYTES = 16;

  private ObjectLayout() {}

  /** The size of so much plaintext in a store; for the start of a frame, its offset there. */
  public static int sealedBytes(int plainBytes) {
    return plainBytes + TAG_BYTES * Math.ceilDiv(plainBytes, FRAME_BYTES);
  }

  /** Reverses {@link #sealedBytes}. */
  public static int plainBytes(int sealedBytes) {
    return sealedBytes - TAG_BYTES * Math.ceilDiv(sealedBytes, FRAME_BYTES + TAG_BYTES);
  }
}
