package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.compress.Zstd;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.store.ObjectRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Fills and uploads the chunk and tree objects of one backup. A tree object is written after all
 * that it references, so each is a checkpoint from which a later command resumes. Not thread-safe.
 */
final class BackupWriter implements AutoCloseable {
  /** Restoring one file downloads one tree object. */
  private static final int TREE_BYTES = 256 << 10;

  private static final long CHECKPOINT_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** After that at each doubling, until time comes first. */
  private static final long FIRST_CHECKPOINT_BYTES = 16 << 20;

  private final Repository repository;
  private final BackupId id;
  private final IntConsumer onCheckpoint;
  private final BackupListener listener;
  private final Pipeline uploads = new Pipeline();
  private final List<Item> items = new ArrayList<>();

  private final UploadedChunks chunks = new UploadedChunks();
  private final Manifest manifest = new Manifest();
  private final IndexWriter index = new IndexWriter();

  /** Of the closed chunk objects. */
  private final DiskMap lengths = new DiskMap();

  private ByteBuffer object = ByteBuffer.allocate(ObjectRequest.BYTES_MAX);
  private int objects;
  private int trees;
  private int treeBytes;
  private long uploadedBytes;
  private long dataBytes;
  private long checkpointBytes = FIRST_CHECKPOINT_BYTES;
  private long checkpointNanos = Scheduler.current().nanos();
  private Totals totals = Totals.NONE;
  private boolean isPartial;

  /**
   * @param onCheckpoint receives the number of tree objects, after each but the last
   */
  BackupWriter(
      Repository repository, BackupId id, IntConsumer onCheckpoint, BackupListener listener) {
    this.repository = repository;
    this.id = id;
    this.onCheckpoint = onCheckpoint;
    this.listener = listener;
  }

  /** The range is for the next {@link #add}. Its object's length is filled in later. */
  Item.Range store(SourceFiles.Data data) {
    return chunks.store(data, this::append);
  }

  private Item.Range append(byte[] data) {
    byte[] packed = Zstd.pack(data);
    if (packed.length > object.remaining()) {
      closeObject();
    }
    object.put(packed);
    return new Item.Range(
        new ObjectName(id, objects), 0, object.position() - packed.length, object.position());
  }

  void add(Item item) {
    items.add(item);
    treeBytes += ItemCodec.encode(item).remaining();
    switch (item) {
      case Item.Node node -> totals = totals.plus(node);
      case Item.Link _ -> totals = totals.plusFile(0);
      case Item.Chunk chunk -> dataBytes += chunk.length();
      case Item.End _ -> {}
    }
    listener.progress(totals.files(), dataBytes);
    if (treeBytes >= TREE_BYTES
        || uploadedBytes >= checkpointBytes
        || Scheduler.current().nanos() - checkpointNanos >= CHECKPOINT_NANOS) {
      closeTree();
      onCheckpoint.accept(trees);
    }
  }

  /** Marks the current file as one that could not be read. */
  void omit(String path, String cause) {
    isPartial = true;
    listener.omitted(path, cause);
    add(Item.Chunk.UNREADABLE);
  }

  /**
   * Writes a last tree object, even an empty one, and what describes them all. Returns the last
   * head.
   */
  Head finish(Head first) {
    closeTree();
    index.write(
        trees, (content, number) -> upload(Kind.INDEXES, new ObjectName(id, number), content));
    manifest.write(
        (content, number) -> upload(Kind.MANIFESTS, new ObjectName(id, number), content));
    uploads.drain();
    return first.with(trees, totals).partialIf(isPartial);
  }

  long uploadedBytes() {
    return uploadedBytes;
  }

  private void closeObject() {
    if (object.position() > 0) {
      ObjectName name = new ObjectName(id, objects++);
      lengths.put(name.key(), object.position());
      upload(Kind.CHUNKS, name, object.flip());
      object = ByteBuffer.allocate(ObjectRequest.BYTES_MAX);
    }
  }

  private void closeTree() {
    closeObject();
    uploads.drain();
    items.replaceAll(this::withLength);
    var name = new ObjectName(id, trees++);
    ByteBuffer tree = BackupFormat.encodeTree(items);
    manifest.add(name, tree.remaining(), items);
    upload(Kind.TREES, name, tree);
    index.add(name.number(), items);
    uploads.drain();
    items.clear();

    treeBytes = 0;
    checkpointBytes = Math.max(FIRST_CHECKPOINT_BYTES, 2 * uploadedBytes);
    checkpointNanos = Scheduler.current().nanos();
  }

  private Item withLength(Item item) {
    return item instanceof Item.Chunk(long offset, int length, ByteString sha256, Item.Range range)
            && range.objectBytes() == 0
        ? new Item.Chunk(
            offset,
            length,
            sha256,
            new Item.Range(
                range.object(), (int) lengths.get(range.object().key()), range.from(), range.to()))
        : item;
  }

  private void upload(Kind kind, ObjectName name, ByteBuffer content) {
    uploadedBytes += ObjectLayout.sealedBytes(content.remaining());
    uploads.run(0, () -> repository.write(kind, name, content));
  }

  @Override
  public void close() {
    uploads.close();
    chunks.close();
    lengths.close();
    manifest.close();
    index.close();
  }
}
