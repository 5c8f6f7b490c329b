package io.distfs.server.metadata;

import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.util.List;

/** Commits one command as a log entry, past the leader's checks. For tests of other packages. */
public final class SingleEntry {
  private SingleEntry() {}

  public static Outcome commit(RaftEngine raft, Timestamp time, Command command) {
    ByteBuffer entry = BatchCodec.encode(new Batch(time, List.of(CommandCodec.encode(command))));
    return ((Outcomes) raft.propose(entry).join()).list().getFirst();
  }
}
