package io.distfs.shared.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.message.UpgradeRequest;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

final class CodecTest {
  @Test
  void aListIsBoundedInBothDirections() {
    WireCodec<List<Integer>> pair = WireCodec.of("pair", Codecs.list8("items", 2, Codecs.U8));

    assertThat(pair.decode(bytes("020708"))).containsExactly(7, 8);
    assertFails(() -> pair.encode(List.of(1, 2, 3)), Errno.E2BIG, "items 3 is outside 0..2");
    assertFails(() -> pair.decode(bytes("03010203")), Errno.EBADMSG, "items: want 0..2, have 3");
    assertFails(() -> pair.decode(bytes("0201")), Errno.EBADMSG, "items: want 2 of them");
  }

  @Test
  void fieldsThatARecordRejectsAreABadMessage() {
    WireCodec<ByteRange> range =
        WireCodec.of("range", io -> new ByteRange(io.i32(_ -> 0), io.i32(_ -> 0)));

    assertFails(() -> range.decode(bytes("ffffffff01000000")), Errno.EBADMSG, "before byte 8");
    assertFails(
        () -> WireCodec.of("address", ClusterMapCodec.ADDRESS).decode(bytes("00000100")),
        Errno.EBADMSG,
        "address refused before byte 4");
  }

  @Test
  void anEnumNeedsATagForEveryConstant() {
    assertThatThrownBy(() -> Codecs.numbered("request", 0, List.of(UpgradeRequest.NOW)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("FORCED");
  }

  private static void assertFails(ThrowingCallable call, Errno errno, String why) {
    assertThatThrownBy(call)
        .hasMessageContaining(why)
        .isInstanceOfSatisfying(FsException.class, e -> assertThat(e.errno()).isEqualTo(errno));
  }

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
  }
}
