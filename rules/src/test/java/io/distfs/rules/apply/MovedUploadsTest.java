package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The first server drains, and has copied an uncommitted block to the second. */
class MovedUploadsTest {
  private static final ServerId FROM = new ServerId(1);
  private static final ServerId TO = new ServerId(2);

  private final Scenario fs = new Scenario();
  private final StateFacts facts = new StateFacts(fs.store());
  private final InodeId file = fs.create(InodeId.ROOT, "file");
  private final BlockInfo block = fs.block(100).withServers(List.of(FROM), 1);

  @BeforeEach
  void drain() {
    assertThat(
            Stream.of(
                    new Mutation.RaiseLevel(Level.SCALE),
                    new Mutation.Members(new MemberChange.SetCopies(1)),
                    new Mutation.Heal(new HealingChange.SetDraining(FROM, true)))
                .map(fs::system))
        .allMatch(outcome -> outcome.errno() == Errno.OK);
  }

  private Errno move(long epochsAgo, ServerId to) {
    var upload = new HealingChange.Upload(fs.session(), block.block(), List.of(to));
    return fs.system(
            new Mutation.Heal(
                new HealingChange.MoveUploads(
                    FROM, facts.clusterMap().epoch() - epochsAgo, List.of(upload))))
        .errno();
  }

  @Test
  void doubtfulCopiesJustifyNoDeletion() {
    assertThat(move(1, TO)).isEqualTo(Errno.EAGAIN);
    assertThat(move(0, FROM)).isEqualTo(Errno.EINVAL);
    assertThat(facts.hasReclaims()).isFalse();
  }

  @Test
  void aBlockThatWasCommittedMeanwhileKeepsItsReplica() {
    fs.ok(
        new Mutation.WriteData(
            file, List.of(Scenario.extent(0, 100, block, 0)), List.of(block), fs.now()));
    assertThat(move(0, TO)).isEqualTo(Errno.OK);
    assertThat(facts.block(block.block())).isEqualTo(block);
    assertThat(facts.hasReclaims()).isFalse();
  }

  @Test
  void theCopiesBecomeGarbageWithTheSession() {
    assertThat(move(0, TO)).isEqualTo(Errno.OK);
    assertThat(facts.isGarbage(block.block())).isFalse();
    assertThat(fs.problems()).isEmpty();

    fs.ok(new Mutation.CloseSession());
    assertThat(facts.isGarbage(block.block())).isTrue();
    assertThat(fs.problems()).isEmpty();
  }
}
