package io.distfs.cli.view;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.ServerId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The storage classes in {@code distfs info}. Immutable.
 *
 * @param setting the file's {@code class}; null if it is not known
 * @param prefixes what precedes the names of a store's objects
 */
public record LocationView(
    @Nullable String setting, Function<StorageClass.InStore, String> prefixes) {
  /** The present class of a block, or of inline data. */
  static String classOf(@Nullable BlockInfo block) {
    return block == null ? "inline" : block.location().storageClass().toString();
  }

  /** The servers that store a block or its shards, as opposed to its gateways. */
  static List<ServerId> holders(BlockInfo block) {
    if (block.location() instanceof Location.Coded(Stripe stripe)) {
      return stripe.servers();
    }
    return block.location().isMoved() ? List.of() : block.servers();
  }

  /** Of a moved block. */
  static String state(BlockInfo block) {
    if (block.location() instanceof Location.Stored stored && stored.isBad()) {
      return classOf(block) + ", damaged";
    }
    long bad =
        block.location() instanceof Location.Coded(Stripe stripe)
            ? stripe.members().stream().filter(Stripe.Member::isBad).count()
            : 0;
    return classOf(block) + (bad == 0 ? "" : ", " + bad + " shard(s) damaged");
  }

  /** Adds the fields of one segment. */
  void addTo(Map<String, @Nullable Object> json, @Nullable BlockInfo block) {
    json.put("class", classOf(block));
    if (block != null && block.location() instanceof Location.Coded(Stripe stripe)) {
      json.put(
          "shards",
          IntStream.range(0, stripe.members().size())
              .mapToObj(index -> shard(stripe, index))
              .toList());
    } else if (block != null && block.location() instanceof Location.Stored stored) {
      json.put("object", prefixes.apply(stored.store()) + stored.object().name());
    }
  }

  private static Map<String, Object> shard(Stripe stripe, int index) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("index", index);
    json.put("block", stripe.shard(index).block().toString());
    json.put("server", stripe.members().get(index).server().value());
    json.put("good", !stripe.members().get(index).isBad());
    return json;
  }
}
