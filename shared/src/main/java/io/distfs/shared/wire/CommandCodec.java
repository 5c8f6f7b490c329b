package io.distfs.shared.wire;

import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.message.Command;
import java.nio.ByteBuffer;

/** Bytes of a command, as sent and as it stands in the replicated log. Stateless. */
public final class CommandCodec {
  public static final WireCodec<Command> MESSAGE = WireCodec.of("command", CommandCodec::command);

  private CommandCodec() {}

  public static ByteBuffer encode(Command command) {
    return MESSAGE.encode(command);
  }

  /** Throws an FsException with EBADMSG if the bytes are not one command. */
  public static Command decode(ByteBuffer bytes) {
    return MESSAGE.decode(bytes);
  }

  private static Command command(FieldIo<Command> io) {
    return new Command(
        io.field(SESSION, Command::session),
        io.u63("sequence", Command::sequence),
        io.u63("lowest open", Command::lowestOpen),
        io.field(MutationCodec.MUTATION, Command::mutation));
  }
}
