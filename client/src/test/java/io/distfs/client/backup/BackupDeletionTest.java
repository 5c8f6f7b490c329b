package io.distfs.client.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupRecord;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BackupDeletionTest {
  private final BackupFixture site = new BackupFixture();
  private final MemoryStore store = site.store;

  @AfterEach
  void close() {
    site.close();
  }

  private BackupId growAndCreate() {
    site.file(site.top, site.newName().toString(), 10);
    return site.create().head().id();
  }

  @Test
  void aBackupThatTheListingOmitsKeepsItsData() {
    BackupId older = growAndCreate();
    BackupId newer = growAndCreate();
    store.isListed = name -> !name.contains(newer.toString());
    site.delete(older);
    site.assertRestores(newer);
  }

  @Test
  void anOmittedBackupThroughAnotherStoreOfTheBucketKeepsItsData() {
    BackupId older = growAndCreate();
    BackupId newer = growAndCreate();
    store.records.computeIfPresent(
        newer,
        (_, old) ->
            new BackupRecord(
                new StorageClass.InStore("alias"), newer, old.directory(), old.trees(), true));
    store.isListed = name -> !name.contains(newer.toString());
    site.delete(older);
    site.assertRestores(newer);
  }

  @Test
  void damagedBackupsStopTheSweepButCanBeDeleted() {
    BackupId older = growAndCreate();
    BackupId newer = growAndCreate();
    store.damage.put(store.find("trees/" + older), 0);
    store.damage.put(store.find("trees/" + newer), 0);
    store.objects.keySet().removeIf(name -> name.contains("manifests"));
    assertThatThrownBy(() -> site.delete(older)).hasMessageContaining(newer.toString());
    assertThat(store.objects.keySet()).filteredOn(name -> name.contains("chunks")).hasSize(2);
    site.delete(newer);
    site.delete(older);
    assertThat(store.objects).isEmpty();
  }

  @Test
  void severalBackupsAreDeletedWithoutReadingATree() {
    List<BackupId> old = List.of(growAndCreate(), growAndCreate());
    BackupId newest = growAndCreate();

    site.failAt("read .*trees.*");
    new BackupDeletion(store, new SessionId(-1)).run(old);
    site.failAt("");

    assertThat(site.list()).map(Head::id).containsExactly(newest);
    site.assertRestores(newest);
  }

  @Test
  void aBackupWithoutARecordKeepsItsDataThoughItsHeadIsNotListed() {
    BackupId older = growAndCreate();
    BackupId newer = growAndCreate();
    store.records.remove(newer);
    store.isListed = name -> !name.contains("heads/" + newer);

    new BackupDeletion(store, new SessionId(-1)).prune(List.of(older));

    site.assertRestores(newer);
  }

  @Test
  void anObjectThatCannotBeDeletedHoldsUpNoOtherAndALaterPruningRemovesIt() {
    BackupId id = growAndCreate();
    site.failAt("delete .*trees.*");
    assertThatThrownBy(() -> site.delete(id)).hasMessageContaining("outage");
    assertThat(store.bytes("chunks")).isZero();

    site.failAt("");
    new BackupDeletion(store, new SessionId(-9)).prune(List.of());
    assertThat(store.objects).isEmpty();
  }

  @Test
  void aHeadThatArrivesAfterItsDeletionIsNotComplete() {
    BackupId id = growAndCreate();
    String name = store.find("heads/" + ObjectName.completeHead(id));
    ByteString head = Objects.requireNonNull(store.objects.get(name));
    site.delete(id);
    store.objects.put(name, head);
    assertThat(site.list()).map(Head::isComplete).containsExactly(false);
  }

  @Test
  void aPausedDeletionSparesWhatIsCreatedMeanwhile() {
    pauseAtEachRequest(site::delete, _ -> growAndCreate());
  }

  @Test
  void aPausedCreationOutlivesItsParentOrFails() {
    pauseAtEachRequest(_ -> growAndCreate(), site::delete);
  }

  @Test
  void aPausedCreationThatIsDeletedDoesNotComeBack() {
    pauseAtEachRequest(_ -> growAndCreate(), _ -> deleteAll());
  }

  /** Both get an existing backup. The second takes the lock while the first is paused. */
  private void pauseAtEachRequest(Consumer<BackupId> paused, Consumer<BackupId> meanwhile) {
    AtomicInteger left = new AtomicInteger();
    for (int request = 1; left.get() <= 0; request++) {
      BackupId existing = growAndCreate();
      left.set(request);
      store.before =
          _ -> {
            if (left.decrementAndGet() == 0) {
              meanwhile.accept(existing);
            }
          };
      try {
        paused.accept(existing);
      } catch (FsException e) {
        assertThat(e.errno()).isEqualTo(Errno.ENOLCK);
      }
      store.before = _ -> {};
      site.list().stream()
          .filter(Head::isComplete)
          .forEach(head -> new BackupRestore(store, head.id(), site).verify());
      assertThat(site.lost).as("paused at request %d", request).isEmpty();
      deleteAll();
    }
    assertThat(store.objects).isEmpty();
  }

  private void deleteAll() {
    site.list().forEach(head -> site.delete(head.id()));
  }
}
