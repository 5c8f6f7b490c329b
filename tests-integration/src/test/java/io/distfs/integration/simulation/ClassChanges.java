package io.distfs.integration.simulation;

import io.distfs.client.meta.MetadataClient;
import io.distfs.server.namespace.FileWalk;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;
import java.util.Map;

/** The administrator's steps for storage classes, and what must hold after them. */
final class ClassChanges {
  private final Cluster cluster;
  private final Commands commands;
  private boolean isUsed;

  ClassChanges(Cluster cluster, Commands commands) {
    this.cluster = cluster;
    this.commands = commands;
  }

  /** For all files, or for the callers' own but not their clones. */
  void set(MetadataClient metadata, Step step, InodeId trees) {
    isUsed = true;
    InodeId directory = step.target() % 4 == 3 ? trees : InodeId.ROOT;
    Result _ =
        metadata.mutate(
            new Mutation.ChangeSettings(
                SettingsOwner.of(directory),
                Map.of(
                    Setting.PACK,
                    1L,
                    Setting.CLASS_AFTER,
                    step.detail() % 3 == 0 ? 1 : Setting.INHERIT)));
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
          return end.state() == JobProgress.State.DONE ? null : "a migration: " + end.detail();
        });
    FileWalk walk = new FileWalk(InodeId.ROOT, new Leftovers());
    while (walk.step(cluster.witness.rows())) {}
  }

  private static final class Leftovers implements FileWalk.Visitor {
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
}
