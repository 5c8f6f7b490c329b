package io.distfs.shared.wire;

import static io.distfs.shared.wire.IdCodec.BLOCK;
import static io.distfs.shared.wire.IdCodec.CLUSTER;
import static io.distfs.shared.wire.IdCodec.SERVER;

import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Location.Coded;
import io.distfs.shared.fs.Location.Replicated;
import io.distfs.shared.fs.Location.Shard;
import io.distfs.shared.fs.Location.Stored;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.fs.Stripe.Member;
import io.distfs.shared.id.BlockId;
import java.util.List;

/** Bytes of a {@link Location}. Stateless. */
final class LocationCodec {
  static final Union<Location> LOCATION =
      Union.of("location", Location.class)
          .add(0, Replicated.class, _ -> new Replicated())
          .add(4, Coded.class, io -> new Coded(io.field(LocationCodec::stripe, Coded::stripe)))
          .add(5, Shard.class, io -> new Shard(io.field(LocationCodec::stripe, Shard::stripe)))
          .add(6, Stored.class, LocationCodec::stored)
          .build();

  private LocationCodec() {}

  private static Stripe stripe(FieldIo<Stripe> io) {
    BlockId parent = io.field(BLOCK, Stripe::parent);
    BlockId first = io.field(BLOCK, Stripe::first);
    StorageClass.Coded code = io.field(LocationCodec::code, Stripe::code);
    int shardBytes = io.i32(Stripe::shardBytes);
    Codec<Member> member = LocationCodec::member;
    // The code gives their number, so they have no count.
    Codec<List<Member>> members =
        Codec.of(
            (writer, all) -> Decoding.writeAll(writer, all, member::write),
            reader -> Decoding.readAll(reader, code.shards(), member::read));
    return new Stripe(parent, first, code, shardBytes, io.field(members, Stripe::members));
  }

  private static StorageClass.Coded code(FieldIo<StorageClass.Coded> io) {
    return new StorageClass.Coded(
        io.u8(StorageClass.Coded::data), io.u8(StorageClass.Coded::parity));
  }

  private static Member member(FieldIo<Member> io) {
    return new Member(
        io.field(SERVER, Member::server), io.i32(Member::checksum), io.flag("bad", Member::isBad));
  }

  static Stored stored(FieldIo<Stored> io) {
    return new Stored(
        io.field(StoreCodec.STORE_ID, Stored::store),
        io.field(LocationCodec::object, Stored::object),
        io.flag("bad", Stored::isBad));
  }

  private static ObjectId object(FieldIo<ObjectId> io) {
    return new ObjectId(
        io.field(CLUSTER, ObjectId::cluster),
        io.field(BLOCK, ObjectId::block),
        io.u63("ticket", ObjectId::ticket),
        io.i64(ObjectId::salt));
  }
}
