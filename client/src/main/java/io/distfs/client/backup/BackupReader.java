package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.store.BackupId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads all of a backup into a {@link TreeSink}, and reports what is damaged. Not thread-safe. */
final class BackupReader implements AutoCloseable {
  private static final int BATCH_BYTES = 2 << 20;

  /** So that tiny files do not keep several decoded tree objects in flight. */
  private static final int BATCH_ITEMS = 3000;

  private final TreeSink sink;
  private final BackupListener listener;
  private final Pipeline downloads = new Pipeline();
  private final DirectoryPaths directories = new DirectoryPaths();
  private final DiskMap linkable = new DiskMap();
  private Totals totals = Totals.NONE;
  private long dataBytes;

  /** Null between files, and for the rest of a damaged one. */
  private Item.@Nullable Node file;

  BackupReader(TreeSink sink, BackupListener listener) {
    this.sink = sink;
    this.listener = listener;
  }

  /** Returns what was intact. */
  Totals run(BackupCatalog.Found backup) {
    Repository repository = backup.repository();
    BackupId id = backup.head().id();
    if (backup.isHeadDamaged()) {
      listener.lost("(the head of the backup)");
    }
    for (int number = 0; number < backup.head().trees(); number++) {
      ObjectName name = new ObjectName(id, number);
      repository
          .tree(name)
          .ifPresentOrElse(
              items -> download(new ChunkFetch(repository), items),
              () ->
                  downloads.then(
                      () -> {
                        loseFile();
                        listener.lost("(the entries in " + repository.path(Kind.TREES, name) + ")");
                      }));
    }
    downloads.drain();
    loseFile();
    return totals;
  }

  private void download(ChunkFetch chunks, List<Item> items) {
    int first = 0;
    int bytes = 0;
    for (int next = 1; next <= items.size(); next++) {
      bytes += items.get(next - 1) instanceof Item.Chunk chunk ? chunk.length() : 0;
      if (bytes >= BATCH_BYTES || next - first == BATCH_ITEMS || next == items.size()) {
        List<Item> batch = items.subList(first, next);
        downloads.submit(
            0, () -> chunks.fetch(batch), data -> batch.forEach(item -> accept(item, data)));
        first = next;
        bytes = 0;
      }
    }
  }

  private void accept(Item item, Map<Item.Chunk, ByteString> data) {
    switch (item) {
      case Item.Node node -> {
        sink.node(node);
        if (node.type() == FileType.REGULAR) {
          file = node;
        } else {
          count(node);
        }
      }
      case Item.Chunk chunk -> {
        ByteString bytes = data.get(chunk);
        dataBytes += chunk.length();
        if (bytes == null) {
          loseFile();
        } else if (file != null) {
          sink.data(file, chunk.offset(), bytes);
        }
      }
      case Item.End _ -> {
        if (file != null) {
          sink.end(file, true);
          count(file);
          file = null;
        }
      }
      case Item.Link link when linkable.contains(DiskMap.Key.of(link.inode())) -> {
        sink.link(link);
        totals = totals.plusFile(0);
      }
      case Item.Link link -> listener.lost(directories.of(link));
    }
    listener.progress(totals.files(), dataBytes);
  }

  private void count(Item.Node node) {
    totals = totals.plus(node);
    if (node.type() == FileType.DIRECTORY) {
      directories.add(node.link());
    } else if (node.stat().links() > 1) {
      linkable.put(DiskMap.Key.of(node.inode()), 0);
    }
  }

  private void loseFile() {
    if (file != null) {
      sink.end(file, false);
      listener.lost(directories.of(file.link()));
      file = null;
    }
  }

  @Override
  public void close() {
    downloads.close();
    directories.close();
    linkable.close();
  }
}
