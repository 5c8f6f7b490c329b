package io.distfs.server.compaction;

import io.distfs.rules.plan.FileWalk;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Fills one pack of each kind at a time. Pure; not thread-safe. */
public final class PackPlanner {
  /** Bounds the inline data that is held: beyond it, the fullest pack is closed early. */
  private static final int OPEN_MAX = 8;

  private final Map<PackPlan.Kind, OpenPack> open = new LinkedHashMap<>();
  private final List<PackPlan> full = new ArrayList<>();

  private static final class OpenPack {
    private final List<PackSource> sources = new ArrayList<>();
    private long bytes;
    private int ranges;

    boolean takes(List<PackSource> more) {
      return bytes + PackSource.bytes(more) <= Extent.BLOCK_BYTES_MAX
          && ranges + more.stream().mapToInt(source -> source.ranges().size()).sum()
              <= Mutation.Pack.RANGES_MAX;
    }
  }

  /** Adds the sources of one file or block. They stay together if a pack can hold them. */
  public void add(PackPlan.Kind kind, List<PackSource> sources) {
    makeRoom(kind, sources);
    for (PackSource source : sources) {
      makeRoom(kind, List.of(source));
      OpenPack pack = open.computeIfAbsent(kind, _ -> new OpenPack());
      pack.sources.add(source);
      pack.bytes += source.data().length();
      pack.ranges += source.ranges().size();
    }
    if (open.size() > OPEN_MAX) {
      close(
          Collections.max(
                  open.entrySet(), Comparator.comparingLong(entry -> entry.getValue().bytes))
              .getKey());
    }
  }

  /** Adds inline data of a file. */
  public void addInline(FileWalk.File file, List<InlineSegment> segments) {
    add(
        new PackPlan.Kind(file.policy().storageClass(), file.policy().codec()),
        segments.stream()
            .map(segment -> PackSource.of(file.inode(), file.contentVersion(), segment))
            .toList());
  }

  /** Removes the packs that take no more. */
  public List<PackPlan> takeFull() {
    List<PackPlan> taken = List.copyOf(full);
    full.clear();
    return taken;
  }

  /** Removes all packs. */
  public List<PackPlan> takeAll() {
    List.copyOf(open.keySet()).forEach(this::close);
    return takeFull();
  }

  private void makeRoom(PackPlan.Kind kind, List<PackSource> sources) {
    OpenPack pack = open.get(kind);
    if (pack != null && !pack.takes(sources)) {
      close(kind);
    }
  }

  private void close(PackPlan.Kind kind) {
    full.add(new PackPlan(kind, Objects.requireNonNull(open.remove(kind)).sources));
  }
}
