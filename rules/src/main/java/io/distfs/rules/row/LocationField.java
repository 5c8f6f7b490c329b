package io.distfs.rules.row;

import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The last field of a {@link BlockRecord}, absent for a replicated block. Stateless. */
public final class LocationField {
  private static final int CODED_TAG = 4;
  private static final int SHARD_TAG = 5;
  private static final int STORED_TAG = 6;

  private LocationField() {}

  static void write(ValueWriter out, Location location) {
    switch (location) {
      case Location.Replicated _ -> {}
      case Location.Coded(Stripe stripe) -> write(out.u8(CODED_TAG), stripe);
      case Location.Shard(Stripe stripe) -> write(out.u8(SHARD_TAG), stripe);
      case Location.Stored stored ->
          writeObject(out.u8(STORED_TAG).i64(stored.store().number()), stored.object())
              .u8(stored.isBad() ? 1 : 0);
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
      case STORED_TAG ->
          new Location.Stored(StorageClass.store(in.i64()), readObject(in), in.u8() != 0);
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

  public static ValueWriter writeObject(ValueWriter out, ObjectId object) {
    UUID cluster = object.cluster().value();
    return out.i64(cluster.getMostSignificantBits())
        .i64(cluster.getLeastSignificantBits())
        .i64(object.block().value())
        .i64(object.ticket())
        .i64(object.salt());
  }

  static ObjectId readObject(ValueReader in) {
    return new ObjectId(
        new ClusterId(new UUID(in.i64(), in.i64())), new BlockId(in.i64()), in.i64(), in.i64());
  }
}
