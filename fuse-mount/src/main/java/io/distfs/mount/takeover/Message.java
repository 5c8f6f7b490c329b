package io.distfs.mount.takeover;

import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.DescriptorSocket;
import io.distfs.shared.libc.FileDescriptors;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One packet between daemons, keepers and the upgrade command. Immutable. */
record Message(Kind kind, long number, String text, @Nullable Descriptors descriptors) {
  private static final int TEXT_CHARACTERS_MAX = 1300;

  /** Other releases read these numbers. See docs/internals/take-over.md. */
  enum Kind {
    REFUSED(1),
    UPGRADE(2),
    HELLO(3),
    OFFER(4),
    PREPARED(5),
    QUIESCED(6),
    READY(7),
    DONE(8),
    RELEASED(9),
    SERVING(10),
    STORE(11),
    FETCH(12),
    DROP(13);

    private final int tag;

    Kind(int tag) {
      this.tag = tag;
    }
  }

  Message(Kind kind) {
    this(kind, 0, "");
  }

  Message(Kind kind, long number, String text) {
    this(kind, number, text, null);
  }

  static Message refusal(String cause) {
    return new Message(
        Kind.REFUSED, 0, cause.substring(0, Math.min(cause.length(), TEXT_CHARACTERS_MAX)));
  }

  void sendTo(DescriptorSocket socket) {
    WireWriter out = new WireWriter();
    out.u8(kind.tag);
    out.i64(number);
    out.text("text", text);
    socket.send(out.toByteArray(), descriptors == null ? List.of() : descriptors.list());
  }

  /** Fields that a later release appends are ignored. EBADMSG. */
  static Message of(DescriptorSocket.Packet packet) {
    List<Integer> passed = packet.descriptors();
    try {
      WireReader in = new WireReader("take-over message", packet.bytes());
      if (passed.size() == 1) {
        throw in.invalid("one descriptor instead of two", null);
      }
      int tag = in.u8();
      Kind kind =
          Stream.of(Kind.values())
              .filter(each -> each.tag == tag)
              .findAny()
              .orElseThrow(() -> in.unknown("kind", tag));
      return new Message(
          kind,
          in.i64(),
          in.text("text"),
          passed.isEmpty() ? null : new Descriptors(passed.get(0), passed.get(1)));
    } catch (FsException e) {
      passed.forEach(FileDescriptors::close);
      throw e;
    }
  }
}
