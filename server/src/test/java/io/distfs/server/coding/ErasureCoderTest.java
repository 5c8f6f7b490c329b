package io.distfs.server.coding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Any K shards give a block back, and the shards never change. */
class ErasureCoderTest {
  private static final int UNIT = 4096;

  /**
   * Computed without the library: parity row i has the factor 1 / (i xor j) for shard j, modulo
   * 0x11D.
   */
  @Test
  void parityIsThatOfTheDiskFormat() {
    ByteBuffer block = ByteBuffer.allocate(4 * UNIT);
    IntStream.range(0, block.limit()).forEach(at -> block.put(at, (byte) (at % 251)));
    assertThat(new ErasureCoder(new StorageClass.Coded(4, 2)).encode(block).subList(4, 6))
        .map(shard -> HexFormat.of().toHexDigits(shard.getLong(0)))
        .containsExactly("6f4f2f0fefcfaf8f", "bd9dfddd3d1d7d5d");
  }

  @ParameterizedTest
  @CsvSource({"2,1,1", "3,2,40000", "4,2,16385", "2,4,9000", "16,4,65536"})
  void everySetOfLostShardsThatTheCodeAllowsDecodes(int data, int parity, int bytes) {
    Coded coded = Coded.random(new StorageClass.Coded(data, parity), bytes);
    IntStream.range(0, 1 << (data + parity))
        .filter(set -> Integer.bitCount(set) == parity)
        .forEach(
            lost -> {
              StripeReader reader =
                  coded.reader(Errno.EIO, (index, _) -> ((lost >> index) & 1) == 1);
              IntStream.range(0, data + parity)
                  .filter(index -> ((lost >> index) & 1) == 1)
                  .forEach(
                      index ->
                          assertThat(
                                  reader.read(
                                      coded.stripe,
                                      new Stripe.Part(index, 0, coded.stripe.shardBytes())))
                              .isEqualTo(coded.shards.get(index)));
            });
  }

  @Test
  void damageInDifferentPlacesOfAllShardsLosesNothing() {
    Coded coded = Coded.random(new StorageClass.Coded(2, 1), 6 * UNIT);
    assertThat(coded.reader(Errno.EIO, Integer::equals).read(coded.stripe, 0, 6 * UNIT))
        .isEqualTo(coded.block);
  }

  @ParameterizedTest
  @EnumSource(names = {"EIO", "EAGAIN"})
  void tooFewShardsTellLossFromAnOutage(Errno cause) {
    Coded coded = Coded.random(new StorageClass.Coded(2, 1), 6 * UNIT);
    assertThatThrownBy(
            () -> coded.reader(cause, (index, _) -> index < 2).read(coded.stripe, 0, 6 * UNIT))
        .isInstanceOfSatisfying(FsException.class, e -> assertThat(e.errno()).isEqualTo(cause));
  }

  @Test
  void scatteredDamageIsDecodedBesideADeadServer() {
    Coded coded = Coded.random(new StorageClass.Coded(2, 2), 6 * UNIT);
    StripeReader.Shards damaged = coded.source(Errno.EIO, Integer::equals);
    StripeReader.Shards dead = coded.source(Errno.EAGAIN, (_, _) -> true);
    var reader =
        new StripeReader(
            (shard, offset, length) ->
                (coded.stripe.indexOf(shard.block()) == 3 ? dead : damaged)
                    .read(shard, offset, length));
    assertThat(reader.read(coded.stripe, 0, 6 * UNIT)).isEqualTo(coded.block);
  }

  @Test
  void scatteredDamageCostsOneReadPerShard() {
    Coded coded = Coded.random(new StorageClass.Coded(3, 2), 300 * UNIT);
    StripeReader.Shards damaged =
        coded.source(
            Errno.EIO, (index, unit) -> unit % 7 < 4 ? (index + unit) % 5 < 2 : index == 0);
    List<BlockInfo> reads = new ArrayList<>();
    var reader =
        new StripeReader(
            (shard, offset, length) -> {
              reads.add(shard);
              return damaged.read(shard, offset, length);
            });

    assertThat(reader.read(coded.stripe, new Stripe.Part(0, 0, 100 * UNIT)))
        .isEqualTo(coded.shards.getFirst());
    assertThat(reads).hasSize(5);
    assertThatThrownBy(() -> reader.verify(coded.stripe)).hasMessageContaining("is damaged");
  }

  @Test
  void aWrongByteInAnyShardIsNoticed() {
    var code = new StorageClass.Coded(2, 3);
    for (int index = 0; index < code.shards(); index++) {
      List<ByteBuffer> shards = Coded.random(code, 9000).shards;
      assertThat(new ErasureCoder(code).isConsistent(shards)).isTrue();
      shards.get(index).put(7, (byte) ~shards.get(index).get(7));
      assertThat(new ErasureCoder(code).isConsistent(shards)).isFalse();
    }
  }

  private record Coded(ByteBuffer block, Stripe stripe, List<ByteBuffer> shards) {
    static Coded random(StorageClass.Coded code, int length) {
      byte[] bytes = new byte[length];
      new Random(length).nextBytes(bytes);
      ByteBuffer block = ByteBuffer.wrap(bytes);
      List<Stripe.Member> members =
          IntStream.rangeClosed(1, code.shards())
              .mapToObj(id -> new Stripe.Member(new ServerId(id), 0, false))
              .toList();
      return new Coded(
          block,
          new Stripe(new BlockId(1), new BlockId(2), code, code.shardBytes(length), members),
          new ErasureCoder(code).encode(block));
    }

    /** The condition is of a shard's index and of a unit in it. */
    StripeReader reader(Errno error, BiPredicate<Integer, Integer> fails) {
      return new StripeReader(source(error, fails));
    }

    StripeReader.Shards source(Errno error, BiPredicate<Integer, Integer> fails) {
      return (shard, offset, length) -> {
        int index = stripe.indexOf(shard.block());
        ByteBuffer bytes = ByteBuffer.allocate(length).put(0, shards.get(index), offset, length);
        BitSet damaged = new BitSet();
        IntStream.range(0, length / UNIT)
            .filter(unit -> fails.test(index, offset / UNIT + unit))
            .forEach(damaged::set);
        damaged.stream().forEach(unit -> bytes.put(unit * UNIT, (byte) ~bytes.get(unit * UNIT)));
        if (damaged.cardinality() == length / UNIT) {
          throw new FsException(error, "shard " + index);
        }
        return new ShardRange(bytes, damaged);
      };
    }
  }
}
