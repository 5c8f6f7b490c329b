package io.distfs.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskWatchTest {
  @TempDir private Path folder;

  /** Notes what is asked of the metadata; dropping what was removed fails. */
  private static final class FullRoom implements DiskWatch.Room {
    private final List<String> asked = new ArrayList<>();
    private long unwritten;

    @Override
    public long appliedIndex() {
      return 7;
    }

    @Override
    public long unwrittenBytes() {
      return unwritten;
    }

    @Override
    public void tidyWithin(long freeBytes) {
      assertThat(freeBytes).isPositive();
    }

    @Override
    public void dropRemovedData(long freeBytes) {
      asked.add("drop");
      throw new FsException(Errno.ENOSPC, "no space left");
    }

    @Override
    public void snapshot() {
      asked.add("snapshot");
    }
  }

  @Test
  void warningComesAtAFifthUnlessBlocksMayUseTheDiskOrItIsLarge() {
    assertThat(DiskWatch.lowBytes(400 << 20, 100 << 20, false)).isEqualTo(80 << 20);
    assertThat(DiskWatch.lowBytes(400 << 20, 100 << 20, true)).isEqualTo(50 << 20);
    assertThat(DiskWatch.lowBytes(1L << 40, 1 << 30, false)).isEqualTo(10L << 30);
  }

  @Test
  void logIsCutAlsoWhereRemovedDataCannotBeDropped() throws IOException {
    FullRoom room = new FullRoom();
    DiskWatch watch = new DiskWatch(Files.getFileStore(folder), Long.MAX_VALUE, room);
    assertThatThrownBy(watch::makeRoom).isInstanceOf(FsException.class);
    assertThat(room.asked).containsExactly("drop", "snapshot");
  }

  @Test
  void nothingIsDoneWhereThereIsRoom() throws IOException {
    FullRoom room = new FullRoom();
    DiskWatch watch = new DiskWatch(Files.getFileStore(folder), 2, room);
    watch.makeRoom();
    assertThat(watch.look()).isFalse();
    assertThat(room.asked).isEmpty();
    assertThat(watch.isFull()).isFalse();
  }

  @Test
  void whatIsNotWrittenYetHasItsPlaceAlready() throws IOException {
    FullRoom room = new FullRoom();
    long free = folder.toFile().getUsableSpace();
    DiskWatch watch =
        new DiskWatch(
            Files.getFileStore(folder), 2 * free, room); // a quarter of that would be full
    assertThat(watch.look()).isFalse();
    room.unwritten = Long.MAX_VALUE;
    assertThat(watch.look()).isTrue();
    assertThat(watch.isFull()).isTrue();
    assertThat(watch.look()).isFalse();
    room.unwritten = 0;
    assertThat(watch.look()).isTrue();
    assertThat(watch.isFull()).isFalse();
  }
}
