package io.distfs.rules.check;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.StorageTable;
import io.distfs.rules.row.StoreTable;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import java.util.HashMap;
import java.util.Map;

/** Verifies moved blocks, their shards and the totals of their classes. One run. */
final class LocationCheck {
  private final Inspection inspection;
  private final Map<StorageClass, StorageTable.Totals> counted = new HashMap<>();

  LocationCheck(Inspection inspection) {
    this.inspection = inspection;
  }

  void block(BlockRecord record) {
    BlockInfo info = record.info();
    if (info.location().isMoved()) {
      StorageClass of = info.location().storageClass();
      counted.put(of, counted.getOrDefault(of, StorageTable.Totals.ZERO).plus(info, 1));
      require(info.servers().isEmpty(), info, "is moved, but lists servers");
    }
    switch (info.location()) {
      case Location.Replicated _ -> {}
      case Location.Coded(Stripe stripe) -> checkStripe(info, stripe);
      case Location.Stored stored -> {
        StoreTable stores = new StoreTable(inspection.records().reader());
        require(
            stores.find(stored.store()) != null && stores.key() != null,
            info,
            "lies in a store that is unknown");
        require(
            !stores.isQueued(stored.store(), stored.object()),
            info,
            "has an object that is queued for deletion");
        require(
            stored.object().block().equals(info.block())
                && stores.isClosed(stored.object().ticket()),
            info,
            "has an object whose name may be used again");
      }
      case Location.Shard(Stripe stripe) -> {
        BlockRecord parent = inspection.records().block(stripe.parent());
        require(
            parent != null
                && parent.info().location().equals(new Location.Coded(stripe))
                && stripe.shards().contains(info)
                && record.references() == 0,
            info,
            "is no shard of its parent");
      }
    }
  }

  private void checkStripe(BlockInfo info, Stripe stripe) {
    require(
        stripe.servers().stream().distinct().count() == stripe.members().size(),
        info,
        "has two shards on one server");
    for (int index = 0; index < stripe.members().size(); index++) {
      BlockRecord shard = inspection.records().block(stripe.shard(index).block());
      require(
          shard != null
              && shard.info().equals(stripe.shard(index))
              && shard.bad().isEmpty() != stripe.members().get(index).isBad(),
          info,
          "disagrees with the row of its shard " + index);
    }
  }

  void finish() {
    Map<StorageClass, StorageTable.Totals> kept =
        new StorageTable(inspection.records().reader()).totals();
    if (!kept.equals(counted)) {
      inspection.problem("the totals of the classes are " + kept + ", counted " + counted);
    }
  }

  private void require(boolean holds, BlockInfo block, String otherwise) {
    if (!holds) {
      inspection.problem("block " + block.block() + " " + otherwise);
    }
  }
}
