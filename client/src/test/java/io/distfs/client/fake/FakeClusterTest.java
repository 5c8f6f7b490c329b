package io.distfs.client.fake;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The faults and leases of the fake reach changes that go together. */
class FakeClusterTest {
  private static final Duration DEADLINE = Duration.ofSeconds(8);

  private final FakeCluster cluster = new FakeCluster(1);
  private final HostPort leader = cluster.addresses().getFirst();
  private final InodeId file = cluster.plant("f");
  private final SessionId session = open();

  @Test
  void partsAreRefusedOneByOneAndCarriedOutOnce() {
    cluster.refuse(write(1)::equals);
    cluster.inlineBytesMax(10);
    Command flush = together(1, true, write(1), write(2), write(11));
    assertThat(((Result.Parts) send(flush).result()).outcomes())
        .extracting(Outcome::errno)
        .containsExactly(Errno.EINVAL, Errno.OK, Errno.E2BIG);
    assertThat(send(flush).errno()).isEqualTo(Errno.OK);
    assertThat(cluster.applied()).containsExactly(write(2));
    assertThat(cluster.attributes(file).size()).isEqualTo(2);
  }

  @Test
  void aLeaseOfAnotherSessionSendsAwayAllButAFlush() {
    assertThat(send(new Command(open(), 1, 1, write(1))).errno()).isEqualTo(Errno.OK);
    assertThat(send(together(1, false, write(2))).errno()).isEqualTo(Errno.EAGAIN);
    assertThat(send(together(2, true, write(3))).errno()).isEqualTo(Errno.OK);
    assertThat(cluster.applied()).containsExactly(write(1), write(3));
  }

  @Test
  void anEndedSessionIsAdoptedAndItsChangesAreRedoneUpToARefusal() {
    UUID nonce = UUID.randomUUID();
    SessionId ended = open(nonce);
    cluster.forgetSessions();
    SessionId next = open();
    cluster.inlineBytesMax(10);
    List<Mutation.Redo.Step> steps =
        Stream.of(write(1), write(11), write(2))
            .map(change -> new Mutation.Redo.Step(Timestamp.EPOCH, change, List.of()))
            .toList();

    Outcome adopted = send(new Command(next, 1, 1, new Mutation.AdoptSession(ended, nonce)));
    Outcome redone = send(new Command(next, 2, 2, new Mutation.Redo(steps)));

    assertThat(adopted.result()).isEqualTo(new Result.Adopted(0, List.of()));
    assertThat(((Result.Parts) redone.result()).outcomes())
        .extracting(Outcome::errno)
        .containsExactly(Errno.OK, Errno.E2BIG);
    assertThat(cluster.applied()).endsWith(write(1));
  }

  private SessionId open() {
    return open(UUID.randomUUID());
  }

  private SessionId open(UUID nonce) {
    Mutation open = new Mutation.OpenSession(nonce, ByteString.EMPTY);
    return ((Result.SessionOpened) send(Command.system(open)).result()).session();
  }

  private Mutation write(int bytes) {
    Segment data = new InlineSegment(0, ByteString.wrap(new byte[bytes]));
    return new Mutation.WriteData(file, List.of(data), List.of(), Timestamp.EPOCH);
  }

  private Command together(long sequence, boolean flush, Mutation... changes) {
    List<Mutation.Together.Part> parts =
        Stream.of(changes).map(one -> new Mutation.Together.Part(Timestamp.EPOCH, one)).toList();
    return new Command(session, sequence, 1, new Mutation.Together(parts, flush, List.of()));
  }

  private Outcome send(Command command) {
    return cluster.mutateLeased(leader, command, DEADLINE).join().outcome();
  }
}
