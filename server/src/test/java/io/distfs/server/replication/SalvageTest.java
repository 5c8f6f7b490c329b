package io.distfs.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.block.RawReplica;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A block is pieced together wherever its bytes survive, and never wrongly. */
class SalvageTest {
  private static final int LENGTH = 10_000;
  private static final int INTACT = -1;

  private final byte[] content = new byte[LENGTH];
  private final BlockInfo row;

  SalvageTest() {
    new Random(1).nextBytes(content);
    int checksum =
        new Crc32c().ofChecksums(Checksums.wrap(new Crc32c().units(ByteBuffer.wrap(content))));
    row = new BlockInfo(new BlockId(1), LENGTH, checksum, List.of(new ServerId(1)), 3);
  }

  private RawReplica replica(int flippedByte, int flippedChecksum) {
    byte[] data = content.clone();
    int[] table = new Crc32c().units(ByteBuffer.wrap(data));
    if (flippedByte != INTACT) {
      data[flippedByte] ^= 1;
    }
    if (flippedChecksum != INTACT) {
      table[flippedChecksum] ^= 1;
    }
    return new RawReplica(Checksums.wrap(table), ByteBuffer.wrap(data));
  }

  private @Nullable ByteBuffer combine(RawReplica... replicas) {
    return Salvage.combine(row, 0, List.of(replicas));
  }

  @Test
  void eachUnitComesFromWhereItIsIntact() {
    assertThat(combine(replica(5, INTACT))).isNull();
    assertThat(combine(replica(5, INTACT), replica(9_999, INTACT)))
        .isEqualTo(ByteBuffer.wrap(content));
  }

  @Test
  void unitDamagedEverywhereIsRestoredByVoteUnlessInTheSameByte() {
    assertThat(combine(replica(5, INTACT), replica(6, INTACT), replica(7, INTACT)))
        .isEqualTo(ByteBuffer.wrap(content));
    assertThat(combine(replica(5, INTACT), replica(5, INTACT), replica(5, INTACT))).isNull();
  }

  @Test
  void damagedChecksumTablesAreRebuiltFromTheData() {
    assertThat(combine(replica(INTACT, 1))).isEqualTo(ByteBuffer.wrap(content));
    assertThat(combine(replica(5, 1), replica(5_000, 0))).isEqualTo(ByteBuffer.wrap(content));
  }

  @Test
  void replicaThatMatchesOnlyItsOwnChecksumsIsRefused() {
    content[5] ^= 1;
    RawReplica wrong = replica(INTACT, INTACT);
    assertThat(combine(wrong)).isNull();
    assertThat(combine(new RawReplica(wrong.checksums(), wrong.data().slice(0, 4096)))).isNull();
  }
}
