package io.distfs.shared.compress;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockEncoding.Codec;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class CompressionTest {
  private final Random random = new Random(1);

  /** Text, with runs of noise that make raw frames. */
  private byte[] data(int length) {
    byte[] data = new byte[length];
    random.nextBytes(data);
    for (int i = 0; i < length; i++) {
      if (i / BlockEncoding.FRAME_BYTES % 4 != 3 && i % 16 != 0) {
        data[i] = (byte) ('a' + i % 8);
      }
    }
    return data;
  }

  private static ByteBuffer joined(List<ByteBuffer> buffers) {
    ByteBuffer all = ByteBuffer.allocate(buffers.stream().mapToInt(ByteBuffer::remaining).sum());
    buffers.forEach(buffer -> all.put(buffer.duplicate()));
    return all.flip();
  }

  private static BlockInfo row(int length, BlockEncoding encoding) {
    return new BlockInfo(new BlockId(1), length, 0, List.of(new ServerId(1)), 1, encoding);
  }

  @ParameterizedTest
  @EnumSource(names = {"ZSTD", "LZ4"})
  void anyRangeIsDecodedFromItsFramesAlone(Codec codec) {
    for (int length : List.of(20_000, 131_072, 131_073, 1_000_001, Extent.BLOCK_BYTES_MAX)) {
      byte[] data = data(length);
      int cut = random.nextInt(length);
      var encoded =
          BlockCompressor.encode(
              codec, ByteBuffer.wrap(data, 0, cut), ByteBuffer.wrap(data, cut, length - cut));
      ByteBuffer stored = joined(encoded.buffers());
      assertThat(encoded.length()).isLessThan(length * 2 / 3);
      for (int round = 0; round < 10; round++) {
        int offset = random.nextInt(length);
        int count = round == 0 ? length - offset : 1 + random.nextInt(length - offset);
        FrameRange frames =
            FrameRange.covering(row(encoded.length(), encoded.encoding()), offset, count);
        ByteBuffer[] plain =
            frames.decode(
                frames.storedOffset(), stored.slice(frames.storedOffset(), frames.storedLength()));
        assertThat(joined(List.of(plain)).slice(offset - frames.logicalOffset(), count))
            .isEqualTo(ByteBuffer.wrap(data, offset, count));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void dataThatSavesTooLittleStaysPlain(Codec codec) {
    byte[] noise = new byte[1 << 20];
    random.nextBytes(noise);
    for (byte[] data : List.of(noise, new byte[4100], new byte[1])) {
      assertThat(BlockCompressor.encode(codec, ByteBuffer.wrap(data)))
          .isEqualTo(
              new BlockCompressor.Encoded(BlockEncoding.PLAIN, List.of(ByteBuffer.wrap(data))));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ZSTD", "LZ4"})
  void damagedFrameIsAnErrorOrStillRight(Codec codec) {
    ByteBuffer data = ByteBuffer.wrap(data(20_000));
    var encoded = BlockCompressor.encode(codec, data);
    FrameRange frame = FrameRange.covering(row(encoded.length(), encoded.encoding()), 0, 1);
    int refused = 0;
    for (int round = 0; round < 3000; round++) {
      ByteBuffer stored = joined(encoded.buffers());
      for (int flips = random.nextInt(1, 4); flips > 0; flips--) {
        stored.put(random.nextInt(round % 2 == 0 ? 24 : stored.limit()), (byte) random.nextInt());
      }
      try {
        assertThat(frame.decode(0, stored)).containsExactly(data);
      } catch (FsException e) {
        assertThat(e.errno()).isEqualTo(Errno.EIO);
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(2500);
  }

  /** Written from the format specifications: 32 zero bytes, then their CRC32C. */
  @ParameterizedTest
  @CsvSource({"ZSTD, 28b52ffd202003010000aa36918a", "LZ4, 1f00010007500000000000aa36918a"})
  void goldenFrameDecodes(Codec codec, String hex) {
    byte[] frame = HexFormat.of().parseHex(hex);
    BlockInfo block = row(frame.length, new BlockEncoding(codec, 32, List.of(frame.length), false));
    assertThat(FrameRange.covering(block, 0, 32).decode(0, ByteBuffer.wrap(frame)))
        .containsExactly(ByteBuffer.allocate(32));
  }
}
