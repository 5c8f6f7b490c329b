package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.backup.bucket.ReadOnlyBucket;
import io.distfs.client.backup.BackupBucket;
import io.distfs.client.backup.BackupCatalog;
import io.distfs.client.backup.BackupListener;
import io.distfs.client.backup.BackupRestore;
import io.distfs.client.backup.Head;
import io.distfs.client.backup.Totals;
import io.distfs.client.vfs.Vfs;
import io.distfs.rules.row.BackupTable;
import io.distfs.rules.row.StoreTable;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.offload.Bucket;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups that the cluster makes, prunes and checks by itself. */
@InSimulatedTime
class BackupScheduleTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir private Path directory;
  private final List<String> lost = new ArrayList<>();

  private final BackupListener listener =
      new BackupListener() {
        @Override
        public void progress(long files, long bytes) {}

        @Override
        public void notice(String message) {}

        @Override
        public void lost(String path) {
          lost.add(path);
        }

        @Override
        public void omitted(String path, String cause) {
          lost.add(path);
        }
      };

  private StoreRig start(SimulatedNetwork network, int servers) {
    var scenario =
        new Scenario(
            Map.of(
                Scenario.Knob.SERVERS,
                servers,
                Scenario.Knob.REPLICAS,
                servers,
                Scenario.Knob.REMOTE,
                1),
            List.of(new Step(0, Action.SET_CLASS, 0, 0, 0)));
    return StoreRig.startEmpty(
        new Cluster(
            network.simulator, scenario, directory, new Coverage(false), () -> ServerParts.USUAL));
  }

  private static BackupBucket bucket(StoreRig rig) {
    return ReadOnlyBucket.over(
        new Bucket(ClassChanges.STORE, rig.bucket),
        Objects.requireNonNull(new StoreTable(rig.cluster.witness.rows()).key()),
        _ -> {});
  }

  private static List<BackupId> ids(StoreRig rig) {
    return rig.backups().stream().map(BackupNote::id).toList();
  }

  private static void awaitHealth(StoreRig rig, String... codes) {
    Cluster.awaitNone(
        () -> {
          List<String> found =
              rig.healthCodes().stream()
                  .filter(code -> code.matches("BACKUP_.*|STORE_.*|MAINTENANCE_FAILED"))
                  .distinct()
                  .sorted()
                  .toList();
          return found.equals(List.of(codes)) ? null : List.of(codes) + " in place of " + found;
        });
  }

  private void assertRestores(StoreRig rig, BackupId id, String name, String content) {
    Path target = directory.resolve("extracted");
    Totals _ = new BackupRestore(bucket(rig), id, listener).extract(target);
    assertThat(target.resolve(name))
        .as("%s in %s", name, id)
        .hasBinaryContent(StoreRig.content(content));
    Cluster.delete(target);
  }

  @Test
  void sixtyDaysOfTroubleKeepWhatThePolicySaysAndEachRestores(SimulatedNetwork network) {
    StoreRig rig = start(network, 3);
    rig.write("fixed");
    rig.write("daily", "0. day");
    rig.schedule(InodeId.ROOT, "daily:7,monthly:3");
    NavigableMap<BackupId, String> expected =
        new TreeMap<>(Map.of(rig.awaitBackupBeyond(List.of()), "0. day"));
    for (int day = 1; day <= 60; day++) {
      rig.write("daily", day + ". day");
      passDay(rig, day);
      if (day % 17 != 0) {
        BackupId made = rig.awaitBackupBeyond(expected.keySet());
        expected.put(made, day + ". day");
        applyPolicy(expected.navigableKeySet(), made);
      }
      Cluster.awaitNone(
          () ->
              ids(rig).equals(List.copyOf(expected.keySet()))
                  ? null
                  : expected + " in place of " + ids(rig));
      awaitUnlocked(rig);
    }

    assertThat(expected).hasSizeBetween(9, 11);
    assertThat(new BackupCatalog(bucket(rig)).list().heads())
        .map(Head::id)
        .containsExactlyElementsOf(expected.keySet());
    expected.forEach(
        (id, content) -> {
          assertRestores(rig, id, "daily", content);
          assertRestores(rig, id, "fixed", "fixed");
        });
    assertThat(lost).isEmpty();
    assertThat(rig.objects().keySet())
        .filteredOn(key -> key.contains("/chunks/"))
        .hasSizeLessThanOrEqualTo(expected.size() + 1);
    awaitHealth(rig);
  }

  private static void awaitUnlocked(StoreRig rig) {
    Cluster.awaitTrue(
        () -> new BackupTable(rig.cluster.witness.rows()).holder(ClassChanges.STORE) == null,
        "the lock");
  }

  private static void passDay(StoreRig rig, int day) {
    rig.bucket.outages.clear();
    if (day % 17 == 1 && day > 1) { // what the outage has held up would have today's content
      rig.stop();
      rig.cluster.skip(DAY);
      rig.restart();
    } else if (day % 17 == 0) {
      rig.bucket.outages.add(Errno.EHOSTDOWN);
      rig.cluster.skip(DAY);
      awaitHealth(rig, "BACKUP_OVERDUE", "BACKUP_STORE_UNAVAILABLE");
    } else if (day == 25 || day == 27) { // a clock that is a year ahead for two days
      rig.stop();
      rig.cluster.skip(Duration.ofDays(day == 25 ? 365 : -362));
      rig.restart();
    } else {
      rig.cluster.skip(DAY);
      if (day % 4 == 0) {
        killLeaderAtWork(rig);
      }
    }
  }

  /** At some point of a backup or the pruning after it. */
  private static void killLeaderAtWork(StoreRig rig) {
    // The growing pauses of awaitTrue would miss a backup, which holds the lock for a quarter of a
    // second.
    while (new BackupTable(rig.cluster.witness.rows()).holder(ClassChanges.STORE) == null) {
      Cluster.sleep(Duration.ofMillis(20));
    }
    Cluster.sleep(Duration.ofMillis(Scheduler.current().random().nextInt(1200)));
    SimulatedServer leader = Cluster.await(rig.cluster::leader, "a leader");
    leader.kill();
    leader.start();
  }

  /** Daily 7 and monthly 3, of the backups up to the newest. Written apart from the product's. */
  private static void applyPolicy(NavigableSet<BackupId> backups, BackupId newest) {
    NavigableSet<BackupId> present = backups.headSet(newest, true);
    Set<BackupId> kept = new HashSet<>();
    Map.of("yyyyMMdd".length(), 7, "yyyyMM".length(), 3)
        .forEach(
            (digits, count) -> {
              NavigableMap<String, BackupId> firsts = new TreeMap<>();
              present.forEach(id -> firsts.putIfAbsent(id.toString().substring(0, digits), id));
              firsts.descendingMap().values().stream().limit(count).forEach(kept::add);
            });
    present.retainAll(kept);
  }

  @Test
  void alteredBytesShowWithinADayAndTheNextBackupIsWhole(SimulatedNetwork network) {
    StoreRig rig = start(network, 1);
    rig.write("f");
    rig.schedule(InodeId.ROOT, "monthly:1");
    BackupId first = rig.awaitBackupBeyond(List.of());
    rig.bucket.objects.replaceAll(
        (key, bytes) ->
            key.contains("/chunks/") ? ByteString.wrap(new byte[bytes.length()]) : bytes);

    rig.cluster.skip(DAY);
    BackupId second = rig.awaitBackupBeyond(List.of(first));

    awaitHealth(rig, "BACKUP_DAMAGED");
    assertRestores(rig, second, "f", "f");
    assertThat(rig.scrub().detail()).contains("2 backups checked, 1 damaged", first.toString());
    assertThat(ids(rig)).containsExactly(first, second);
  }

  @Test
  void aBackupWithAnUnreadableFileHasTheRestAndExpiresNothing(SimulatedNetwork network) {
    StoreRig rig = start(network, 1);
    rig.write("fine");
    rig.schedule(InodeId.ROOT, "daily:1");
    BackupId complete = rig.awaitBackupBeyond(List.of());
    rig.set(Setting.CLASS, ClassChanges.STORE.id().number());
    rig.upload("broken");
    rig.bucket.objects.keySet().removeIf(key -> key.contains("/data/"));
    rig.write("new");

    rig.cluster.skip(DAY);
    Cluster.awaitTrue(
        () -> rig.backups().getLast().has(BackupNote.Fact.PARTIAL), "a partial backup");
    rig.cluster.skip(DAY.plusHours(1));
    Cluster.awaitTrue(
        () -> ids(rig).size() == 3 && rig.backups().getLast().has(BackupNote.Fact.PARTIAL),
        "another");

    assertThat(rig.healthCodes()).contains("BACKUP_DAMAGED", "BACKUP_OVERDUE");
    assertThat(ids(rig)).contains(complete);
    assertRestores(rig, ids(rig).getLast(), "new", "new");
    assertThat(lost).containsExactly("broken");
  }

  @Test
  void aSuccessorThatHasLostItsObjectsExpiresNothing(SimulatedNetwork network) {
    StoreRig rig = start(network, 1);
    rig.write("f", "first");
    rig.schedule(InodeId.ROOT, "daily:2");
    BackupId first = rig.awaitBackupBeyond(List.of());
    rig.write("f", "second");
    rig.cluster.skip(DAY);
    BackupId second = rig.awaitBackupBeyond(List.of(first));
    rig.bucket.objects.keySet().removeIf(key -> key.contains("/chunks/" + second));
    rig.bucket.isFull = true;

    rig.schedule(InodeId.ROOT, "daily:1");

    Cluster.awaitTrue(() -> rig.healthCodes().contains("BACKUP_DAMAGED"), "the check");
    Cluster.sleep(OldImage.ROUND);
    assertRestores(rig, first, "f", "first");
  }

  @Test
  void backupsChecksAndPruningSpareAPausedMountAndTheBackupNamesIt(SimulatedNetwork network) {
    StoreRig rig = start(network, 1);
    CrowdMember mount = new CrowdMember(rig.cluster, 0, CrowdMember.Type.MOUNT);
    InodeId home =
        mount
            .call(
                vfs ->
                    vfs.makeNode(
                        InodeId.ROOT,
                        FileName.of("home"),
                        SimulatedKernel.DIRECTORY,
                        0,
                        Credentials.ROOT))
            .inode();
    mount.run(Vfs::syncAll);
    rig.schedule(home, "minutely:2");
    BackupId whole = rig.awaitBackupBeyond(List.of());
    var _ = mount.create(InodeId.ROOT, "note");
    var _ = mount.create(home, "first");
    mount.run(
        vfs ->
            vfs.makeNode(home, FileName.of("unsent"), SimulatedKernel.FILE, 0, Credentials.ROOT));
    mount.process.pause();

    Cluster.awaitTrue(() -> !ids(rig).contains(whole), "the expiry of the first backup");
    BackupId lacking = ids(rig).getFirst();
    var _ = rig.scrub();
    rig.mutate(new Mutation.ChangeSettings(SettingsOwner.of(home), Map.of(Setting.DEDUP, 1L)));
    mount.process.resume();
    Cluster.sleep(Duration.ofSeconds(5));

    assertThat(mount.hasLostSession).isFalse();
    var _ = mount.call(vfs -> vfs.lookup(home, FileName.of("unsent")));
    assertThat(new BackupCatalog(bucket(rig)).list().unflushed().get(lacking))
        .map(AwaitedMount::name)
        .containsExactly(ByteString.of(mount.host.name));
    Cluster.awaitTrue(
        () ->
            rig.objects().keySet().stream().noneMatch(key -> key.contains("/manifests/" + lacking)),
        "the deletion of that record");
  }

  @Test
  void theRemovalOfAScheduledDirectoryIsReported(SimulatedNetwork network) {
    StoreRig rig = start(network, 1);
    FileName name = FileName.of("home");
    rig.onMount(
        kernel ->
            rig.schedule(
                kernel
                    .vfs
                    .makeNode(
                        InodeId.ROOT,
                        name,
                        NewMode.of(FileType.DIRECTORY.modeBits()),
                        0,
                        Credentials.ROOT)
                    .inode(),
                "daily:1"));
    BackupId only = rig.awaitBackupBeyond(List.of());

    rig.mutate(new Mutation.RemoveDirectory(InodeId.ROOT, name, Credentials.ROOT));

    awaitHealth(rig, "BACKUP_OVERDUE");
    assertThat(ids(rig)).containsExactly(only);
  }
}
