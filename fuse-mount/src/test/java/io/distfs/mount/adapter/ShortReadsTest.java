package io.distfs.mount.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.RawFile;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShortReadsTest {
  private static final int PAGE = RawFile.pageBytes();
  private static final InodeId FILE = new InodeId(7);

  private final ShortReads reads = new ShortReads();

  private boolean responds(InodeId inode, int requested, int count) {
    List<Integer> sent = new ArrayList<>();
    try {
      reads.respond(inode, requested, count, sent::add);
      assertThat(sent).containsExactly(count);
      return true;
    } catch (FsException e) {
      assertThat(e.errno()).isEqualTo(Errno.ESTALE);
      assertThat(sent).isEmpty();
      return false;
    }
  }

  @Test
  void readaheadFailsOnlyIfAWholePageStaysEmpty() {
    assertThat(responds(FILE, 4 * PAGE, 0)).isFalse();
    assertThat(responds(FILE, 4 * PAGE, 3 * PAGE)).isFalse();
    assertThat(responds(FILE, 4 * PAGE, 3 * PAGE + 1)).isTrue();
    assertThat(responds(FILE, 4 * PAGE, 4 * PAGE)).isTrue();
  }

  @Test
  void afterAnEmptyResponseOnlyASinglePageMayReportTheEnd() {
    assertThat(responds(FILE, PAGE, 0)).isTrue();
    assertThat(responds(FILE, 4 * PAGE, 4 * PAGE)).isTrue();
    assertThat(responds(new InodeId(8), 4 * PAGE, 4 * PAGE - 1)).isTrue();
    assertThat(responds(FILE, 4 * PAGE, 4 * PAGE - 1)).isFalse();
    assertThat(responds(FILE, PAGE, PAGE - 1)).isTrue();
    assertThat(responds(FILE, 4 * PAGE, 4 * PAGE - 1)).isTrue();
  }

  @Test
  void aClosedFileIsForgotten() {
    assertThat(responds(FILE, PAGE, 0)).isTrue();
    reads.forget(FILE);
    assertThat(responds(FILE, 4 * PAGE, 4 * PAGE - 1)).isTrue();
  }
}
