package io.distfs.client.rescue;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.cache.NameCache;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The changes and content that were lost together, with their paths. Not thread-safe. */
final class Loss implements AutoCloseable {
  private final Map<InodeId, Footprint.Entry> names;
  private final List<Foreseen> changes = new ArrayList<>();
  private final Map<InodeId, UnsentContent> contents = new LinkedHashMap<>();
  private final Set<InodeId> touched = new HashSet<>();

  /** Takes over the last known directory entry of each inode. */
  Loss(Map<InodeId, Footprint.Entry> names) {
    this.names = names;
  }

  /** Adds the next change of the write-behind queue. */
  void add(Foreseen change, RetainedBlocks blocks) {
    InodeId inode = change.subject().inode();
    for (Attributes after : change.after()) {
      touch(after.inode());
      if (after.type() == FileType.REGULAR) {
        content(after.inode())
            .extendTo(after.size()); // an open file forgets its size with the loss
      }
    }
    if (change.mutation() instanceof Mutation.WriteData write) {
      for (Segment segment : write.segments()) {
        content(inode)
            .add(List.of(new ByteRange(segment.offset(), segment.length())), blocks.read(segment));
      }
      content(inode).basedOn(null);
      blocks.release(write.blocks());
      return;
    }
    changes.add(change);
    Footprint footprint = Footprint.of(change.mutation());
    if (!footprint.entries().isEmpty()) {
      names.put(inode, footprint.entries().getLast()); // the cache has dropped lost entries
    }
    if (!footprint.contents().isEmpty()) {
      content(inode).truncate(change.subject().size());
    }
  }

  UnsentContent content(InodeId inode) {
    return contents.computeIfAbsent(inode, _ -> new UnsentContent());
  }

  /** Counts an inode as {@link #affected}. */
  void touch(InodeId inode) {
    touched.add(inode);
  }

  /** The changed inodes, and the directories of the files among them. */
  Set<InodeId> affected() {
    Set<InodeId> affected = new HashSet<>(touched);
    for (InodeId file : contents.keySet()) {
      Footprint.Entry entry = names.get(file);
      if (entry != null && touched.contains(file)) {
        affected.add(entry.directory());
      }
    }
    return affected;
  }

  /** The files that have unsent bytes. */
  List<InodeId> files() {
    return contents.keySet().stream().filter(inode -> content(inode).bytes() > 0).toList();
  }

  long bytes() {
    return contents.values().stream().mapToLong(UnsentContent::bytes).sum();
  }

  /** The changes other than writes, such as "renaming of ./a to ./b". */
  List<String> changes() {
    return changes.stream().map(this::describe).toList();
  }

  private String describe(Foreseen change) {
    Footprint footprint = Footprint.of(change.mutation());
    String entries =
        footprint.entries().stream()
            .map(entry -> path(entry.directory()) + "/" + entry.name())
            .collect(Collectors.joining(" to "));
    return footprint.kind().label()
        + " of "
        + (entries.isEmpty() ? path(change.subject().inode()) : entries);
  }

  String path(InodeId inode) {
    return NameCache.path(names, inode);
  }

  @Override
  public void close() {
    contents.values().forEach(UnsentContent::close);
  }
}
