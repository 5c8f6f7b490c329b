package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import org.junit.jupiter.api.Test;

class DeepRenameTest {
  @Test
  void aDirectoryMovesOutOfAVeryDeepTreeButNotIntoIt() {
    Scenario fs = new Scenario();
    assertThat(fs.system(new Mutation.RaiseLevel(Level.SCALE)).errno()).isEqualTo(Errno.OK);
    fs.ok(new Mutation.GrantInodes(40_000));
    InodeId deepest = InodeId.ROOT;
    for (int depth = 0; depth < 32_768; depth++) {
      deepest = fs.mkdir(deepest, "d");
    }
    InodeId tooDeep = fs.mkdir(deepest, "d");
    fs.mkdir(InodeId.ROOT, "moved");

    fs.refused(Errno.EXDEV, fs.rename(InodeId.ROOT, "moved", tooDeep, "moved", 0));
    fs.ok(fs.rename(InodeId.ROOT, "moved", deepest, "moved", 0));
    fs.mkdir(tooDeep, "inner");
    fs.ok(fs.rename(tooDeep, "inner", InodeId.ROOT, "inner", 0));
  }
}
