package io.distfs.server.replication;

import io.distfs.server.block.BlockStore;
import io.distfs.server.block.PinnedBlock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.VectorReadCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Collects the response to a {@link VectorRead}. Used by one thread at a time. */
final class VectorResponse implements AutoCloseable {
  private final BlockStore store;
  private final List<VectorRead.Part> parts = new ArrayList<>();
  private final List<PinnedBlock> unsent = new ArrayList<>();

  VectorResponse(BlockStore store) {
    this.store = store;
  }

  /** Reads and verifies the next range. A failure becomes that range's status. */
  void add(BlockRead range) {
    try {
      PinnedBlock pinned = store.read(range.block(), range.offset(), range.length());
      unsent.add(pinned);
      parts.add(
          new VectorRead.Part(
              Errno.OK, pinned.length(), new BlockRead.Reply(pinned.offset(), pinned.checksums())));
    } catch (FsException e) {
      parts.add(VectorRead.Part.failed(e.errno()));
    }
  }

  /** The blocks stay pinned until the transport has written their bytes. */
  void send(Responder responder) {
    ByteBuffer header = VectorReadCodec.encodeReply(new VectorRead.Reply(parts));
    List<PinnedBlock> sent = List.copyOf(unsent);
    ByteBuffer[] buffers = sent.stream().map(PinnedBlock::buffer).toArray(ByteBuffer[]::new);
    unsent.clear();
    responder.reply(header, Payload.of(() -> sent.forEach(PinnedBlock::close), buffers));
  }

  @Override
  public void close() {
    unsent.forEach(PinnedBlock::close);
  }
}
