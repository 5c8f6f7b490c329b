package io.distfs.shared.fs;

import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The shards of an erasure-coded block. Each is an ordinary block on one server. The data shards
 * are consecutive ranges of the parent, padded with zeros; the parity shards follow. Immutable.
 *
 * @param first the ID of shard 0; the others have the next IDs
 */
public record Stripe(
    BlockId parent, BlockId first, StorageClass.Coded code, int shardBytes, List<Member> members) {
  /**
   * One shard.
   *
   * @param isBad whether its server has reported it as missing or damaged
   */
  public record Member(ServerId server, int checksum, boolean isBad) {}

  /** A range of one data shard. */
  public record Part(int index, int offset, int length) {}

  public Stripe {
    members = List.copyOf(members);
    if (members.size() != code.shards() || shardBytes < 1 || shardBytes > Extent.BLOCK_BYTES_MAX) {
      throw new IllegalArgumentException(
          "%s with %d shards of %d bytes".formatted(code, members.size(), shardBytes));
    }
  }

  /** The row of a shard. */
  public BlockInfo shard(int index) {
    Member member = members.get(index);
    return new BlockInfo(
        new BlockId(first.value() + index),
        shardBytes,
        member.checksum(),
        List.of(member.server()),
        1,
        BlockEncoding.PLAIN,
        new Location.Shard(this));
  }

  /** The rows of all shards. */
  public List<BlockInfo> shards() {
    return IntStream.range(0, members.size()).mapToObj(this::shard).toList();
  }

  /** The position of a shard. */
  public int indexOf(BlockId shard) {
    return Math.toIntExact(shard.value() - first.value());
  }

  /** The server of each shard. */
  public List<ServerId> servers() {
    return members.stream().map(Member::server).toList();
  }

  /**
   * How many more shards may be lost if only these servers count; negative if the block cannot be
   * decoded.
   */
  public int spare(Predicate<ServerId> counts) {
    return (int)
            members.stream()
                .filter(member -> !member.isBad() && counts.test(member.server()))
                .count()
        - code.data();
  }

  /** Where a range of the parent lies. */
  public List<Part> parts(int offset, int length) {
    List<Part> parts = new ArrayList<>();
    for (int at = offset; at < offset + length; at += parts.getLast().length()) {
      parts.add(
          new Part(
              at / shardBytes,
              at % shardBytes,
              Math.min(offset + length - at, shardBytes - at % shardBytes)));
    }
    return parts;
  }

  /** With one shard changed. */
  public Stripe with(int index, Member member) {
    List<Member> changed = new ArrayList<>(members);
    changed.set(index, member);
    return new Stripe(parent, first, code, shardBytes, changed);
  }
}
