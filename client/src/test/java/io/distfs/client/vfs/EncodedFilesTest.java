package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import io.distfs.shared.wire.DirectoryAttribute;
import io.distfs.shared.wire.LayoutAttribute;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that writes behind, in directories with compression and deduplication. */
class EncodedFilesTest {
  private static final Credentials WHO = Credentials.ROOT;

  private final FakeCluster cluster = new FakeCluster(1);
  private final TestClient client = new TestClient(cluster, ClientClock.system(), 32 << 20);
  private final Vfs vfs = client.vfs;
  private final Random random = new Random(1);

  @AfterEach
  void close() {
    client.close();
  }

  private void set(String settings) {
    TestClient.configure(cluster, settings);
  }

  private byte[] text(int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i += 24) {
      bytes[i] = (byte) random.nextInt();
    }
    return bytes;
  }

  private List<BlockInfo> store(Vfs.OpenFile file, byte[] bytes) {
    client.write(file, 0, bytes);
    vfs.sync(file, false);
    return LayoutAttribute.decode(
            vfs.getXattr(file.inode(), ByteString.of(LayoutAttribute.PREFIX + 0)).toByteArray())
        .blocks();
  }

  @ParameterizedTest
  @ValueSource(strings = {"compression=zstd", "dedup=on", "compression=lz4 dedup=on"})
  void fileAgreesWithAnArray(String settings) {
    set(settings);
    cluster.spareBytes(1L << 40);
    byte[] model = text(5 << 20);
    Vfs.OpenFile file = client.create("f");
    client.write(file, 0, model);
    for (int step = 0; step < 60; step++) {
      byte[] bytes = text(1 + random.nextInt(1 << random.nextInt(10, 21)));
      int at = random.nextInt(4 << 20);
      client.write(file, at, bytes);
      System.arraycopy(bytes, 0, model, at, bytes.length);
      if (step % 4 == 0) {
        vfs.sync(file, false);
      }
      int from = random.nextInt(4 << 20);
      assertThat(ByteBuffer.wrap(client.read(file, from, bytes.length)))
          .isEqualTo(ByteBuffer.wrap(model, from, bytes.length));
    }
    vfs.sync(file, false);
    assertThat(cluster.attributes(file.inode()).content().allocatedBytes()).isEqualTo(model.length);
    TestClient.assertReadElsewhere(cluster, "f", model);
  }

  @Test
  void uncommittedDirectoriesUnnamedFilesAndSmallAppendsInheritCompression() {
    set("compression=zstd");
    cluster.spareBytes(1L << 40);
    InodeId directory = InodeId.ROOT;
    for (int depth = 0; depth < 3; depth++) {
      directory = vfs.makeNode(directory, FileName.of("d"), NewMode.of(0040755), 0, WHO).inode();
    }
    List<BlockInfo> blocks = new ArrayList<>();
    blocks.addAll(
        store(
            vfs.create(directory, FileName.of("f"), NewMode.of(0644), TestClient.CREATE, WHO),
            text(200_000)));
    blocks.addAll(store(vfs.createUnnamed(directory, NewMode.of(0644), 2, WHO), text(200_000)));
    vfs.release(client.create("log"));
    Vfs.OpenFile log = client.append("log");
    for (int line = 0; line < 3; line++) {
      blocks.addAll(store(log, text(30_000)));
    }

    assertThat(blocks).hasSize(3).allMatch(block -> block.length() < block.logicalLength() / 2);
  }

  @Test
  void filesystemWithoutSettingsCostsNoQuery() {
    AtomicInteger asked = new AtomicInteger();
    cluster.faults =
        message -> {
          asked.addAndGet(message instanceof Query.GetSettings ? 1 : 0);
          return FakeCluster.Fault.NONE;
        };
    assertThat(store(client.create("f"), text(200_000)))
        .singleElement()
        .matches(block -> block.encoding().isPlain());
    assertThat(asked).hasValue(0);
  }

  @Test
  void shiftedCopySharesMostChunks() {
    set("dedup=on");
    byte[] data = TestClient.random(1, 24 << 20);
    List<Integer> known =
        store(client.create("a"), data).stream().map(BlockInfo::checksum).toList();
    List<BlockInfo> shifted =
        store(client.create("b"), Arrays.copyOfRange(data, 1_234_567, data.length));

    assertThat(known).hasSizeBetween(70, 140);
    assertThat(
            shifted.stream()
                .filter(block -> !known.contains(block.checksum()))
                .mapToInt(BlockInfo::length)
                .sum())
        .isLessThan(data.length / 10 * 3);
  }

  @Test
  void attributeShowsSettingsAndCannotBeSet() {
    set("trash=7d");
    assertThat(
            DirectoryAttribute.decode(
                vfs.getXattr(InodeId.ROOT, DirectoryAttribute.NAME).asBuffer()))
        .contains(
            new DirectoryAttribute.Line("trash", "7d", "/"),
            new DirectoryAttribute.Line("dedup", "off", null));
    TestClient.assertErrno(
        Errno.EPERM,
        () -> vfs.setXattr(InodeId.ROOT, DirectoryAttribute.NAME, ByteString.EMPTY, 0, WHO));
  }
}
