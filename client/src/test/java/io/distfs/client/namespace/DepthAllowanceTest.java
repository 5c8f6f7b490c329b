package io.distfs.client.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.inode.NewNode;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import org.junit.jupiter.api.Test;

class DepthAllowanceTest {
  private static Mutation makeIn(long parent, FileType type) {
    return new Mutation.MakeNode(
        new InodeId(parent),
        FileName.of("d"),
        new InodeId(parent + 1),
        type.modeBits(),
        0,
        ByteString.EMPTY,
        Credentials.ROOT,
        true);
  }

  @Test
  void aChainOfPredictedDirectoriesEndsWithASynchronousMkdir() {
    DepthAllowance allowance = new DepthAllowance();
    long bottom = 1;
    for (; bottom <= NewNode.LEVELS_AHEAD_MAX; bottom++) {
      assertThat(allowance.admits(makeIn(bottom, FileType.DIRECTORY))).isTrue();
      allowance.created(makeIn(bottom, FileType.DIRECTORY));
    }

    assertThat(allowance.admits(makeIn(bottom, FileType.DIRECTORY))).isFalse();
    assertThat(allowance.admits(makeIn(bottom, FileType.REGULAR))).isTrue();
    assertThat(allowance.admits(makeIn(bottom + 1, FileType.DIRECTORY))).isTrue();
  }
}
