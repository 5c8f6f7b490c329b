package io.distfs.server.namespace;

import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.List;

/** The last field of a {@link BlockRecord}, absent for a replicated block. Stateless. */
final class LocationField {
  private static final int CODED_TAG = 4;
  private static final int SHARD_TAG = 5;

  private LocationField() {}

  static void write(ValueWriter out, Location location) {
    switch (location) {
      case Location.Replicated _ -> {}
      case Location.Coded(Stripe stripe) -> write(out.u8(CODED_TAG), stripe);
      case Location.Shard(Stripe stripe) -> write(out.u8(SHARD_TAG), stripe);
    }
  }

  private static void write(ValueWriter out, Stripe stripe) {
    out.i64(stripe.parent().value()).i64(stripe.first().value());
    out.u8(stripe.code().data()).u8(stripe.code().parity()).i32(stripe.shardBytes());
    stripe
        .members()
        .forEach(
            member ->
                out.u16(member.server().value()).i32(member.checksum()).u8(member.isBad() ? 1 : 0));
  }

  static Location read(int tag, ValueReader in) {
    return switch (tag) {
      case CODED_TAG -> new Location.Coded(readStripe(in));
      case SHARD_TAG -> new Location.Shard(readStripe(in));
      default -> throw new IllegalArgumentException("unknown field " + tag);
    };
  }

  private static Stripe readStripe(ValueReader in) {
    BlockId parent = new BlockId(in.i64());
    BlockId first = new BlockId(in.i64());
    var code = new StorageClass.Coded(in.u8(), in.u8());
    int shardBytes = in.i32();
    List<Stripe.Member> members = new ArrayList<>();
    while (members.size() < code.shards()) {
      members.add(new Stripe.Member(new ServerId(in.u16()), in.i32(), in.u8() != 0));
    }
    return new Stripe(parent, first, code, shardBytes, members);
  }
}
