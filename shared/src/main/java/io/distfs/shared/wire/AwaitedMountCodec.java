package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.bytes32;
import static io.distfs.shared.wire.Codecs.list8;
import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitedMount;
import java.util.List;

/** Bytes of a list of mounts that the leader waits for. Stateless. */
final class AwaitedMountCodec {
  static final Codec<List<AwaitedMount>> MOUNTS =
      list8("awaited mounts", AwaitedMount.COUNT_MAX, AwaitedMountCodec::mount);

  private AwaitedMountCodec() {}

  private static AwaitedMount mount(FieldIo<AwaitedMount> io) {
    SessionId session = io.field(SESSION, AwaitedMount::session);
    long lateMillis = io.u63("milliseconds", AwaitedMount::lateMillis);
    ByteString name = io.field(bytes32("name", WireLimits.TEXT_BYTES_MAX), AwaitedMount::name);
    return new AwaitedMount(session, name, lateMillis);
  }
}
