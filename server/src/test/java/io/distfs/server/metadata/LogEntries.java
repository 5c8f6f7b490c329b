package io.distfs.server.metadata;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.util.List;

/** Entries of the log, for a test that proposes what no client may. Stateless. */
public final class LogEntries {
  private LogEntries() {}

  /** With one command of the leader. */
  public static ByteBuffer of(Timestamp time, Mutation mutation) {
    return BatchCodec.encode(
        new Batch(time, List.of(CommandCodec.encode(Command.system(mutation)))));
  }
}
