package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.compress.Zstd;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.store.ObjectRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Downloads chunks, neighbours in an object by one request, and verifies them. Thread-safe. */
record ChunkFetch(Repository repository) {
  /** Downloading a gap of up to this size is cheaper than another request. */
  private static final int GAP_BYTES_MAX = 256 << 10;

  /** The data of those that are intact. A store that fails is an exception, not damage. */
  Map<Item.Chunk, ByteString> fetch(List<Item> items) {
    Map<Item.Chunk, ByteString> found = new HashMap<>();
    plan(items).forEach(group -> read(group, found));
    return found;
  }

  /** The chunks of each request, in the order of their object. */
  private static List<List<Item.Chunk>> plan(List<Item> items) {
    Map<ObjectName, List<Item.Chunk>> byObject = new LinkedHashMap<>();
    for (Item item : items) {
      if (item instanceof Item.Chunk chunk && !chunk.isUnreadable()) {
        byObject.computeIfAbsent(chunk.range().object(), _ -> new ArrayList<>()).add(chunk);
      }
    }
    List<List<Item.Chunk>> groups = new ArrayList<>();
    for (List<Item.Chunk> chunks : byObject.values()) {
      chunks.sort(Comparator.comparingInt(chunk -> chunk.range().from()));
      int first = 0;
      for (int next = 1; next <= chunks.size(); next++) {
        if (next == chunks.size()
            || chunks.get(next).range().from() - chunks.get(next - 1).range().to()
                > GAP_BYTES_MAX) {
          groups.add(chunks.subList(first, next));
          first = next;
        }
      }
    }
    return groups;
  }

  private void read(List<Item.Chunk> group, Map<Item.Chunk, ByteString> found) {
    Item.Range first = group.getFirst().range();
    int from = first.from();
    int to = group.getLast().range().to();
    BackupBucket.Content content =
        repository
            .store()
            .read(repository.path(Kind.CHUNKS, first.object()), first.objectBytes(), from, to);
    if (content.isIntact()) {
      for (Item.Chunk chunk : group) {
        byte[] data =
            Zstd.unpack(
                content
                    .bytes()
                    .slice(chunk.range().from() - from, chunk.range().to() - from)
                    .toByteArray(),
                chunk.length());
        if (data != null && Item.Chunk.hash(data).equals(chunk.sha256())) {
          found.put(chunk, ByteString.wrap(data));
        }
      }
    } else if (content.finding() == ObjectRequest.Finding.DAMAGED
        && !content.isWithheld()
        && group.size() > 1
        && from / ObjectLayout.FRAME_BYTES < (to - 1) / ObjectLayout.FRAME_BYTES) {
      // Frames are authenticated singly, so the others may be intact.
      read(group.subList(0, group.size() / 2), found);
      read(group.subList(group.size() / 2, group.size()), found);
    }
  }
}
