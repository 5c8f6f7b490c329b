package io.distfs.server.offload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectLayout;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Only the right frames of the right object open. */
class ObjectCipherTest {
  private static final int FRAME = ObjectLayout.FRAME_BYTES;
  private static final int SEALED = ObjectLayout.sealedBytes(FRAME);
  private static final ClusterKey KEY = new ClusterKey(ByteString.of("k".repeat(ClusterKey.BYTES)));

  /** The sample was made with OpenSSL, from the description of the format. */
  @Test
  void theSecondFrameOfAStoredObjectOpens() {
    ByteBuffer sample =
        ByteBuffer.wrap(HexFormat.of().parseHex("c047f891a8cf1ca18f55af473b18f2f4656ac3"));
    assertThat(new ObjectCipher(KEY, "name", FRAME + 3).open(FRAME, FRAME + 3, sample))
        .isEqualTo(ByteBuffer.allocate(3));
  }

  @Test
  void alteredMovedSwappedAndTruncatedFramesGiveEio() {
    ObjectCipher cipher = new ObjectCipher(KEY, "name", 2 * FRAME);
    ByteBuffer sealed = cipher.seal(ByteBuffer.allocate(2 * FRAME));
    assertThat(cipher.open(0, 2 * FRAME, sealed)).isEqualTo(ByteBuffer.allocate(2 * FRAME));

    assertRefused(cipher, sealed.slice(SEALED, SEALED));
    assertRefused(cipher, sealed.slice(0, SEALED - 1));
    assertRefused(new ObjectCipher(KEY, "other", 2 * FRAME), sealed.slice(0, SEALED));
    assertRefused(new ObjectCipher(KEY, "name", FRAME), sealed.slice(0, SEALED));
    assertRefused(cipher, sealed.put(9, (byte) ~sealed.get(9)).slice(0, SEALED));
  }

  private static void assertRefused(ObjectCipher cipher, ByteBuffer frame) {
    assertThatThrownBy(() -> cipher.open(0, FRAME, frame))
        .isInstanceOfSatisfying(FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EIO));
  }
}
