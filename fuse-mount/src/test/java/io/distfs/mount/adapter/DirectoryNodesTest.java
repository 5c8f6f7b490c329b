package io.distfs.mount.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.journal.StateJournal;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DirectoryNodesTest {
  private static final Duration CACHED = Duration.ofMillis(600);
  private static final InodeId MOVED = new InodeId(100);
  private static final InodeId CHILD = new InodeId(101);
  private static final long OLD = 10;
  private static final long NEW = 11;
  private static final int THREAD = 7;

  private final NodeIds ids = new NodeIds(InodeId.ROOT);
  private long nanos;
  private final DirectoryNodes nodes =
      new DirectoryNodes(ids, CACHED, 3, () -> nanos, StateJournal.NONE);

  @Test
  void nodeThatIsUsedAfterItsMoveIsKept() {
    long node = lookUp(OLD, MOVED);
    assertThat(lookUp(NEW, MOVED)).isEqualTo(node);
    assertThat(nodes.admitsCaching(MOVED)).isFalse();

    nodes.requested(THREAD, node);

    assertThat(lookUp(NEW, MOVED)).isEqualTo(node);
    assertThat(nodes.admitsCaching(MOVED)).isTrue();
  }

  @Test
  void useByAnotherThreadDoesNotHideAFailedMove() {
    long node = lookUp(OLD, MOVED);
    long _ = lookUp(NEW, MOVED);
    nodes.requested(THREAD + 1, node);

    assertThat(lookUp(NEW, MOVED)).isNotEqualTo(node);
  }

  @Test
  void secondAttemptMovesNoFurtherDentry() {
    long child = lookUp(lookUp(OLD, MOVED), CHILD);
    long _ = lookUp(NEW, MOVED);

    assertThat(lookUp(lookUp(NEW, MOVED), CHILD)).isNotEqualTo(child);
  }

  @Test
  void splitDirectoryIsUncachedUntilOneNodeIsLeft() {
    long node = lookUp(OLD, MOVED);
    assertThat(nodes.admitsCaching(MOVED)).isTrue();
    nanos += 100;
    long _ = lookUp(NEW, MOVED);

    DirectoryNodes.Placement alias = nodes.lookedUp(NEW, MOVED, THREAD);

    assertThat(alias.delayNanos()).isEqualTo(CACHED.toNanos() - 100);
    assertThat(nodes.of(MOVED)).containsExactly(alias.node(), node);
    nodes.forgotten(node, 1);
    assertThat(nodes.admitsCaching(MOVED)).isFalse();
    nodes.forgotten(node, 1);
    assertThat(nodes.admitsCaching(MOVED)).isTrue();
    assertThat(nodes.of(MOVED)).containsExactly(alias.node());
  }

  @Test
  void leastRecentlyUsedDirectoryIsEvicted() {
    long _ = lookUp(OLD, MOVED);
    long _ = nodes.listed(NEW, MOVED);
    for (int number = 200; number < 203; number++) {
      long _ = lookUp(OLD, new InodeId(number));
    }
    assertThat(nodes.admitsCaching(MOVED)).isTrue();
  }

  @Test
  void aliasesNameTheirInode() {
    InodeId last = new InodeId(SnapshotIds.INODE_MAX);
    InodeId inSnapshot = SnapshotIds.of(5, MOVED);

    assertThat(ids.inode(ids.node(last, 63))).isEqualTo(last);
    assertThat(ids.inode(ids.node(inSnapshot, 1))).isEqualTo(inSnapshot);
    assertThat(ids.node(inSnapshot, 1)).isNotEqualTo(ids.node(inSnapshot));
    assertThat(ids.node(inSnapshot, 2)).isEqualTo(NodeIds.NONE);
  }

  private long lookUp(long parent, InodeId inode) {
    return nodes.lookedUp(parent, inode, THREAD).node();
  }
}
