package io.distfs.client.backup;

import io.distfs.shared.wire.Decoding;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * Collects the {@link PathIndex} of a backup, and sorts it into one shard for each tree object. Not
 * thread-safe.
 */
final class IndexWriter implements AutoCloseable {
  private static final int ENTRY_BYTES = PathIndex.Entry.BYTES;

  private final Spool<PathIndex.Entry> entries =
      new Spool<>(PathIndex.Entry::write, PathIndex.Entry::read);
  private final PathIndex index = new PathIndex(entries::add);

  void add(int tree, List<Item> items) {
    index.add(tree, items);
  }

  /** Gives the content of each shard. A counting sort in a file keeps the heap small. */
  void write(int shards, ObjIntConsumer<ByteBuffer> upload) {
    long[] starts = new long[shards + 1];
    entries.forEach(entry -> starts[PathIndex.Shard.of(entry.key(), shards) + 1] += ENTRY_BYTES);
    for (int shard = 0; shard < shards; shard++) {
      starts[shard + 1] += starts[shard];
    }
    try (ScratchFile sorted = new ScratchFile()) {
      long[] ends = starts.clone();
      for (PathIndex.Entry entry : entries) {
        int shard = PathIndex.Shard.of(entry.key(), shards);
        sorted.write(ends[shard], Decoding.encode(entry, PathIndex.Entry::write));
        ends[shard] += ENTRY_BYTES;
      }
      for (int shard = 0; shard < shards; shard++) {
        ByteBuffer bytes = sorted.read(starts[shard], (int) (ends[shard] - starts[shard]));
        List<PathIndex.Entry> own =
            Decoding.decode(
                "temporary file", bytes, in -> BackupFormat.readRest(in, PathIndex.Entry::read));
        upload.accept(new PathIndex.Shard(shards, own).encode(), shard);
      }
    }
  }

  @Override
  public void close() {
    entries.close();
    index.close();
  }
}
