package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a mount asks for the map of a small file along with its attributes. */
class MapsWithAttributesTest {
  private static final int FILES = 10;
  private static final byte[] CONTENT = TestClient.random(1, 100);

  private final ColdMount mount = new ColdMount();
  private final List<InodeId> files = new ArrayList<>();

  MapsWithAttributesTest() {
    for (int i = 0; i < FILES; i++) {
      Vfs.OpenFile file = mount.other.create("f" + i);
      mount.other.write(file, 0, CONTENT);
      mount.other.vfs.sync(file, false);
      mount.other.vfs.release(file);
      files.add(file.inode());
    }
  }

  @AfterEach
  void close() {
    mount.close();
  }

  private void beginAtLevel17() {
    mount.cluster.leases.hints = Set.of(LeasedKeepAlive.Hint.SAFE_DEFAULTS);
    mount.begin();
  }

  private byte[] read(InodeId inode) {
    Vfs.OpenFile file = mount.vfs.open(inode, 0, ColdMount.WHO);
    try {
      return mount.client.read(file, 0, CONTENT.length);
    } finally {
      mount.vfs.release(file);
    }
  }

  @Test
  void aLookupAfterAReadServesTheNextRead() {
    beginAtLevel17();
    assertThat(read(files.getFirst())).isEqualTo(CONTENT);
    mount.requests.clear();

    assertThat(read(mount.lookup(InodeId.ROOT, "f1").inode())).isEqualTo(CONTENT);

    assertThat(mount.sent(Query.class))
        .containsExactly(new Query.Lookup(InodeId.ROOT, List.of(FileName.of("f1")), 0, true));
  }

  @Test
  void aRunOfStatsWastesFewMaps() {
    beginAtLevel17();
    assertThat(read(files.getFirst())).isEqualTo(CONTENT);

    files.forEach(mount.vfs::getAttributes);

    assertThat(mount.sent(Query.GetAttributes.class))
        .hasSizeGreaterThanOrEqualTo(FILES - 1)
        .filteredOn(Query.GetAttributes::withMap)
        .hasSize(4);
  }

  @Test
  void anOlderLeaderGetsOnlyQueriesThatItKnows() {
    mount.begin();
    assertThat(read(files.getFirst())).isEqualTo(CONTENT);

    Attributes _ = mount.lookup(InodeId.ROOT, "f1");
    Attributes _ = mount.vfs.getAttributes(files.getLast());

    assertThat(mount.sent(Query.Lookup.class)).isNotEmpty().noneMatch(Query.Lookup::withMap);
    assertThat(mount.sent(Query.GetAttributes.class))
        .isNotEmpty()
        .noneMatch(Query.GetAttributes::withMap);
  }

  @Test
  void anUnusedMapDoesNotHideALaterWrite() {
    beginAtLevel17();
    assertThat(read(files.getFirst())).isEqualTo(CONTENT);
    InodeId inode = mount.lookup(InodeId.ROOT, "f1").inode();
    byte[] newer = TestClient.random(2, CONTENT.length);

    Vfs.OpenFile written = mount.other.open("f1");
    mount.other.write(written, 0, newer);
    mount.other.vfs.sync(written, false);
    mount.other.vfs.release(written);

    assertThat(mount.vfs.getAttributes(inode).size()).isEqualTo(newer.length);
    assertThat(read(inode)).isEqualTo(newer);
  }
}
