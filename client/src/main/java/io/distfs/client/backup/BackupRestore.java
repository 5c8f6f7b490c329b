package io.distfs.client.backup;

import io.distfs.client.vfs.ToolClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.store.BackupId;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a backup or a part of it, from the bucket and the key alone. Damage goes to the listener.
 */
public record BackupRestore(
    BackupBucket bucket, BackupId id, BackupPath path, BackupListener listener) {
  /** A line of a listing. The target is that of a symlink. */
  public record Entry(
      FileName name, int mode, int uid, int gid, long size, Timestamp mtime, ByteString target) {}

  /** For the whole backup. */
  public BackupRestore(BackupBucket bucket, BackupId id, BackupListener listener) {
    this(bucket, id, BackupPath.ROOT, listener);
  }

  /** Visits the entries of a directory, or the file itself. */
  public void list(Consumer<Entry> visitor) {
    try (Subtree part = new Subtree(new BackupCatalog(bucket).find(id), path, listener)) {
      part.list(
          node -> {
            Item.Stat stat = node.stat();
            visitor.accept(
                new Entry(
                    node.link().name(),
                    stat.mode(),
                    stat.uid(),
                    stat.gid(),
                    stat.size(),
                    stat.mtime(),
                    node.target()));
          });
    }
  }

  /** Reads everything as a restore would, and returns what is intact. */
  public Totals verify() {
    try (Source source = new Source(this)) {
      return source.read(new TreeSink() {}, true);
    }
  }

  /**
   * Builds a new directory or file, which gets its name when it is finished. It continues what an
   * interrupted restore of the same has left. Returns what was restored.
   *
   * @param migration moves the data below a directory to its storage class, and waits for that
   */
  public Totals into(
      ToolClient client, InodeId directory, FileName name, Consumer<InodeId> migration) {
    TargetFiles target = new TargetFiles(client);
    try (Source source = new Source(this)) {
      target.mutate(new Mutation.SetSessionMode(SessionMode.RESTORING));
      var partial = PartialRestore.begin(target, directory, name, source.identity(), listener);
      var space = new RestoreSpace(target, partial.top(), migration, listener);
      try (TreeBuilder builder = new TreeBuilder(target, partial, space)) {
        Totals totals = source.read(builder, !partial.isResumed());
        builder.finish();
        return totals;
      } catch (FsException e) {
        throw new FsException(
            e.errno(),
            e.getMessage()
                + "; the incomplete copy is in "
                + partial.partialName()
                + ", and repeating the command resumes it",
            e);
      }
    }
  }

  /**
   * Writes the files into a local directory, which is made if need be. Returns what was written.
   */
  public Totals extract(Path directory) {
    try (Source source = new Source(this);
        LocalTree tree = new LocalTree(directory, listener)) {
      return tree.finish(source.read(tree, true));
    }
  }

  /** The backup and the path, found before anything is created. */
  private static final class Source implements AutoCloseable {
    private final BackupRestore request;
    private final BackupCatalog.Found backup;
    private final @Nullable Subtree part;

    Source(BackupRestore request) {
      this.request = request;
      backup = new BackupCatalog(request.bucket).find(request.id);
      part = request.path.isRoot() ? null : new Subtree(backup, request.path, request.listener);
      backup
          .repository()
          .unflushed(request.id)
          .forEach(mount -> request.listener.notice(BackupCreation.mayLack(request.id, mount)));
    }

    String identity() {
      return request.id
          + (part == null ? "" : " inode " + part.top().inode() + " " + part.top().link().name());
    }

    Totals read(TreeSink sink, boolean downloadsAll) {
      try (var damaged = new DamagedObjects();
          var reader = new BackupReader(backup.repository(), sink, damaged, request.listener)) {
        if (part == null) {
          reader.addAll(backup);
        } else {
          part.copyTo(reader);
        }
        Totals intact = reader.finish();
        if (intact.files() != backup.head().files()
            && !backup.isHeadDamaged()
            && backup.repository().lastHead(request.id).isEmpty()) {
          throw new FsException(Errno.ENOENT, "backup " + request.id + " was deleted meanwhile");
        }
        record(damaged, downloadsAll && part == null);
        return intact;
      }
    }

    private void record(DamagedObjects damaged, boolean isExhaustive) {
      try {
        if (request.bucket instanceof BackupStore store) {
          damaged.record(store, backup, isExhaustive);
        }
      } catch (FsException e) { // no reason to give up what was read
        request.listener.notice("cannot record the result in the cluster: " + e.detail());
      }
    }

    @Override
    public void close() {
      if (part != null) {
        part.close();
      }
    }
  }
}
