package io.distfs.cli.view;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.inspect.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Where one file lies: its attributes, segments, blocks and their servers. Immutable.
 *
 * @param path as asked for
 * @param segments all of the file's, in order
 */
public record FileView(
    String path,
    Attributes attributes,
    List<Segment> segments,
    Map<BlockId, BlockInfo> blocks,
    LocationView locations) {

  /** More rows than that are summed up for people, unless they ask for all. */
  private static final int ROWS_MAX = 40;

  /**
   * {@code distfs info} for people.
   *
   * @param all whether a long file is listed to its end
   */
  public String text(boolean all) {
    StringBuilder text = new StringBuilder();
    Attributes.Content content = attributes.content();
    text.append("path       ").append(Printable.of(path)).append('\n');
    text.append("inode      ").append(attributes.inode()).append('\n');
    text.append("type       ").append(typeName()).append('\n');
    text.append("size       ").append(Units.bytes(attributes.size())).append('\n');
    text.append("allocated  ").append(Units.bytes(content.allocatedBytes()));
    text.append(", of which inline ").append(Units.bytes(inlineBytes())).append('\n');
    if (blocks.values().stream().anyMatch(block -> block.encoding().isCompressed())) {
      text.append("stored     ").append(Units.bytes(storedBytes())).append(" after compression\n");
    }
    String setting = locations.setting();
    if (setting != null && !setting.equals(StorageClass.REPLICAS.toString())) {
      text.append("class      ").append(setting).append('\n');
    }
    if (!segments.isEmpty()) {
      TextTable table = new TextTable("OFFSET", "LENGTH", "BLOCK", "SERVERS", "STATE");
      int shown = all || segments.size() <= ROWS_MAX ? segments.size() : ROWS_MAX / 4;
      segments.subList(0, shown).forEach(segment -> row(table, segment));
      text.append(table.render());
      if (shown < segments.size()) {
        text.append(summary(segments.size() - shown));
      }
    }
    return text.toString();
  }

  /** The attributes of a file in a snapshot may date from before it was packed. */
  private long inlineBytes() {
    return segments.stream()
        .filter(InlineSegment.class::isInstance)
        .mapToLong(Segment::length)
        .sum();
  }

  /** Of one replica. An extent counts with its share of a compressed block. */
  private long storedBytes() {
    long bytes = 0;
    for (Segment segment : segments) {
      BlockInfo block = blockOf(segment);
      bytes +=
          block == null
              ? segment.length()
              : Math.ceilDiv((long) segment.length() * block.length(), block.logicalLength());
    }
    return bytes;
  }

  private String summary(int hidden) {
    long incomplete =
        blocks.values().stream()
            .filter(block -> block.servers().size() < block.replicasWanted())
            .count();
    return ("... and %d more segments (--all lists them); of %d blocks, %d are"
            + " under-replicated%n")
        .formatted(hidden, blocks.size(), incomplete);
  }

  /** {@code distfs info --json}. */
  public Map<String, @Nullable Object> json() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("path", path);
    json.put("inode", attributes.inode().value());
    json.put("type", typeName());
    json.put("size", attributes.size());
    json.put("allocatedBytes", attributes.content().allocatedBytes());
    json.put("storedBytes", storedBytes());
    json.put("inlineBytes", inlineBytes());
    json.put("class", locations.setting());
    json.put("classBytes", classBytes());
    List<Map<String, @Nullable Object>> list = new ArrayList<>();
    segments.forEach(segment -> list.add(segmentJson(segment)));
    json.put("segments", list);
    return json;
  }

  private Map<String, Long> classBytes() {
    Map<String, Long> bytes = new TreeMap<>();
    segments.forEach(
        segment ->
            bytes.merge(
                LocationView.classOf(blockOf(segment)), (long) segment.length(), Long::sum));
    return bytes;
  }

  private @Nullable BlockInfo blockOf(Segment segment) {
    return segment instanceof Extent extent ? blocks.get(extent.block()) : null;
  }

  private void row(TextTable table, Segment segment) {
    String offset = Long.toString(segment.offset());
    String length = Integer.toString(segment.length());
    switch (segment) {
      case InlineSegment _ -> table.row(offset, length, "inline", "-", "ok");
      case Extent extent -> {
        BlockInfo block = blocks.get(extent.block());
        table.row(offset, length, extent.block().toString(), servers(block), shortfall(block));
      }
    }
  }

  private Map<String, @Nullable Object> segmentJson(Segment segment) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("offset", segment.offset());
    json.put("length", segment.length());
    if (segment instanceof Extent extent) {
      BlockInfo block = blocks.get(extent.block());
      json.put("block", extent.block().toString());
      json.put("blockOffset", extent.blockOffset());
      json.put(
          "servers",
          block == null
              ? List.of()
              : LocationView.holders(block).stream().map(ServerId::value).toList());
      json.put(
          "replicasWanted",
          block == null
              ? null
              : block.location().isMoved()
                  ? LocationView.holders(block).size()
                  : block.replicasWanted());
    } else {
      json.put("inline", true);
    }
    locations.addTo(json, blockOf(segment));
    return json;
  }

  private String typeName() {
    return attributes.type().name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static String servers(@Nullable BlockInfo block) {
    return block == null
        ? "?"
        : LocationView.holders(block).stream()
            .map(ServerId::toString)
            .collect(Collectors.joining(","));
  }

  private static String shortfall(@Nullable BlockInfo block) {
    if (block == null) {
      return "unknown block";
    }
    if (block.location().isMoved()) {
      return LocationView.state(block);
    }
    int missing = block.replicasWanted() - block.servers().size();
    return missing > 0 ? missing + " replica(s) short" : "ok";
  }
}
