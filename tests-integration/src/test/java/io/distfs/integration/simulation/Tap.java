package io.distfs.integration.simulation;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Reply;
import java.nio.ByteBuffer;

/** Sees each request that succeeds, as its reply leaves the server. It must consume no buffer. */
@FunctionalInterface
interface Tap {
  void replied(Sent request, Reply reply);

  /** A request, and when it was sent. */
  record Sent(Host from, HostPort to, MessageKind kind, ByteBuffer header, long nanos) {
    @Override
    public ByteBuffer header() {
      return header.duplicate();
    }
  }
}
