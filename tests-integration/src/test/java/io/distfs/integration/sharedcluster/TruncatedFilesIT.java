package io.distfs.integration.sharedcluster;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TwoMounts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file is open on one mount while another truncates it, so its kernel has the old size. */
final class TruncatedFilesIT {
  private static final String READ_AFTER_TRUNCATION =
      """
      import mmap, os, random, sys
      MIB = 1 << 20
      rng = random.Random(1)

      def read(file, step):
          return b''.join(iter(lambda: os.read(file, step), b''))

      def read_direct(file):
          aligned = mmap.mmap(-1, 3 * MIB)
          return aligned[:os.readv(file, [aligned])]

      for number in range(90):
          size = rng.choice([0, MIB, rng.randrange(200_000), rng.randrange(2 * MIB)])
          # The last files end where a window of readahead begins, whose requests can arrive late.
          size, steps = (size, [4096, MIB // 8, MIB]) if number < 60 else (MIB, [MIB])
          data = rng.randbytes(size)
          here, there = (f'{directory}/{number}' for directory in sys.argv[1:])
          writer = os.open(there, os.O_WRONLY | os.O_CREAT)
          os.write(writer, data)
          os.ftruncate(writer, 3 * MIB)
          reader, direct = os.open(here, os.O_RDONLY), os.open(here, os.O_RDONLY | os.O_DIRECT)
          with mmap.mmap(reader, 0, prot=mmap.PROT_READ) as mapping:
              os.ftruncate(writer, size)
              if number % 5 == 0:
                  assert mapping[:size] == data, f'mapping of file {number}'
          for found in read(reader, rng.choice(steps)), read_direct(direct):
              assert found == data, f'file {number}: read {len(found)} bytes of {size}'
          for file in writer, reader, direct:
              os.close(file)
      """;

  @ParameterizedTest
  @ValueSource(strings = {"direct", "jnr"})
  void readsEndAtTheNewSize(String adapter, SharedCluster shared) throws IOException {
    TwoMounts.Seen work = shared.newDirectory(adapter, adapter);
    Shell.ok(
        List.of(
            "python3",
            "-c",
            READ_AFTER_TRUNCATION,
            work.byOne().toString(),
            work.byOther().toString()));
  }
}
