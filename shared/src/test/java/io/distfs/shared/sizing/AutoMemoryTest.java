package io.distfs.shared.sizing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AutoMemoryTest {
  private static final long GIB = 1L << 30;

  @TempDir private Path root;

  @Test
  void isAQuarterOfTheLowestLimitOrAPodsRequest() throws IOException {
    write("proc/meminfo", "MemTotal:  67108864 kB");
    write("proc/self/cgroup", "4:memory:/docker/1\n1:cpu:/\n0::/a.slice/b.service");
    write("sys/fs/cgroup/a.slice/b.service/memory.max", "max");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    assertThat(withoutAndWithARequest()).containsExactly(16 * GIB, 3 * GIB);
    write("sys/fs/cgroup/a.slice/memory.max", Long.toString(32 * GIB));
    assertThat(withoutAndWithARequest()).containsExactly(8 * GIB, 8 * GIB);
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", Long.toString(8 * GIB));
    assertThat(withoutAndWithARequest()).containsExactly(2 * GIB, 3 * GIB);
  }

  @Test
  void needsNoProcFilesystem() {
    assertThat(withoutAndWithARequest()).containsExactly(0L, 3 * GIB);
  }

  private List<Long> withoutAndWithARequest() {
    Path cgroups = root.resolve("proc/self/cgroup");
    return List.of(
        new AutoMemory(root, cgroups, 0).bytes(), new AutoMemory(root, cgroups, 3 * GIB).bytes());
  }

  private void write(String name, String content) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), content + "\n");
  }
}
