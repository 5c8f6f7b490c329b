package io.distfs.shared.wire;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.StorageChange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The commands of storage classes. */
final class StorageSamples {
  private StorageSamples() {}

  static Map<String, StorageChange> changes() {
    BlockInfo block = new BlockInfo(new BlockId(9), 5000, 0x1234_5678, List.of(new ServerId(2)), 1);
    Stripe stripe =
        new Stripe(
            block.block(),
            new BlockId(21),
            new StorageClass.Coded(2, 1),
            4096,
            IntStream.rangeClosed(1, 3)
                .mapToObj(i -> new Stripe.Member(new ServerId(i), 16 + i, false))
                .toList());
    Map<String, StorageChange> all = new LinkedHashMap<>();
    all.put("grant-moves", new StorageChange.GrantMoves());
    all.put("move-to-shards", move(block.at(new Location.Coded(stripe), List.of())));
    return all;
  }

  private static StorageChange move(BlockInfo target) {
    return new StorageChange.MoveBlocks(20, 24, List.of(new StorageChange.Move(target, 6, true)));
  }
}
