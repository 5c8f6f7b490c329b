package io.distfs.shared.transport;

import java.nio.ByteBuffer;

/** A reply as it arrived. The caller owns the payload and closes it. */
public record Reply(ByteBuffer header, Payload payload) {
  /** A reply without bulk bytes. */
  public static Reply of(ByteBuffer header) {
    return new Reply(header, Payload.empty());
  }
}
