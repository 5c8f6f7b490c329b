package io.distfs.client.backup;

import io.distfs.client.tree.TreeAccess;
import io.distfs.client.tree.TreeClone;
import io.distfs.client.vfs.ToolClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.store.BackupId;

/** Restores or verifies a backup, from the store and the key alone. Damage goes to the listener. */
public record BackupRestore(BackupStore store, BackupId id, BackupListener listener) {
  /** Reads everything as a restore would, and returns what is intact. */
  public Totals verify() {
    return read(new BackupCatalog(store).find(id), new TreeSink() {});
  }

  /** Builds a new directory, which gets its name when it is finished. Returns what was restored. */
  public Totals into(ToolClient client, InodeId directory, FileName name) {
    BackupCatalog.Found backup = new BackupCatalog(store).find(id);
    TreeClone names = new TreeClone(TreeAccess.of(client.metadata()), directory, name);
    names.requireFree();
    TargetFiles target = new TargetFiles(client);
    target.mutate(new Mutation.SetSessionMode(SessionMode.RESTORING));
    InodeId top;
    try {
      top = target.makeDirectory(directory, names.partialName());
    } catch (FsException e) {
      throw new FsException(
          e.errno(),
          "cannot create " + names.partialName() + ": " + TreeAccess.reason(e.errno()),
          e);
    }
    try (TreeBuilder builder = new TreeBuilder(target, top)) {
      target.disinherit(top);
      Totals totals = read(backup, builder);
      builder.finish(
          new Mutation.Rename(
              directory,
              names.partialName(),
              directory,
              name,
              Mutation.Rename.NO_REPLACE,
              Credentials.ROOT));
      return totals;
    } catch (FsException e) {
      throw new FsException(
          e.errno(), e.getMessage() + "; the incomplete copy is in " + names.partialName(), e);
    }
  }

  private Totals read(BackupCatalog.Found backup, TreeSink sink) {
    try (BackupReader reader = new BackupReader(sink, listener)) {
      Totals intact = reader.run(backup);
      if (intact.files() != backup.head().files()
          && !backup.isHeadDamaged()
          && backup.repository().head(ObjectName.completeHead(id)).isEmpty()) {
        throw new FsException(Errno.ENOENT, "backup " + id + " was deleted meanwhile");
      }
      return intact;
    }
  }
}
