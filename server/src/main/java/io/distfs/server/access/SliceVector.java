package io.distfs.server.access;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.wire.VectorReadCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One vectored read with slices. The small files of a compressed pack share frames, which are read
 * once. If the frames exceed a vectored read, the response ends early, and the client asks again
 * for the rest. Used by one thread at a time.
 */
final class SliceVector {
  private final List<PermittedRead> reads = new ArrayList<>();

  /** The distinct stored ranges, each with its index. */
  private final Map<BlockRead, Integer> sources = new LinkedHashMap<>();

  private @Nullable BlockRead decodedSource;
  private List<ByteBuffer> decoded = List.of();

  /** EINVAL if the frames of the first range alone are too many. */
  SliceVector(List<PermittedRead> wanted) {
    int bytes = 0;
    for (PermittedRead read : wanted) {
      bytes += sources.containsKey(read.stored()) ? 0 : read.stored().length();
      if (bytes > VectorRead.BYTES_MAX) {
        break;
      }
      sources.putIfAbsent(read.stored(), sources.size());
      reads.add(read);
    }
    if (reads.isEmpty()) {
      throw new FsException(
          Errno.EINVAL, "a slice of " + bytes + " stored bytes needs a read of its own");
    }
  }

  VectorRead stored() {
    return new VectorRead(List.copyOf(sources.keySet()));
  }

  SliceResponder.Response respond(SliceResponder.Response stored) {
    List<VectorRead.Part> found = VectorReadCodec.REPLY.decode(stored.header()).parts();
    List<PermittedRead.Bytes> bytes = new ArrayList<>();
    int offset = 0;
    for (VectorRead.Part part : found) {
      bytes.add(
          new PermittedRead.Bytes(
              part.read(), PermittedRead.cut(stored.views(), offset, part.length())));
      offset += part.length();
    }
    List<VectorRead.Part> parts = new ArrayList<>();
    List<ByteBuffer> views = new ArrayList<>();
    for (PermittedRead read : reads) {
      int index = Objects.requireNonNull(sources.get(read.stored()));
      if (index >= found.size()) {
        break;
      }
      parts.add(
          found.get(index).status() == Errno.OK
              ? cut(read, bytes.get(index), views)
              : found.get(index));
    }
    return new SliceResponder.Response(
        VectorReadCodec.REPLY.encode(new VectorRead.Reply(parts)), views);
  }

  private VectorRead.Part cut(
      PermittedRead read, PermittedRead.Bytes stored, List<ByteBuffer> views) {
    try {
      PermittedRead.Bytes response = read.respond(stored, () -> decode(read, stored));
      response.views().forEach(view -> views.add(view.slice()));
      return new VectorRead.Part(Errno.OK, response.length(), response.header());
    } catch (FsException e) {
      return VectorRead.Part.failed(e.errno());
    }
  }

  private List<ByteBuffer> decode(PermittedRead read, PermittedRead.Bytes stored) {
    if (!read.stored().equals(decodedSource)) {
      decoded = read.decode(stored);
      decodedSource = read.stored();
    }
    return decoded;
  }
}
