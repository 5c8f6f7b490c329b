package io.distfs.rules.apply;

import static io.distfs.shared.id.InodeId.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.inode.NewNode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.SessionMode;
import java.util.List;
import org.junit.jupiter.api.Test;

class DepthRuleTest {
  private final Scenario fs = new Scenario(Level.SCALE);

  private InodeId nest(InodeId top, int levels) {
    InodeId bottom = top;
    for (int level = 0; level < levels; level++) {
      bottom = fs.mkdir(bottom, "d");
    }
    return bottom;
  }

  private Mutation.MakeNode mkdir(InodeId parent, String name) {
    return fs.make(parent, name, FileType.DIRECTORY, 0755);
  }

  private Errno send(Mutation mutation, boolean isFlush) {
    var part = new Mutation.Together.Part(fs.now(), mutation);
    var parts = (Result.Parts) fs.ok(new Mutation.Together(List.of(part), isFlush, List.of()));
    return parts.outcomes().getFirst().errno();
  }

  @Test
  void onlyASynchronousMkdirIsRefusedBeyondTheLimit() {
    fs.ok(new Mutation.GrantInodes(20_000));
    InodeId shallow = nest(ROOT, Limits.DEPTH_MAX - NewNode.LEVELS_AHEAD_MAX - 2);
    InodeId last = nest(shallow, NewNode.LEVELS_AHEAD_MAX + 1);
    InodeId older = nest(last, 2);
    assertThat(fs.system(new Mutation.RaiseLevel(Level.SAFE_DEFAULTS)).errno()).isEqualTo(Errno.OK);

    assertThat(send(mkdir(shallow, "leased"), false)).isEqualTo(Errno.OK);
    assertThat(fs.namespace().quotaRecalls().inodes()).isEmpty();
    Mutation.MakeNode deepest = mkdir(last, "deepest");
    assertThat(send(deepest, false)).isEqualTo(Errno.OK);
    assertThat(fs.namespace().quotaRecalls().inodes()).containsExactly(last, deepest.inode());
    assertThat(send(mkdir(deepest.inode(), "x"), false)).isEqualTo(Errno.ENAMETOOLONG);
    assertThat(send(mkdir(older, "x"), false)).isEqualTo(Errno.ENAMETOOLONG);
    assertThat(send(mkdir(older, "behind"), true)).isEqualTo(Errno.OK);
    var step = new Mutation.Redo.Step(fs.now(), mkdir(older, "redone"), List.of());
    var redone = (Result.Parts) fs.ok(new Mutation.Redo(List.of(step)));
    assertThat(redone.outcomes().getFirst().errno()).isEqualTo(Errno.OK);
    fs.create(older, "file");
    fs.ok(fs.rmdir(older, "behind"));

    fs.ok(fs.rename(shallow, "d", ROOT, "up", 0));
    fs.mkdir(older, "x");
    fs.ok(fs.rename(ROOT, "up", shallow, "d", 0));
    assertThat(send(mkdir(older, "y"), false)).isEqualTo(Errno.ENAMETOOLONG);
    fs.ok(new Mutation.SetSessionMode(SessionMode.RESTORING));
    fs.mkdir(older, "y");
  }
}
