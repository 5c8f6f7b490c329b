package io.distfs.shared.wire;

import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Walk;

/** Bytes of the commands of the leader's walks. Stateless. */
final class WalkCodec {
  private WalkCodec() {}

  static void write(WireWriter writer, Mutation.SaveWalk save) {
    writer.u8(save.walk().tag());
    writer.flag(save.complete());
    BytesCodec.write(writer, "state of a walk", save.state(), Walk.STATE_BYTES_MAX);
  }

  static Mutation.SaveWalk readSave(WireReader reader) {
    int tag = reader.u8();
    Walk walk = Walk.ofTag(tag);
    if (walk == null) {
      throw reader.unknown("walk", tag);
    }
    return new Mutation.SaveWalk(
        walk,
        reader.flag("complete"),
        BytesCodec.read(reader, "state of a walk", Walk.STATE_BYTES_MAX));
  }
}
