package io.distfs.shared.wire;

import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;

/** Bytes of a {@link Location}. Stateless. */
final class LocationCodec {
  private static final int REPLICATED = 0;
  private static final int CODED = 4;
  private static final int SHARD = 5;
  private static final int STORED = 6;

  private LocationCodec() {}

  static void write(WireWriter writer, Location location) {
    switch (location) {
      case Location.Replicated _ -> writer.u8(REPLICATED);
      case Location.Coded(Stripe stripe) -> write(writer, CODED, stripe);
      case Location.Shard(Stripe stripe) -> write(writer, SHARD, stripe);
      case Location.Stored stored -> StoreCodec.write(writer, STORED, stored);
    }
  }

  private static void write(WireWriter writer, int tag, Stripe stripe) {
    writer.u8(tag);
    IdCodec.write(writer, stripe.parent());
    IdCodec.write(writer, stripe.first());
    writer.u8(stripe.code().data());
    writer.u8(stripe.code().parity());
    writer.i32(stripe.shardBytes());
    for (Stripe.Member member : stripe.members()) {
      IdCodec.write(writer, member.server());
      writer.i32(member.checksum());
      writer.flag(member.isBad());
    }
  }

  static Location read(WireReader reader) {
    int tag = reader.u8();
    try {
      return switch (tag) {
        case REPLICATED -> Location.REPLICATED;
        case CODED -> new Location.Coded(readStripe(reader));
        case SHARD -> new Location.Shard(readStripe(reader));
        case STORED -> StoreCodec.readStored(reader);
        default -> throw reader.unknown("location", tag);
      };
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want the location of a block", e);
    }
  }

  private static Stripe readStripe(WireReader reader) {
    BlockId parent = IdCodec.readBlock(reader);
    BlockId first = IdCodec.readBlock(reader);
    var code = new StorageClass.Coded(reader.u8(), reader.u8());
    return new Stripe(
        parent,
        first,
        code,
        reader.i32(),
        Decoding.readAll(
            reader,
            code.shards(),
            each -> new Stripe.Member(IdCodec.readServer(each), each.i32(), each.flag("bad"))));
  }
}
