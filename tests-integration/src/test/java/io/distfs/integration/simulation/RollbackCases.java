package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.ClassChanges.STORE;
import static io.distfs.integration.simulation.OldImage.AGE;
import static io.distfs.integration.simulation.OldImage.DAY;
import static io.distfs.integration.simulation.OldImage.ROUND;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distfs.server.offload.StoreContext;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SnapshotSchedule;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ObjectRequest;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.store.StoreOptions;
import io.distfs.shared.store.StoreRequest;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Each way in which a cluster changes a bucket, against metadata that was rolled back. A case is a
 * public method, which {@link RollbackMain} runs on a new cluster that has the file "old" in a
 * store.
 */
record RollbackCases(StoreRig real) {
  private static final Duration HOURS = Duration.ofHours(2);
  private static final Store OTHER_NAME =
      new Store(new StorageClass.InStore("other"), STORE.access(), STORE.prefix());

  /** The other cases have one. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface ThreeServers {}

  /** Takes an image, lets the cluster go on and stop, and boots the image. */
  private StoreRig rollBack() {
    long image = real.image();
    real.upload("new");
    real.stop();
    return real.boot(image);
  }

  /** The image frees an object, by itself or through a user, and must not delete it. */
  private void assertFreedObjectStays(Consumer<StoreRig> freeing) {
    StoreRig image = rollBack();
    Map<String, ByteString> before = real.objects();
    freeing.accept(image);
    image.runFor(HOURS);
    image.runFor(HOURS);
    assertThat(image.queued()).isNotEmpty();
    assertThat(image.objects()).isEqualTo(before);
  }

  @ThreeServers
  public void scrubOfAnImageDeletesNothingAndLeavesTheOriginalUnfenced() {
    StoreRig image = rollBack();
    Map<String, ByteString> before = real.objects();
    image.runFor(DAY);
    assertThat(image.isBehind()).isTrue();
    assertThat(image.scrub().detail()).contains("1 objects checked", "0 deleted", "is behind");
    image.stop();
    assertThat(image.objects()).isEqualTo(before);

    real.restart();
    real.assertReadable("old", "new");
    real.upload("newer");
    assertThat(real.isBehind()).isFalse();
  }

  public void deletionThatWasQueuedInTheImageWaits() {
    real.remove("old");
    Cluster.awaitTrue(() -> !real.queued().isEmpty(), "the queue");
    assertFreedObjectStays(_ -> {});
  }

  public void removalInAnImageDeletesNothing() {
    assertFreedObjectStays(image -> image.remove("old"));
  }

  public void trashPurgeOfAnImageDeletesNothing() {
    real.set(Setting.TRASH, 7);
    real.remove("old");
    Cluster.sleep(ROUND);
    assertThat(real.queued()).isEmpty();
    assertFreedObjectStays(_ -> {});
  }

  public void snapshotRetentionOfAnImageDeletesNothing() {
    real.set(
        Setting.SNAPSHOTS, new SnapshotSchedule(0).with(SnapshotSchedule.Period.DAILY, 1).packed());
    Cluster.sleep(ROUND);
    real.remove("old");
    Cluster.sleep(ROUND);
    assertThat(real.queued()).isEmpty();
    assertFreedObjectStays(_ -> {});
  }

  public void compactionInAnImageDeletesNothing() {
    real.onMount(
        kernel ->
            real.mutate(
                new Mutation.PunchHole(
                    kernel.requireEntry(InodeId.ROOT, "old"),
                    0,
                    StoreRig.FILE_BYTES / 4 * 3,
                    real.cluster.witness.facts().lastTime())));
    assertThat(real.queued()).isEmpty();
    assertFreedObjectStays(image -> image.run(Operation.COMPACT));
  }

  @ThreeServers
  public void deduplicationInAnImageDeletesNothing() {
    // While the original lacks a replica its duplicate stays queued, so both reach the store.
    SimulatedServer follower =
        real.cluster.servers.stream()
            .filter(server -> !server.equals(real.cluster.leader()))
            .findFirst()
            .orElseThrow();
    follower.kill();
    real.set(Setting.DEDUP, 1);
    real.write("original");
    real.write("duplicate", "original");
    real.begin(Operation.MIGRATE_NOW);
    long beforeMerge = real.lastImageWithEmptyQueue();
    follower.start();
    real.upload("new");
    real.stop();

    Map<String, ByteString> before = real.objects();
    StoreRig image = real.boot(beforeMerge);
    image.runFor(HOURS);
    image.runFor(HOURS);
    assertThat(image.objects()).isEqualTo(before);
    assertThat(image.queued()).isNotEmpty();
  }

  public void migrationBackInAnImageDeletesNothing() {
    assertFreedObjectStays(
        image -> {
          image.set(Setting.CLASS, StorageClass.REPLICAS.number());
          assertThat(image.run(Operation.MIGRATE_NOW).state()).isEqualTo(JobProgress.State.DONE);
        });
  }

  public void imageUploadsNothing() {
    StoreRig image = rollBack();
    Map<String, ByteString> before = real.objects();
    image.write("other");
    assertThat(image.run(Operation.MIGRATE_NOW).detail()).contains("is behind store cold");
    assertThat(image.objects()).isEqualTo(before);
  }

  public void removingTheStoreInAnImageDeletesNothing() {
    StoreRig image = rollBack();
    Map<String, ByteString> before = real.objects();
    image.set(Setting.CLASS, Setting.INHERIT);
    image.remove("old");
    Cluster.awaitTrue(() -> !image.queued().isEmpty(), "the queue");
    assertThat(image.run(new StoreRequest.Remove(STORE.id())).detail())
        .contains("Removed", "could not be deleted");
    assertThat(image.objects()).isEqualTo(before);
  }

  @ThreeServers
  public void noServerOfAnImageChangesABackup() {
    String name = ObjectRequest.directory(real.id()) + "heads/1-0";
    for (SimulatedServer server : real.cluster.servers) {
      Object _ = real.send(server, new ObjectRequest.Write(name)).join();
    }
    StoreRig image = rollBack();
    Map<String, ByteString> before = real.objects();
    for (SimulatedServer server : image.cluster.servers) {
      for (ObjectRequest change :
          List.of(new ObjectRequest.Delete(name), new ObjectRequest.Write(name + "1"))) {
        PlatformContract.assertFails(image.send(server, change), Errno.EPERM);
      }
      CompletableFuture<?> read = image.send(server, new ObjectRequest.Read(name, null, 0, 0, 0));
      assertThat(read.join()).isNotNull();
    }
    assertThat(image.objects()).containsKey(STORE.key(name)).isEqualTo(before);
  }

  @ThreeServers
  public void imageWhoseLogOvertakesTheRecordUnseenStaysBehindUnderEveryLeader() {
    long taken = real.image();
    real.upload("new");
    real.stop();
    Map<String, ByteString> before = real.objects();
    real.bucket.outages.add(Errno.EHOSTDOWN);
    StoreRig image = real.boot(taken);
    while (image.image() < real.image() + 10) {
      image.set(Setting.PACK, 1);
    }
    image.kill();
    real.bucket.outages.clear();
    image.restart();
    image.runFor(DAY);
    assertThat(image.isBehind()).isTrue();

    Objects.requireNonNull(image.cluster.leader()).kill();
    image.runFor(DAY);
    assertThat(image.isBehind()).isTrue();
    assertThat(image.objects()).isEqualTo(before);
  }

  public void imageFromJustBeforeTheLastUploadAndACrashIsBehind() {
    real.write("new");
    long taken = real.image();
    assertThat(real.run(Operation.MIGRATE_NOW).state()).isEqualTo(JobProgress.State.DONE);
    real.kill();
    assertBehind(real.boot(taken));
  }

  public void imageFromBeforeAChangeWithoutUploadsIsBehind() {
    Cluster.sleep(ROUND);
    long taken = real.image();
    real.mutate(new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of("keeps-old")));
    Cluster.sleep(Duration.ofSeconds(30));
    real.kill();
    assertBehind(real.boot(taken));
  }

  public void imageFromJustBeforeAnOrderlyStopIsBehind() {
    long taken = real.image();
    real.stop();
    assertBehind(real.boot(taken));
  }

  private static void assertBehind(StoreRig image) {
    Cluster.sleep(ROUND);
    assertThat(image.isBehind()).isTrue();
  }

  public void copyOfTheNewestStateThatIsOnlyReadDoesNotFenceTheOriginal() {
    real.stop();
    String newest = real.records().lastKey();
    StoreRig copy = real.boot(real.image());
    copy.assertReadable("old");
    copy.runFor(HOURS);
    assertThat(copy.isBehind()).isFalse();
    copy.stop();
    assertThat(copy.records()).containsOnlyKeys(newest);
  }

  public void lateRecordOfAFormerLeaderHidesNoNewerOneAndFencesNobody() {
    Map<String, ByteString> late = real.records();
    long taken = real.image();
    real.upload("new");
    real.upload("newer");
    real.stop();
    assertThat(real.records().keySet()).doesNotContainAnyElementsOf(late.keySet());
    real.bucket.objects.putAll(late);
    StoreRig image = real.boot(taken);
    assertBehind(image);
    image.kill();

    real.restart();
    Cluster.sleep(ROUND);
    assertThat(real.isBehind()).isFalse();
    assertThat(real.records().keySet()).doesNotContainAnyElementsOf(late.keySet());
  }

  public void imageThatAStaleListingHasLetPassIsStoppedByTheNextOne() {
    Map<String, ByteString> stale = real.records();
    long taken = real.image();
    real.upload("new");
    real.stop();
    Map<String, ByteString> before = real.objects();
    Map<String, ByteString> newest = real.records();
    real.bucket.objects.keySet().removeAll(newest.keySet());
    real.bucket.objects.putAll(stale);
    StoreRig image = real.boot(taken);
    Cluster.sleep(ROUND);
    while (image.image() < real.image() + 10) {
      image.mutate(new Mutation.NoteReads(List.of()));
    }
    image.remove("old");
    Cluster.awaitTrue(() -> !stale.keySet().containsAll(image.records().keySet()), "its record");
    real.bucket.objects.putAll(newest);
    image.runFor(DAY);
    assertThat(image.isBehind()).isTrue();
    assertThat(image.objects()).containsAllEntriesOf(before);
  }

  public void resumedImageWorksAgainKeepsTheNewerObjectsAndFencesTheOriginal() {
    StoreRig image = rollBack();
    Map<String, ByteString> blocks = real.objects();
    blocks.keySet().removeIf(ClassChanges::isProgressRecord);
    assertThat(image.run(new StoreRequest.Resume(STORE.id())).detail()).startsWith("Resumed");
    assertThat(image.run(new StoreRequest.Resume(STORE.id())).detail()).contains("not behind");
    image.upload("other");
    image.stop();
    image.restart();
    image.runFor(AGE);
    image.runFor(DAY);
    assertThat(image.isBehind()).isFalse();
    assertThat(image.objects()).containsAllEntriesOf(blocks);
    assertThat(image.scrub().detail()).contains("1 deleted");
    image.stop();

    real.restart();
    assertBehind(real);
  }

  public void withoutARecordNoLeakIsDeletedUnasked() {
    long taken = real.image();
    real.upload("new");
    real.stop();
    real.bucket.objects.keySet().removeIf(ClassChanges::isProgressRecord);
    Map<String, ByteString> before = real.objects();
    StoreRig image = real.boot(taken);
    image.runFor(DAY);
    assertThat(image.objects()).isEqualTo(before);

    image.upload("other"); // its own first record proves nothing about older objects
    image.stop();
    image.restart();
    image.runFor(AGE);
    image.runFor(DAY);
    assertThat(image.records()).isNotEmpty();
    assertThat(image.objects()).containsAllEntriesOf(before);
  }

  public void bucketWithoutARecordGetsItsLeaksDeletedOnceAScrubHasKnownAllObjects() {
    real.stop();
    real.bucket.objects.keySet().removeIf(ClassChanges::isProgressRecord);
    real.restart();
    real.runFor(AGE);
    String leak = real.leak();
    real.runFor(AGE);
    real.runFor(DAY);
    assertThat(real.objects()).doesNotContainKey(leak);
    real.assertReadable("old");
  }

  public void leakGetsItsGracePeriodAndEachDeletionIsLogged() {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(StoreContext.class);
    logger.setLevel(Level.INFO);
    logger.addAppender(log);
    String leak = real.leak();
    real.runFor(AGE);
    real.remove("old");
    Cluster.awaitTrue(() -> !real.queued().isEmpty(), "the queue");
    String freed = real.queued().getFirst();
    real.runFor(DAY.minus(HOURS));
    assertThat(real.objects()).containsKey(leak).doesNotContainKey(freed);
    real.runFor(HOURS);
    assertThat(real.objects()).doesNotContainKey(leak);
    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "deleted 1 freed objects in store cold: " + freed.substring(STORE.key("").length()),
            "deleted 1 leaked objects in store cold: " + leak.substring(STORE.key("").length()));
    logger.detachAppender(log);
  }

  public void fullBucketCanBeEmptiedAndIsReportedButIsNoRollback() {
    real.bucket.isFull = true;
    real.remove("old");
    Cluster.awaitTrue(() -> !real.queued().isEmpty(), "the queue");
    real.runFor(HOURS);
    assertThat(real.objects()).isEqualTo(real.records());
    real.runFor(HOURS);
    assertThat(real.healthCodes()).contains("MAINTENANCE_FAILED");
    assertThat(real.scrub().state()).isEqualTo(JobProgress.State.DONE);

    real.kill();
    real.bucket.isFull = false;
    real.restart();
    real.upload("new");
    assertThat(real.healthCodes()).doesNotContain("MAINTENANCE_FAILED", "CLUSTER_BEHIND_STORE");
  }

  public void migrationRightAfterTheCredentialsAreCorrectedMeetsNoOutage() {
    for (int round = 0; round < 5; round++) {
      String name = "file" + round;
      real.write(name);
      real.bucket.outages.add(Errno.EACCES);
      Cluster.awaitTrue(() -> real.healthCodes().contains("STORE_UNAVAILABLE"), "the outage");
      Cluster.sleep(Duration.ofMillis(200L * round)); // to cover the monitor's period
      real.bucket.outages.clear();
      var update =
          new StoreRequest.Update(
              STORE.id(), "", "", new StoreCredentials(name, name), StoreOptions.Change.NONE);
      assertThat(real.run(update).detail()).startsWith("Updated");
      List<JobProgress> reports = real.follow(Operation.MIGRATE_NOW);
      assertThat(reports).map(JobProgress::detail).noneMatch(text -> text.contains("unavailable"));
      assertThat(reports.getLast().state()).isEqualTo(JobProgress.State.DONE);
    }
  }

  public void backupWriteAfterAFreshCheckDoesNotWaitForARecord() {
    real.write("new");
    Cluster.sleep(ROUND);
    SimulatedServer server = real.cluster.servers.getFirst();
    String name = ObjectRequest.directory(real.id()) + "heads/1-0";
    Object _ = real.send(server, new ObjectRequest.Write(name)).join();
    real.bucket.holdsRecords = true;
    real.begin(Operation.MIGRATE_NOW);
    Cluster.awaitTrue(() -> real.bucket.heldRecords > 0, "a record");
    CompletableFuture<?> write = real.send(server, new ObjectRequest.Write(name + "1"));
    Cluster.sleep(ROUND);
    assertThat(write).isCompleted();

    CompletableFuture<?> late = real.send(server, new ObjectRequest.Write(name + "2"));
    Cluster.sleep(ROUND);
    assertThat(late).as("a write that needs a new check").isNotDone();
    real.bucket.holdsRecords = false;
    Object _ = late.join();
  }

  public void clockThatIsSetBackIsNoRollback() {
    real.stop();
    real.cluster.skip(AGE.negated());
    real.restart();
    real.upload("new");
    long taken = real.image();
    real.upload("newer");
    real.stop();
    real.restart();
    real.upload("newest");
    assertThat(real.isBehind()).isFalse();
    real.stop();
    assertBehind(real.boot(taken));
  }

  public void removedStoreLeavesNoRecordAndCanBeAddedAgain() {
    real.set(Setting.CLASS, Setting.INHERIT);
    real.remove("old");
    Cluster.awaitTrue(() -> !real.queued().isEmpty(), "the queue");
    assertThat(real.run(new StoreRequest.Remove(STORE.id())).detail())
        .isEqualTo("Removed store cold.");
    assertThat(real.objects()).isEmpty();
    assertThat(real.run(new StoreRequest.Add(STORE)).detail()).startsWith("Added");
    real.set(Setting.CLASS, STORE.id().number());
    real.upload("new");
    assertThat(real.isBehind()).isFalse();
  }

  public void imageFromBeforeTheStoreWasAddedCannotAddItUnnoticed() {
    real.stop();
    Map<String, ByteString> before = real.objects();
    StoreRig image = real.boot(1);
    assertThat(image.run(new StoreRequest.Add(STORE)).detail()).contains("newer metadata");
    assertThat(image.objects()).isEqualTo(before);
  }

  public void imageFromBeforeTheStoreCannotAddItWhenItsLogHasCaughtUp() {
    real.stop();
    assertCannotAdd(real.boot(1), STORE, OTHER_NAME);
  }

  public void imageCannotRemoveTheStoreAndAddItAgain() {
    StoreRig image = rollBack();
    image.removeStore();
    assertCannotAdd(image, STORE, OTHER_NAME);
    image.stop();

    real.restart();
    real.upload("newer");
    real.assertReadable("old", "new");
  }

  public void imageCannotAddTheBucketUnderASecondName() {
    StoreRig image = rollBack();
    assertCannotAdd(image, OTHER_NAME);
    assertThat(image.run(new StoreRequest.Add(STORE)).detail()).startsWith("Added"); // a retry
    assertBehind(image);
  }

  public void storeOfTheSameNameElsewhereDoesNotVouchForTheBucket() {
    real.stop();
    StoreRig image = real.boot(1);
    Store elsewhere = new Store(STORE.id(), STORE.access(), "elsewhere");
    assertThat(image.run(new StoreRequest.Add(elsewhere)).detail()).startsWith("Added");
    Cluster.sleep(ROUND);
    assertCannotAdd(image, OTHER_NAME);
  }

  private void assertCannotAdd(StoreRig image, Store... stores) {
    Map<String, ByteString> before = real.objects();
    before.keySet().removeIf(key -> !key.startsWith(STORE.key("")));
    while (image.image() < real.image() + 10) {
      image.set(Setting.PACK, 1);
    }
    for (Store store : stores) {
      JobProgress refusal = image.run(new StoreRequest.Add(store));
      assertThat(refusal.state()).isEqualTo(JobProgress.State.FAILED);
      assertThat(refusal.detail()).contains("newer metadata").doesNotContain("another name");
    }
    assertThat(image.objects().tailMap(STORE.key("")).headMap(STORE.key("~"))).isEqualTo(before);
  }

  public void currentClusterCanRepeatAnAddAndAddItsBucketUnderASecondName() {
    for (Store store : List.of(STORE, OTHER_NAME, OTHER_NAME, STORE)) {
      assertThat(real.run(new StoreRequest.Add(store)).detail()).startsWith("Added");
      Cluster.sleep(ROUND);
    }
    real.upload("new");
    assertThat(real.isBehind()).isFalse();
  }

  public void storeThatWasRemovedInAnOutageCanBeAddedOnceItsRecordsAreDeleted() {
    real.bucket.outages.add(Errno.EHOSTDOWN);
    real.removeStore();
    real.bucket.outages.clear();
    String records = STORE.key(real.id() + "/progress/cold.");
    assertThat(real.run(new StoreRequest.Add(STORE)).detail()).contains(records + "*");

    real.bucket.objects.keySet().removeIf(key -> key.startsWith(records));
    Map<String, ByteString> left = real.objects();
    assertThat(real.run(new StoreRequest.Add(STORE)).detail()).startsWith("Added");
    real.runFor(AGE);
    real.runFor(DAY);
    assertThat(real.isBehind()).isFalse();
    assertThat(left).isNotEmpty();
    assertThat(real.objects()).containsAllEntriesOf(left);
  }

  public void backupScheduleOfAnImageDeletesNothing() {
    real.schedule(InodeId.ROOT, "daily:1");
    BackupId _ = real.awaitBackupBeyond(List.of());
    StoreRig image = rollBack();
    Map<String, ByteString> before = real.objects();

    image.runFor(DAY);
    image.runFor(DAY);

    assertThat(image.objects()).isEqualTo(before);
    assertThat(image.healthCodes()).contains("BACKUP_OVERDUE");
  }
}
