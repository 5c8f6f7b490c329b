package io.distfs.integration.simulation;

import io.distfs.client.meta.MetadataClient;
import io.distfs.rules.plan.FileWalk;
import io.distfs.rules.row.BlockRow;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.store.StoreRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The administrator's steps for storage classes, and what must hold after them. */
final class ClassChanges {
  static final Store STORE =
      new Store(
          new StorageClass.InStore("cold"),
          new StoreAccess(
              "http://127.0.0.1:1",
              "region",
              "bucket",
              false,
              "",
              new StoreCredentials("access", "secret")),
          "distfs");

  /** Of another cluster, with a ticket that is closed in this one. */
  private static final String FOREIGN =
      STORE.key(new ObjectId(new ClusterId(new UUID(5, 5)), new BlockId(0), 1, 1).name());

  final OldImage image;
  private final Cluster cluster;
  private final Commands commands;
  private final boolean isUsed;
  private boolean hasTwoClasses;
  private final Map<InodeId, Long> versions = new TreeMap<>();

  /** Compaction may make such a block just after a migration, but the next one must move it. */
  private final Set<BlockId> misplaced = new TreeSet<>();

  ClassChanges(Cluster cluster, Commands commands) {
    this.cluster = cluster;
    this.commands = commands;
    image = new OldImage(cluster);
    isUsed = cluster.scenario.changesClasses();
  }

  void addStore() {
    if (isUsed) {
      cluster.network.bucket.objects.put(FOREIGN, ByteString.EMPTY);
      commands.achieve(new StoreRequest.Add(STORE));
    }
  }

  static boolean isProgressRecord(String key) {
    return key.contains("/progress/");
  }

  /** After a scrub the bucket has the objects of the rows, the foreign one and progress records. */
  void checkBucket() {
    if (!isUsed) {
      return;
    }
    Cluster.awaitNone(
        () -> {
          commands.achieve(new StoreRequest.Scrub(STORE.id(), true));
          Set<String> wanted = new TreeSet<>(Set.of(FOREIGN));
          for (BlockRow row :
              cluster.witness.facts().rowsAfter(new BlockId(0), Integer.MAX_VALUE)) {
            if (row.info().location() instanceof Location.Stored stored) {
              wanted.add(STORE.key(stored.object().name()));
            }
          }
          Set<String> found = new TreeSet<>(cluster.network.bucket.objects.keySet());
          found.removeIf(ClassChanges::isProgressRecord);
          if (!found.containsAll(wanted)) {
            throw new Violation(
                Violation.Invariant.DURABILITY, "the bucket lacks some of " + wanted);
          }
          return found.equals(wanted) ? null : "the deletion of leaked objects";
        });
  }

  /** For all files, or for the callers' own but not their clones. */
  void set(MetadataClient metadata, Step step, InodeId trees) {

    InodeId directory = step.target() % 4 == 3 ? trees : InodeId.ROOT;
    hasTwoClasses |= directory.equals(trees);
    StorageClass wanted = image.isTaken() ? STORE.id() : drawClass(step.random());
    RunLog.note(() -> "class " + wanted + " for " + directory);
    try {
      Result _ =
          metadata.mutate(
              new Mutation.ChangeSettings(
                  SettingsOwner.of(directory),
                  Map.of(
                      Setting.CLASS,
                      wanted.number(),
                      Setting.PACK,
                      1L,
                      Setting.CLASS_AFTER,
                      step.detail() % 3 == 0 ? 1 : Setting.INHERIT)));
    } catch (FsException e) {
      if (e.errno() != Errno.ENODEV || cluster.troubles.areAbsent()) {
        throw e;
      }
    }
  }

  /** A code fits the servers that no step will remove. */
  private StorageClass drawClass(RandomGenerator random) {
    if (random.nextInt(5) < 3) {
      return random.nextBoolean() ? StorageClass.REPLICAS : STORE.id();
    }
    long losses =
        cluster.scenario.steps().stream()
            .filter(step -> step.action() == Action.LOSE_SERVER)
            .count();
    int shards =
        random.nextInt(
            3, (int) Math.max(3, cluster.scenario.get(Scenario.Knob.SERVERS) - losses) + 1);
    int data = random.nextInt(2, shards);
    return new StorageClass.Coded(data, shards - data);
  }

  /** Does not wait, so that the next steps meet it. */
  void beginMigration(Step step) {
    JobProgress _ = commands.poll(new JobRequest(Operation.MIGRATE_NOW, step.atMillis(), 0));
  }

  /** Once the faults are over a migration succeeds, and its success is true. */
  void check() {
    if (!isUsed || cluster.troubles.mayLackSpace()) {
      return;
    }
    Cluster.awaitNone(
        () -> {
          JobProgress end = commands.complete(Operation.MIGRATE_NOW, 0);
          if (end.state() != JobProgress.State.DONE) {
            if (end.detail().contains("distfs mounts evict")) {
              evictKilledMounts();
            }
            return "a migration: " + end.detail();
          }
          int before = misplaced.size();
          FileWalk walk = new FileWalk(InodeId.ROOT, new Leftovers(Set.copyOf(misplaced)));
          while (walk.step(cluster.witness.rows())) {}
          return misplaced.size() == before ? null : "the migration of " + misplaced;
        });
  }

  /**
   * A mount that still cached a file as it was before packing would mispredict its inline bytes.
   */
  void checkCaches(SimulatedMount.Daemon daemon) {
    versions.forEach(
        (file, committed) -> {
          Attributes.Content cached = daemon.kernel.vfs.getAttributes(file).content();
          if (cached.version() < committed) {
            throw new Violation(
                Violation.Invariant.COHERENCE,
                "%s has %s of file %s, which was packed since"
                    .formatted(daemon.host, cached, file));
          }
        });
  }

  private final class Leftovers implements FileWalk.Visitor {
    private final Set<BlockId> known;

    Leftovers(Set<BlockId> known) {
      this.known = known;
    }

    @Override
    public boolean wantsExtents(FileWalk.File file) {
      return file.role() == FileWalk.Role.LIVE;
    }

    @Override
    public void extent(FileWalk.File file, Extent extent, FileWalk.Target target) {
      versions.put(file.inode(), file.contentVersion());
      int order =
          StorageClass.WARMEST_FIRST.compare(
              target.block().location().storageClass(), file.policy().storageClass());
      boolean mayBeWarmer =
          hasTwoClasses && (target.references() > 1 || target.aliasReferences() > 1);
      if (order > 0 || (order < 0 && !mayBeWarmer)) {
        misplaced.add(target.block().block());
        if (known.contains(target.block().block())) {
          throw new Violation(
              Violation.Invariant.ACCOUNTING, "a migration has left " + target + " in " + file);
        }
      }
    }

    @Override
    public boolean wantsInline(FileWalk.File file) {
      return file.role() == FileWalk.Role.LIVE && file.policy().packs();
    }

    @Override
    public void inline(FileWalk.File file, List<InlineSegment> segments) {
      throw new Violation(
          Violation.Invariant.ACCOUNTING, "a migration has left inline data in " + file);
    }
  }

  /** A migration ends no session for the sake of its write lease, and says so. */
  private void evictKilledMounts() {
    Set<String> killed =
        cluster.mounts.stream()
            .flatMap(mount -> mount.killed.stream())
            .map(daemon -> daemon.process.toString())
            .collect(Collectors.toSet());
    cluster.witness.facts().sessions().stream()
        .filter(one -> killed.contains(cluster.witness.clientOf(one.session())))
        .forEach(one -> commands.evict(one.session()));
  }
}
