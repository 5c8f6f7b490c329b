package io.distfs.client.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupRoundTripTest {
  private static final int MIB = BackupFixture.MIB;

  private final BackupFixture site = new BackupFixture();
  private final MemoryStore store = site.store;

  @AfterEach
  void close() {
    site.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void eachBackupRestoresWhicheverOthersAreDeleted(int seed) {
    Random random = new Random(seed);
    List<InodeId> directories = new ArrayList<>(List.of(site.top));
    List<InodeId> files = new ArrayList<>(List.of(site.file(site.top, "empty", 0)));
    Map<BackupId, Object> expected = new LinkedHashMap<>();
    for (int step = 1; step <= 80; step++) {
      InodeId directory = directories.get(random.nextInt(directories.size()));
      InodeId file = files.get(random.nextInt(files.size()));
      switch (random.nextInt(6)) {
        case 0 -> directories.add(site.files.makeDirectory(directory, site.newName()));
        case 1 -> files.add(site.file(directory, "f" + step, random.nextInt(100_000)));
        case 2 ->
            site.files.mutate(new Mutation.Link(file, directory, site.newName(), Credentials.ROOT));
        case 3 ->
            site.client
                .vfs()
                .setAttributes(
                    file,
                    new AttributeChange(06755, step, step, random.nextLong(2L * MIB), null, null),
                    Credentials.ROOT);
        default ->
            site.write(file, random.nextInt(2 * MIB), random.nextInt(1 << random.nextInt(21)));
      }
      if (step % 20 == 0) {
        expected.put(site.create().head().id(), site.describe(site.top));
      }
    }
    List<BackupId> ids = new ArrayList<>(expected.keySet());
    Collections.shuffle(ids, random);
    for (BackupId id : ids) {
      assertThat(site.describe(site.restore(id))).isEqualTo(expected.get(id));
      site.delete(id);
    }
    assertThat(store.objects).isEmpty();
  }

  @Test
  void aFileWithSeveralPagesOfExtentsKeepsItsHoles() {
    Vfs.OpenFile file = site.client.create(site.top, FileName.of("f"), 0644);
    for (long index = 0; index < SourceWalk.CHUNKS_PER_OPEN + 100; index++) {
      site.files.write(file, 500 * index, ByteString.of(("data" + index).repeat(9)));
    }
    site.files.close(file);
    site.assertRestores(site.create().head().id());
  }

  @Test
  void unchangedFilesAreNotReadAndUnchangedChunksNotUploaded() {
    for (int index = 0; index < 50; index++) {
      site.file(site.top, "f" + index, 1000);
    }
    InodeId large = site.file(site.top, "large", 3 * MIB);
    BackupId first = site.create().head().id();
    site.write(large, MIB, 1);
    int queries = site.cluster.queries.get();
    BackupCreation.Created second = site.create();
    assertThat(site.cluster.queries.get() - queries).isLessThan(20);
    assertThat(second.parent()).isEqualTo(first);
    assertThat(second.bytesUploaded()).isLessThan(MIB + 10_000);
    site.assertRestores(second.head().id());
  }

  @Test
  void equalDataIsUploadedOnceAlsoAcrossCheckpoints() {
    byte[] image = new byte[17 * MIB];
    new Random(7).nextBytes(image);
    for (String name : List.of("a", "b")) {
      Vfs.OpenFile file = site.client.create(site.top, FileName.of(name), 0644);
      site.files.write(file, 0, ByteString.wrap(image));
      site.files.close(file);
    }

    BackupCreation.Created created = site.create();

    assertThat(created.head().trees()).isGreaterThan(1);
    assertThat(created.bytesUploaded()).isLessThan(18L * MIB);
    site.assertRestores(created.head().id());
  }

  @Test
  void aBackupFromTheFutureIsNotTheParentOfAllLaterOnes() {
    BackupId present = site.create().head().id();
    var future = new BackupId(present.seconds() + 86_400, 0);
    store.records.put(future, new BackupRecord(store.id(), future, site.top, 1, true));

    assertThat(site.create().parent()).isEqualTo(present);
  }

  @Test
  void missingAndTruncatedObjectsOfTheParentAreUploadedAgain() {
    site.file(site.top, "f", 5 * MIB);
    site.create();
    store.objects.remove(store.find("chunks"));
    store.objects.put(store.find("chunks"), ByteString.of("short"));
    site.assertRestores(site.create().head().id());
    assertThat(site.notices).hasSize(1);
  }

  @Test
  void aFailedCreationResumesWithinAFile() {
    site.file(site.top, "f", 22 * MIB);
    site.failAt("write .*chunks.*-5");
    assertThatThrownBy(site::create).hasMessageContaining("did not finish");
    assertThat(site.list()).map(Head::isComplete).containsExactly(false);
    site.failAt("");
    BackupCreation.Created resumed = site.create();
    assertThat(resumed.bytesUploaded()).isLessThan(6L * MIB);
    assertThat(site.list()).containsExactly(resumed.head());
    site.assertRestores(resumed.head().id());
  }

  @Test
  void damageCostsOnlyTheFilesThatItHits() {
    site.file(site.top, "a", 200_000);
    InodeId hit = site.file(site.top, "b", 2 * MIB);
    site.files.mutate(new Mutation.Link(hit, site.top, FileName.of("link"), Credentials.ROOT));
    site.file(site.top, "c", 200_000);
    BackupId id = site.create().head().id();
    store.damage.put(store.find("chunks"), 2 * MIB);
    assertThat(site.describe(site.restore(id))).containsOnlyKeys("a", "c");
    assertThat(site.lost).containsExactly("b", "link");
  }

  @Test
  void aDamagedHeadAndTreeLeaveTheOtherEntries() {
    site.file(site.top, "a", 18 * MIB);
    site.file(site.top, "b", 10);
    BackupId id = site.create().head().id();
    store.damage.put(store.find("trees"), 0);
    store.damage.put(store.find("heads/" + ObjectName.completeHead(id)), 0);
    String substitute = DirectoryPaths.substitute(site.top.value());
    assertThat(site.describe(site.restore(id))).containsOnlyKeys(substitute, substitute + "/b");
    assertThat(site.lost).hasSize(2);
  }

  @Test
  void anOutageIsNoDamage() {
    site.file(site.top, "f", 10);
    BackupId id = site.create().head().id();
    for (String kind : List.of("heads", "trees", "chunks")) {
      site.failAt("read .*" + kind + ".*");
      assertThatThrownBy(() -> site.restore(id)).hasMessageContaining("outage");
    }
    assertThat(site.lost).isEmpty();
  }

  @Test
  void whatHasTheFlagNodumpIsLeftOutOnRequest() {
    site.file(site.top, "kept", 10);
    InodeId cache = site.files.makeDirectory(site.top, FileName.of("cache"));
    site.file(cache, "below", 10);
    site.files.mutate(new Mutation.SetFlags(cache, InodeFlags.NO_DUMP, Credentials.ROOT));

    assertThat(
            site.describe(
                site.restore(site.create(BackupCreation.Option.EXCLUDE_NODUMP).head().id())))
        .containsOnlyKeys("kept");
    site.assertRestores(site.create().head().id());
  }

  @Test
  void attemptsThatKeepFailingDoNotPileUp() {
    site.file(site.top, "f", 10);
    site.failAt("write .*chunks.*");
    for (int attempt = 0; attempt < 9; attempt++) {
      assertThatThrownBy(site::create).hasMessageContaining("did not finish");
    }

    assertThat(site.list()).hasSize(5);
  }
}
