package io.distfs.shared.wire;

import java.nio.ByteBuffer;

/** A named message with the way to its bytes and back. */
record Sample<T>(String name, T value, WireCodec<T> codec) {

  ByteBuffer encode() {
    return codec.encode(value);
  }

  T decode(ByteBuffer bytes) {
    return codec.decode(bytes);
  }

  /** Decodes bytes and encodes what came out. */
  ByteBuffer recode(ByteBuffer bytes) {
    return codec.encode(decode(bytes));
  }

  @Override
  public String toString() {
    return name;
  }
}
