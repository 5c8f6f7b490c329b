package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Downloads the data of a backup's items into a {@link TreeSink}, and reports what is damaged. Not
 * thread-safe.
 */
final class BackupReader implements AutoCloseable {
  private static final int BATCH_BYTES = 2 << 20;

  /** So that tiny files do not keep several decoded tree objects in flight. */
  private static final int BATCH_ITEMS = 3000;

  private final Repository repository;
  private final TreeSink sink;
  private final BackupListener listener;
  private final Pipeline downloads = new Pipeline();
  private final DirectoryPaths directories = new DirectoryPaths();
  private final DiskMap linkable = new DiskMap();
  private final DamagedObjects damaged;
  private List<Step> batch = new ArrayList<>();
  private int batchBytes;
  private Predicate<Item.Chunk> inSink = _ -> false;
  private Totals totals = Totals.NONE;
  private long dataBytes;

  /** Null between files, and for the rest of a damaged one. */
  private Item.@Nullable Node file;

  private record Step(Item item, Predicate<Item.Chunk> inSink) {}

  /** A batch after its download. The chunks at the skipped indexes were not needed. */
  private record Fetched(List<Step> steps, BitSet skipped, Map<Item.Chunk, ByteString> data) {}

  BackupReader(
      Repository repository, TreeSink sink, DamagedObjects damaged, BackupListener listener) {
    this.repository = repository;
    this.sink = sink;
    this.damaged = damaged;
    this.listener = listener;
  }

  /** Adds all items of a backup. */
  void addAll(BackupCatalog.Found backup) {
    if (backup.isHeadDamaged()) {
      damaged.addMetadata();
      listener.lost("(the head of the backup)");
    } else {
      listener.total(backup.head().files(), backup.head().bytes());
    }
    repository.forEachTree(
        backup.head().id(),
        backup.head().trees(),
        (name, tree) ->
            tree.ifPresentOrElse(
                items -> items.forEach(this::add),
                () -> {
                  breakOff();
                  downloads.then(() -> listener.lost(repository.entriesIn(name)));
                }));
  }

  void add(Item item) {
    if (item instanceof Item.Node node) {
      inSink = sink.expect(node);
    }
    batch.add(new Step(item, inSink));
    batchBytes += item instanceof Item.Chunk chunk ? chunk.length() : 0;
    if (batchBytes >= BATCH_BYTES || batch.size() == BATCH_ITEMS) {
      download();
    }
  }

  /** The next items are in a damaged tree object. */
  void breakOff() {
    damaged.addMetadata();
    download();
    downloads.then(this::loseFile);
  }

  /** Returns what was intact. */
  Totals finish() {
    download();
    downloads.drain();
    loseFile();
    return totals;
  }

  private void download() {
    List<Step> steps = batch;
    batch = new ArrayList<>();
    batchBytes = 0;
    downloads.submit(0, () -> fetch(steps), this::accept);
  }

  private Fetched fetch(List<Step> steps) {
    BitSet skipped = new BitSet();
    List<Item> wanted = new ArrayList<>();
    for (int index = 0; index < steps.size(); index++) {
      Step step = steps.get(index);
      if (step.item instanceof Item.Chunk chunk
          && !chunk.isUnreadable()
          && step.inSink.test(chunk)) {
        skipped.set(index);
      } else {
        wanted.add(step.item);
      }
    }
    return new Fetched(steps, skipped, new ChunkFetch(repository).fetch(wanted));
  }

  private void accept(Fetched fetched) {
    for (int index = 0; index < fetched.steps.size(); index++) {
      Item item = fetched.steps.get(index).item;
      dataBytes += item instanceof Item.Chunk chunk ? chunk.length() : 0;
      if (!fetched.skipped.get(index)) {
        accept(item, fetched.data);
      }
      listener.progress(totals.files(), dataBytes);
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
        if (bytes == null) {
          damaged.add(chunk);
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
