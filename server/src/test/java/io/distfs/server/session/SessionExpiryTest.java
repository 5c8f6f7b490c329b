package io.distfs.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.metadata.SimulatedLeader;
import io.distfs.server.metadata.SimulatedSession;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.QueryCodec;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionExpiryTest {
  @Test
  void queryEndsOnlyTheStaleWriterOfItsFileAndWaitsForNoRound(@TempDir Path directory) {
    try (SimulatedLeader leader = new SimulatedLeader(directory)) {
      SimulatedLeader.Sender key = leader.enrol(Token.Role.MOUNT);
      SimulatedSession writer = new SimulatedSession(leader, key);
      SimulatedSession bystander = new SimulatedSession(leader, key);
      InodeId file = writer.grantInode();
      Outcome _ = writer.create("file", file);
      var _ = bystander.keepAlive();
      var _ = writer.keepAlive();
      Mutation truncate =
          new Mutation.SetAttributes(file, AttributeChange.ofSize(1), Credentials.ROOT);
      Outcome _ =
          writer.mutate(
              new Mutation.Together(
                  List.of(new Mutation.Together.Part(Timestamp.EPOCH, truncate)), true, List.of()));
      for (int second = 0; second < SimulatedLeader.TIMEOUT.toSeconds() + 2; second++) {
        leader.tick();
      }
      assertThat(leader.facts().staleSessions()).containsOnlyKeys(writer.id, bystander.id);

      var response =
          leader.send(
              key, MessageKind.QUERY, QueryCodec.MESSAGE.encode(new Query.GetAttributes(file)));
      leader.commit();

      assertThat(response).isCompleted();
      assertThat(leader.facts().staleSessions()).containsOnlyKeys(bystander.id);
    }
  }
}
