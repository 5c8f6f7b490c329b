package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.OUT_HEADER;
import static io.distfs.mount.direct.KernelStructs.at;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.Errno;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responses of at most a page, which need no {@link Exchange}. Thread-safe. */
final class ShortReplies {
  private static final long LENGTH = at(OUT_HEADER, "len");
  private static final long ERROR = at(OUT_HEADER, "error");
  private static final long UNIQUE = at(OUT_HEADER, "unique");

  private static final Logger LOG = LoggerFactory.getLogger(ShortReplies.class);

  private final Device device;

  ShortReplies(Device device) {
    this.device = device;
  }

  /** Answers a request; false, and harmless, if somebody else has. */
  boolean send(long unique, Errno errno) {
    return send(unique, errno, new byte[0]);
  }

  boolean send(long unique, Errno errno, byte[] body) {
    CallTrace.failed(errno);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(OUT_HEADER.byteSize() + body.length, Long.BYTES);
      message.asSlice(OUT_HEADER.byteSize()).copyFrom(MemorySegment.ofArray(body));
      message.set(JAVA_INT, LENGTH, (int) message.byteSize());
      message.set(JAVA_INT, ERROR, -errno.number());
      message.set(JAVA_LONG, UNIQUE, unique);
      int refused = device.write(message, message.byteSize());
      device.unanswered().responded(unique);
      if (refused != 0) {
        LOG.debug("request {} was answered already: {}", unique, Errno.of(refused));
      }
      return refused == 0;
    }
  }
}
