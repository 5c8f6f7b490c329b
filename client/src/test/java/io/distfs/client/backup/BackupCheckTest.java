package io.distfs.client.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupCheckTest {
  private static final int MIB = BackupFixture.MIB;

  private final BackupFixture site = new BackupFixture();
  private final MemoryStore store = site.store;

  @AfterEach
  void close() {
    site.close();
  }

  private List<BackupId> damaged(BackupCheck.Depth depth) {
    try (var check = new BackupCheck(store, MemoryStore.CLUSTER, site)) {
      BackupCheck.Findings findings =
          check.run(store.state().finalIn(store.id()), store.noted(BackupNote.Fact.DAMAGED), depth);
      check.record(store, findings, depth);
      assertThat(store.noted(BackupNote.Fact.DAMAGED))
          .containsExactlyInAnyOrderElementsOf(findings.damaged());
      return findings.damaged();
    }
  }

  private BackupId growAndCreate() {
    site.file(site.top, site.newName().toString(), MIB);
    return site.create().head().id();
  }

  @ParameterizedTest
  @CsvSource({
    "chunks/%s-0, true",
    "chunks/%s-0, false",
    "trees/%s-0, true",
    "trees/%s-0, false",
    "heads/%s-1, true"
  })
  void aMissingObjectDamagesOnlyTheBackupsThatNeedItUntilItIsBack(
      String object, boolean hasManifests) {
    growAndCreate();
    BackupId newer = growAndCreate();
    store.objects.keySet().removeIf(name -> !hasManifests && name.contains("manifests"));
    String name = store.find(object.formatted(newer));
    ByteString content = Objects.requireNonNull(store.objects.remove(name));
    assertThat(damaged(BackupCheck.Depth.PRESENCE)).containsExactly(newer);

    store.objects.put(name, content);
    assertThat(damaged(BackupCheck.Depth.PRESENCE)).isEmpty();
  }

  @Test
  void anIntactBackupCostsNoTreeOrChunkAndAStaleListingIsNoDamage() {
    growAndCreate();
    site.failAt("read .*(trees|chunks).*");
    assertThat(damaged(BackupCheck.Depth.PRESENCE)).isEmpty();

    site.failAt("");
    store.isListed = _ -> false;
    assertThat(damaged(BackupCheck.Depth.PRESENCE)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void alteredBytesAreUploadedAgainAndNoOthers(boolean isFoundByVerify) {
    BackupId first = growAndCreate();
    BackupId second = growAndCreate();
    store.damage.put(store.find("chunks/" + first), 5);
    if (isFoundByVerify) {
      new BackupRestore(store, second, site).verify();
      assertThat(store.note(second).has(BackupNote.Fact.DAMAGED)).isTrue();
      site.lost.clear();
    } else {
      assertThat(damaged(BackupCheck.Depth.SAMPLE)).containsExactly(first, second);
    }

    BackupCreation.Created third = site.create();

    assertThat(third.bytesUploaded()).isBetween((long) MIB, MIB + 10_000L);
    site.assertRestores(third.head().id());
    assertThat(damaged(BackupCheck.Depth.PRESENCE)).containsExactly(first, second);
  }

  @Test
  void damageThatCouldNotBeMarkedIsNotBuiltOn() {
    BackupId first = growAndCreate();
    store.damage.put(store.find("chunks"), 5);
    site.failAt("write .*");
    assertThat(damaged(BackupCheck.Depth.ALL)).containsExactly(first);
    site.failAt("");

    site.assertRestores(site.create().head().id());
  }

  @Test
  void aPartialBackupNamesItsOmissionsAndIsNeitherCompleteNorDamaged() {
    BackupId id =
        site.forge(
            writer -> {
              writer.add(BackupFixture.node(1, "unreadable", 2, FileType.REGULAR, 9));
              writer.omit("unreadable", "EIO");
              writer.add(new Item.End());
              BackupFixture.addFile(writer, 1, "fine", 3, "text");
            });
    site.lost.clear();

    assertThat(site.describe(site.restore(id))).containsOnlyKeys("fine");
    assertThat(site.lost).containsExactly("unreadable");
    assertThat(damaged(BackupCheck.Depth.ALL)).isEmpty();
    assertThat(site.list()).map(Head::isPartial).containsExactly(true);
    assertThat(store.note(id).isComplete()).isFalse();
  }
}
