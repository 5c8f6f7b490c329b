package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ResumeSessionTest {
  private static final long NONCE = 77;
  private static final long FIRST = 1L << 40;
  private static final Mutation RESUME = new Mutation.ResumeSession(new UUID(0, NONCE));

  private final Scenario fs = new Scenario();
  private final InodeId file = fs.create(InodeId.ROOT, "f");
  private final SessionId session = fs.open(NONCE);

  private Outcome send(long sequence, Mutation mutation) {
    return fs.apply(new Command(session, sequence, sequence, mutation));
  }

  private Outcome resize(long sequence, long size) {
    return send(sequence, fs.change(file, AttributeChange.ofSize(size)));
  }

  @BeforeEach
  void raiseLevel() {
    fs.system(new Mutation.RaiseLevel(Level.RESILIENCE));
  }

  @AfterEach
  void stateIsSound() {
    assertThat(fs.problems()).isEmpty();
  }

  @Test
  void aDelayedCommandOfTheDeadProcessIsNotApplied() {
    assertThat(resize(1, 10).errno()).isEqualTo(Errno.OK);
    assertThat(send(FIRST, RESUME)).isEqualTo(Outcome.DONE);

    assertThat(resize(2, 20).errno()).isEqualTo(Errno.EINVAL);
    assertThat(fs.stat(file).size()).isEqualTo(10);
  }

  @Test
  void aRepeatOrAnOlderResumptionChangesNothing() {
    assertThat(send(2 * FIRST, RESUME)).isEqualTo(Outcome.DONE);
    assertThat(send(2 * FIRST, RESUME)).isEqualTo(Outcome.DONE);
    assertThat(send(FIRST, RESUME).errno()).isEqualTo(Errno.EINVAL);

    assertThat(resize(2 * FIRST + 1, 30).errno()).isEqualTo(Errno.OK);
  }

  @Test
  void aWrongNonceOrNumberLeavesTheSessionAlone() {
    assertThat(send(FIRST, new Mutation.ResumeSession(new UUID(1, 1))).result())
        .isEqualTo(new Result.SessionGone(session));
    assertThat(send(Long.MAX_VALUE, RESUME).errno()).isEqualTo(Errno.EINVAL);

    assertThat(resize(1, 10).errno()).isEqualTo(Errno.OK);
  }

  @Test
  void aSessionThatMayHaveLostLocksIsNotResumed() {
    assertThat(send(1, new Mutation.Delegation(new DelegationChange.Acquire(file, 1, List.of()))))
        .isEqualTo(Outcome.DONE);
    assertThat(fs.system(new Mutation.MarkStale(session, 0))).isEqualTo(Outcome.DONE);
    assertThat(fs.system(new Mutation.Delegation(new DelegationChange.Revoke(file))))
        .isEqualTo(Outcome.DONE);

    assertThat(send(FIRST, RESUME).result()).isEqualTo(new Result.SessionGone(session));
  }
}
