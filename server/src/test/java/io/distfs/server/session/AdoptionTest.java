package io.distfs.server.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.metadata.SimulatedLeader;
import io.distfs.server.metadata.SimulatedSession;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.OutcomeCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader's part in adopting a session and redoing its changes. */
class AdoptionTest {
  private static final Outcome STALE = Outcome.refused(Errno.ESTALE);

  private SimulatedLeader leader;
  private SimulatedLeader.Sender key;
  private SimulatedSession old;
  private Mutation adopt;
  private InodeId file;

  /** The old session holds a write lease on the file. */
  @BeforeEach
  void lease(@TempDir Path directory) {
    leader = new SimulatedLeader(directory);
    key = leader.enrol(Token.Role.MOUNT);
    old = new SimulatedSession(leader, key);
    adopt =
        new Mutation.AdoptSession(
            old.id, Objects.requireNonNull(leader.facts().session(old.id)).nonce());
    file = old.grantInode();
    Outcome _ = old.create("file", file);
    var _ = old.keepAlive();
    var part = new Mutation.Together.Part(Timestamp.EPOCH, chmod(file));
    Outcome _ = old.mutate(new Mutation.Together(List.of(part), true, List.of()));
  }

  @AfterEach
  void close() {
    leader.close();
  }

  @Test
  void aRedoWaitsForTheLeaseOnAListedInodeUntilItsSessionIsAdopted() {
    CompletableFuture<ByteBuffer> response = sendFirst(key, listing(chmod(InodeId.ROOT), file));
    assertThat(response).isNotDone();

    assertThat(new SimulatedSession(leader, key).mutate(adopt).errno()).isEqualTo(Errno.OK);

    assertThat(errnos(response)).containsExactly(Errno.OK);
  }

  @Test
  void aScopedKeyRecallsNoLeaseByListingAnInodeOutsideItsTree() {
    InodeId home = old.grantInode();
    Outcome _ =
        old.mutate(
            new Mutation.MakeNode(
                InodeId.ROOT,
                FileName.of("home"),
                home,
                040755,
                0,
                ByteString.EMPTY,
                Credentials.ROOT,
                true));
    SimulatedLeader.Sender scoped = leader.enrol(Scope.of(home));

    assertThat(errnos(sendFirst(scoped, listing(chmod(home), file)))).containsExactly(Errno.ESTALE);
    assertThat(errnos(sendFirst(scoped, listing(chmod(home), home)))).containsExactly(Errno.OK);
    assertThat(new SimulatedSession(leader, scoped).mutate(adopt)).isEqualTo(STALE);
  }

  @Test
  void aSessionCannotBeAdoptedDuringOrAfterItsEviction() {
    assertThat(leader.evict(old.id)).isFalse();
    assertThat(new SimulatedSession(leader, key).mutate(adopt)).isEqualTo(STALE);

    for (int second = 0; leader.facts().hasSession(old.id); second++) {
      assertThat(second).isLessThan(60);
      leader.tick();
    }

    assertThat(leader.facts().hasTombstone(old.id)).isFalse();
  }

  @Test
  void evictingAnEndedSessionDeletesItsTombstone() {
    assertThat(new SimulatedSession(leader, key).mutate(adopt).errno()).isEqualTo(Errno.OK);

    assertThat(leader.evict(old.id)).isFalse();
    leader.tick();

    assertThat(leader.evict(old.id)).isTrue();
    assertThat(new SimulatedSession(leader, key).mutate(adopt)).isEqualTo(STALE);
  }

  @Test
  void aStepMayNotBeACommandOfTheLeader() {
    Mutation redo = listing(new Mutation.Denied(Errno.EPERM, null), file);

    assertThatThrownBy(() -> old.mutate(redo)).hasMessageContaining("only by the leader");
  }

  /** As the first command of a new session. */
  private CompletableFuture<ByteBuffer> sendFirst(SimulatedLeader.Sender from, Mutation mutation) {
    Command command = new Command(new SimulatedSession(leader, from).id, 1, 1, mutation);
    var response = leader.send(from, MessageKind.MUTATE, CommandCodec.encode(command));
    leader.commit();
    return response;
  }

  private static List<Errno> errnos(CompletableFuture<ByteBuffer> response) {
    var parts = (Result.Parts) OutcomeCodec.decode(response.resultNow()).result();
    return parts.outcomes().stream().map(Outcome::errno).toList();
  }

  private static Mutation listing(Mutation change, InodeId listed) {
    var unchanged = List.of(new InodeVersion(listed, Mutation.Redo.ANY_VERSION));
    return new Mutation.Redo(List.of(new Mutation.Redo.Step(Timestamp.EPOCH, change, unchanged)));
  }

  private static Mutation chmod(InodeId inode) {
    return new Mutation.SetAttributes(inode, AttributeChange.ofMode(0750), Credentials.ROOT);
  }
}
