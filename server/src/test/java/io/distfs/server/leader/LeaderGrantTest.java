package io.distfs.server.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the leader's block IDs are valid, and when they are closed. */
class LeaderGrantTest {
  private SoleLeader leader;
  private LeaderGrant grant;

  @BeforeEach
  void start(@TempDir Path directory) {
    leader = new SoleLeader(directory);
    grant = LeaderGrant.ofMoves(leader.context);
  }

  @AfterEach
  void stop() {
    leader.close();
  }

  @Test
  void clusterThatNeverHadAGrantCommitsNothing() {
    grant.closeAbandonedIds();
    assertThat(leader.entries).isZero();
    assertThat(grant.has(1)).isFalse();
  }

  @Test
  void grantIsUsedUpInAscendingOrder() {
    grant.renew();
    long first = grant.draw(Mutation.GRANT_MAX - 1);
    assertThat(grant.has(2)).isFalse();
    assertThat(grant.has(1)).isTrue();
    assertThat(grant.draw(1)).isEqualTo(first + Mutation.GRANT_MAX - 1);
  }

  @Test
  void idsOfAnEarlierTermAreClosed() {
    grant.renew();
    leader.term++;
    assertReplacedOnce();
  }

  @Test
  void idsOfFailedWorkAreClosed() {
    grant.renew();
    FsException failure = new FsException(Errno.EAGAIN, "the outcome is unknown");
    assertThatThrownBy(
            () ->
                grant.abandonOnFailure(
                    () -> {
                      throw failure;
                    }))
        .isSameAs(failure);
    assertReplacedOnce();
  }

  @Test
  void commitUnderAReplacedGrantIsRetryableWithANewOne() {
    LeaderGrant replaced = LeaderGrant.ofRepacks(leader.context);
    replaced.renew();
    LeaderGrant.ofRepacks(leader.context).renew();
    var block = new BlockInfo(new BlockId(replaced.draw(1)), 1, 0, List.of(new ServerId(1)), 1);
    assertThatThrownBy(() -> replaced.commit(new Mutation.Repack(InodeId.ROOT, block, List.of())))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EAGAIN))
        .hasMessageContaining("Repack was refused: ESTALE");
    assertThat(replaced.has(1)).isFalse();
  }

  private void assertReplacedOnce() {
    long abandoned = grant.nextId();
    assertThat(grant.has(1)).isFalse();
    grant.closeAbandonedIds();
    grant.closeAbandonedIds();
    assertThat(grant.has(1)).isTrue();
    assertThat(grant.nextId()).isEqualTo(abandoned + Mutation.GRANT_MAX);
  }
}
