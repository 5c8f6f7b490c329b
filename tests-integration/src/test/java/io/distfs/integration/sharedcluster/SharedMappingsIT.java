package io.distfs.integration.sharedcluster;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TwoMounts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs on two mounts that fill one mapped file at the same time. */
final class SharedMappingsIT {
  /** Rows share pages; the halves of the array share one, and change every fourth byte. */
  private static final String FILL =
      """
      import mmap, multiprocessing, sys, time
      ROW, ROWS, HALF = 6000, 40, (2 << 20) + 1000
      row = lambda i: bytes([i + 1]) * ROW
      half = lambda rank: bytes([rank + 1, 0, 0, 0]) * (HALF // 4)

      def fill(rank):
          with open(sys.argv[1 + rank] + '/array', 'r+b') as file, mmap.mmap(file.fileno(), 0) as array:
              for i in range(rank, ROWS, 2):
                  array[i * ROW:(i + 1) * ROW] = row(i)
                  if i % 8 == rank:
                      array.flush()
                  time.sleep(0.01)
              start = ROW * ROWS + rank * HALF
              array[start:start + HALF] = half(rank)
              array.flush()

      with open(sys.argv[1] + '/array', 'wb') as file:
          file.truncate(ROW * ROWS + 2 * HALF)
      with multiprocessing.get_context('fork').Pool(2) as pool:
          pool.map(fill, range(2), 1)
      for directory in sys.argv[1:]:
          with open(directory + '/array', 'rb') as file:
              damaged = [i for i in range(ROWS) if file.read(ROW) != row(i)]
              assert not damaged, f'damaged rows: {damaged}'
              assert file.read() == half(0) + half(1), 'the halves differ'
      """;

  @ParameterizedTest
  @ValueSource(strings = {"direct", "jnr"})
  void neitherUndoesTheOthersBytes(String adapter, SharedCluster shared) throws IOException {
    TwoMounts.Seen work = shared.newDirectory(adapter, adapter);
    Shell.ok(List.of("python3", "-c", FILL, work.byOne().toString(), work.byOther().toString()));
  }
}
