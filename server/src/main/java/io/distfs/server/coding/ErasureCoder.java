package io.distfs.server.coding;

import io.distfs.shared.fs.StorageClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.hadoop.io.erasurecode.ErasureCoderOptions;
import org.apache.hadoop.io.erasurecode.rawcoder.RSRawDecoder;
import org.apache.hadoop.io.erasurecode.rawcoder.RSRawEncoder;

/**
 * Reed-Solomon over GF(2^8) with a Cauchy matrix, which is part of the disk format. All buffers are
 * on the heap. Thread-safe.
 */
public record ErasureCoder(StorageClass.Coded code) {
  /** The shards of a block, data first. */
  public List<ByteBuffer> encode(ByteBuffer block) {
    int shardBytes = code.shardBytes(block.remaining());
    ByteBuffer all = ByteBuffer.allocate(shardBytes * code.shards()).put(block.duplicate());
    List<ByteBuffer> shards =
        IntStream.range(0, code.shards())
            .mapToObj(index -> all.slice(index * shardBytes, shardBytes))
            .toList();
    try {
      new RSRawEncoder(options())
          .encode(
              views(shards.subList(0, code.data())),
              views(shards.subList(code.data(), code.shards())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return shards;
  }

  /**
   * A range of one shard, from the same range of as many others, by index, as there are data
   * shards.
   */
  public ByteBuffer decode(Map<Integer, ByteBuffer> known, int wanted) {
    ByteBuffer[] inputs = new ByteBuffer[code.shards()];
    known.forEach((index, bytes) -> inputs[index] = bytes.duplicate());
    ByteBuffer result = ByteBuffer.allocate(known.values().iterator().next().remaining());
    try {
      new RSRawDecoder(options()).decode(inputs, new int[] {wanted}, views(List.of(result)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return result;
  }

  /** Whether each parity shard, with the other data shards, gives the first one back. */
  public boolean isConsistent(List<ByteBuffer> shards) {
    return IntStream.range(code.data(), code.shards())
        .allMatch(
            parity -> {
              Map<Integer, ByteBuffer> known = new HashMap<>(Map.of(parity, shards.get(parity)));
              IntStream.range(1, code.data()).forEach(index -> known.put(index, shards.get(index)));
              return decode(known, 0).equals(shards.getFirst());
            });
  }

  private ErasureCoderOptions options() {
    return new ErasureCoderOptions(code.data(), code.parity());
  }

  private static ByteBuffer[] views(List<ByteBuffer> buffers) {
    return buffers.stream().map(ByteBuffer::duplicate).toArray(ByteBuffer[]::new);
  }
}
