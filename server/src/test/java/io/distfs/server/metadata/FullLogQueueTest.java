package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.metadata.SimulatedLeader.Sender;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.LeaseCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FullLogQueueTest {
  @Test
  void refusedChangeWithholdsNoLease(@TempDir Path directory) {
    try (SimulatedLeader leader = new SimulatedLeader(directory)) {
      Sender key = leader.enrol(Token.Role.MOUNT);
      SimulatedSession busy = new SimulatedSession(leader, key);
      SimulatedSession reader = new SimulatedSession(leader, key);
      var _ = reader.keepAlive();
      ByteBuffer filler = encode(busy, new Mutation.ReportHeld(0, List.of()));
      for (int i = 0; i <= Batcher.QUEUE_BYTES_MAX / Batcher.QUEUED_BYTES_MIN / 2; i++) {
        var _ = leader.send(key, MessageKind.MUTATE, filler);
      }
      var chmod =
          new Mutation.SetAttributes(InodeId.ROOT, AttributeChange.ofMode(0700), Credentials.ROOT);
      assertThat(leader.send(key, MessageKind.MUTATE, encode(busy, chmod)))
          .isCompletedExceptionally();

      var query =
          new LeasedQuery(reader.id, Generation.NONE, new Query.GetAttributes(InodeId.ROOT));
      ByteBuffer response = reader.call(MessageKind.LEASED_QUERY, LeaseCodec.QUERY.encode(query));
      assertThat(LeaseCodec.ANSWER.decode(response).leases()).hasSize(1);
    }
  }

  private static ByteBuffer encode(SimulatedSession session, Mutation mutation) {
    return CommandCodec.encode(new Command(session.id, 1, 1, mutation));
  }
}
