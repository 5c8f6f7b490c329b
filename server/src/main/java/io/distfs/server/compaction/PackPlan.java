package io.distfs.server.compaction;

import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.PackRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The layout of one pack: the ranges of blocks, then the inline data. Pure.
 *
 * @param sources at least one
 */
public record PackPlan(Kind kind, List<PackSource> sources) {
  /** What all data in a pack has in common. */
  public record Kind(StorageClass storageClass, BlockEncoding.Codec codec) {}

  public PackPlan {
    sources =
        sources.stream()
            .sorted(Comparator.comparing(source -> source.data() instanceof InlineSegment))
            .toList();
  }

  /** Logical bytes. */
  public long bytes() {
    return PackSource.bytes(sources);
  }

  /** Whether all of it comes from one block, so that the number of blocks would stay the same. */
  public boolean isOfOneBlock() {
    return sources.getFirst().data() instanceof Extent
        && IntStream.range(1, sources.size()).noneMatch(this::beginsBlock);
  }

  /** The sources that lie in blocks. */
  public List<Extent> extents() {
    return sources.stream()
        .map(PackSource::data)
        .filter(Extent.class::isInstance)
        .map(Extent.class::cast)
        .toList();
  }

  /** The plan of those sources that meet a condition, if there are any. */
  Optional<PackPlan> filter(Predicate<PackSource> condition) {
    List<PackSource> kept = sources.stream().filter(condition).toList();
    return kept.isEmpty() ? Optional.empty() : Optional.of(new PackPlan(kind, kept));
  }

  /** Of at least two sources. Those of one block stay together, unless there are no others. */
  List<PackPlan> halves() {
    int middle = sources.size() / 2;
    int half =
        IntStream.range(1, sources.size())
            .filter(this::beginsBlock)
            .boxed()
            .min(Comparator.comparingInt(index -> Math.abs(index - middle)))
            .orElse(middle);
    return List.of(
        new PackPlan(kind, sources.subList(0, half)),
        new PackPlan(kind, sources.subList(half, sources.size())));
  }

  private boolean beginsBlock(int index) {
    return !(sources.get(index).data() instanceof Extent next
        && sources.get(index - 1).data() instanceof Extent last
        && next.block().equals(last.block()));
  }

  BlockBuild order(BlockId block, List<BlockInfo> rows) {
    BlockBuild stored = new BlockBuild(block, sources.getFirst().inode(), extents(), rows);
    byte[] inline = new byte[(int) (bytes() - stored.length())];
    ByteBuffer into = ByteBuffer.wrap(inline);
    for (PackSource source : sources) {
      if (source.data() instanceof InlineSegment segment) {
        into.put(segment.data().asBuffer());
      }
    }
    return inline.length == 0 ? stored : stored.withInline(ByteString.wrap(inline), kind.codec());
  }

  Mutation.Pack command(BlockInfo built) {
    List<PackRange> ranges = new ArrayList<>();
    int offset = 0;
    for (PackSource source : sources) {
      for (PackRange range : source.ranges()) {
        ranges.add(range.shifted(offset));
      }
      offset += source.data().length();
    }
    return new Mutation.Pack(built, ranges);
  }
}
