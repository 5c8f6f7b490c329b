package io.distfs.client.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.fs.Versions;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.store.BackupId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The samples were assembled from the documented layout, and are never regenerated. */
class BackupFormatTest {
  private static final BackupId ID = new BackupId(100, 7);
  private static final String HEAD =
      "01020000002f6401000000730200000003000000000000000400000000000000";
  private static final String TREE =
"""
01d400000028b52ffd20d44d04000287182390cdb0068f189a55cd7880990611ef31428f6955edee79f179cf
ada6383dfd64ef2d535776c6138750448aacada595401cc627b461244763344945241215ea3ca7c5c6f4c346
64a7d91e96ca257398df0f0d2f241c141c38e0d9b53bab58eb5e170f0044e3bad502028c792c448a3a42d38a
56cdbbe002060603abcc00777a5a0e0619c010
""";

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replaceAll("\\s", "")));
  }

  @Test
  void theGoldenHeadIsReadAndWritten() {
    Head head = new Head(ID, ByteString.of("/d"), ByteString.of("s"), 2, 3, 4);
    assertThat(BackupFormat.decodeHead(ID, bytes(HEAD))).isEqualTo(head);
    assertThat(BackupFormat.encodeHead(head)).isEqualTo(bytes(HEAD));
  }

  @Test
  void theGoldenUnflushedMountsAreReadAndWritten() {
    String golden = "01 01 0500000000000000 0700000000000000 01000000 6d";
    var mounts = List.of(new AwaitedMount(new SessionId(5), ByteString.of("m"), 7));
    assertThat(BackupFormat.decodeUnflushed(bytes(golden))).isEqualTo(mounts);
    assertThat(BackupFormat.encodeUnflushed(mounts)).isEqualTo(bytes(golden));
  }

  @Test
  void theGoldenTreeIsRead() {
    var link = new Item.Link(2, FileName.of(new byte[] {-1}), 3);
    var stat =
        new Item.Stat(0104755, 16, 2, 4, 5, 6, 7, 8, new Timestamp(9, 10), new Timestamp(11, 12));
    List<Item> items =
        List.of(
            new Item.Node(
                link,
                stat,
                ByteString.of("t"),
                Map.of(ByteString.of("user.a"), ByteString.of("v")),
                Map.of(Setting.QUOTA, 13L)),
            new Item.Chunk(
                1,
                3,
                Item.Chunk.hash(ByteString.of("abc").toByteArray()),
                new Item.Range(new ObjectName(ID, 1), 50, 20, 23)),
            new Item.End(),
            link);
    assertThat(BackupFormat.decodeTree(bytes(TREE))).isEqualTo(items);
    assertThat(BackupFormat.decodeTree(BackupFormat.encodeTree(items))).isEqualTo(items);
    assertThat(BackupFormat.decodeTree(BackupFormat.encodeTree(List.of()))).isEmpty();
  }

  @Test
  void aLaterFormatIsNotTakenForDamage() {
    assertThatThrownBy(() -> BackupFormat.decodeTree(bytes("02"))).hasMessageContaining("upgrade");
  }

  @Test
  void onlyCanonicalNamesParse() {
    assertThat(ObjectName.parse("19700101T000140Z-00000007-12")).isEqualTo(new ObjectName(ID, 12));
    assertThat(List.of("notes.txt", ID + "-01", ID + "-1.bak", "19700231T000140Z-00000007-1"))
        .allMatch(name -> ObjectName.parse(name) == null);
  }

  @Test
  void packingAloneLeavesAFileUnchanged() {
    Item.Stat before = stat(5, 1, 0);
    assertThat(before.hasContentOf(stat(5, 1 + Versions.PACK_STEP, 0))).isTrue();
    assertThat(List.of(stat(6, 1, 0), stat(5, 2, 0), stat(5, 1, 1)))
        .noneMatch(before::hasContentOf);
  }

  private static Item.Stat stat(long size, long version, int nanos) {
    return new Item.Stat(0, 0, 1, 0, 0, 0, size, version, Timestamp.EPOCH, new Timestamp(0, nanos));
  }

  @Test
  void theGoldenManifestAndIndexAreRead() {
    assertThat(
            Manifest.Part.decode(bytes("011600000000016400000000000000070000000100000032000000")))
        .isEqualTo(
            new Manifest.Part(
                false,
                List.of(new Manifest.Entry(ObjectName.Kind.TREES, new ObjectName(ID, 1), 50))));
    assertThat(PathIndex.Shard.decode(bytes("01140000000200000009000000000000000100000003000000")))
        .isEqualTo(
            new PathIndex.Shard(2, List.of(new PathIndex.Entry(9, new PathIndex.Position(1, 3)))));
    assertThat(PathIndex.pathKey(PathIndex.ROOT_KEY, FileName.of("a")))
        .isEqualTo(0x35ffa2d71294121aL);
  }
}
