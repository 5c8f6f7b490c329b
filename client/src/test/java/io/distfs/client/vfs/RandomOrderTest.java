package io.distfs.client.vfs;

import static io.distfs.client.vfs.ColdMount.WHO;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of a large directory's files in an order that its listing does not predict. */
class RandomOrderTest {
  private static final int FILES = 3000;
  private static final int CHANGES = 200;

  private final ColdMount mount = new ColdMount();
  private final InodeId large = mount.plant(InodeId.ROOT, "large", FILES);
  private final InodeId second = mount.plant(InodeId.ROOT, "second", FILES);
  private final List<String> names =
      new Random(1).ints(0, FILES).distinct().limit(CHANGES).mapToObj(i -> "f" + i).toList();

  @BeforeEach
  void begin() {
    mount.begin();
    mount.clock.run(0); // no pause ends the run, and no lease expires
  }

  @AfterEach
  void close() {
    mount.close();
  }

  @Test
  void chmodsShareTheirCommandsInOneDirectoryAfterAnother() {
    for (InodeId directory : List.of(large, second)) {
      assertThat(commands(() -> names.forEach(name -> chmod(directory, name))))
          .isLessThanOrEqualTo(CHANGES / 10);
    }
    mount.clock.run(1); // the other client recalls the leases
    assertThat(names)
        .allMatch(name -> (mount.other.vfs.lookup(large, FileName.of(name)).mode() & 0777) == 0600);
  }

  @Test
  void unlinksShareTheirCommands() {
    assertThat(commands(() -> names.forEach(this::unlink))).isLessThanOrEqualTo(CHANGES / 10);
    mount.clock.run(1); // the other client recalls the leases
    assertThat(mount.other.names(large))
        .hasSize(FILES - CHANGES)
        .doesNotContainAnyElementsOf(names);
  }

  @Test
  void aClaimThatWasHardlyUsedIsNotRepeated() {
    names.subList(0, 10).forEach(name -> chmod(large, name));
    assertThat(mount.sent(Query.GetInodes.class)).isNotEmpty();

    mount.requests.clear();
    names.subList(0, 20).forEach(name -> chmod(second, name));
    assertThat(mount.sent(Query.GetInodes.class)).isEmpty();
  }

  private int commands(Runnable changes) {
    int before = mount.cluster.mutations.get();
    changes.run();
    mount.vfs.syncAll();
    return mount.cluster.mutations.get() - before;
  }

  private void chmod(InodeId directory, String name) {
    var _ =
        mount.vfs.setAttributes(
            mount.lookup(directory, name).inode(), AttributeChange.ofMode(0600), WHO);
  }

  private void unlink(String name) {
    var _ = mount.lookup(large, name);
    mount.vfs.unlink(large, FileName.of(name), WHO);
  }
}
