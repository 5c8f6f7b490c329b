package io.distfs.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Table;
import io.distfs.server.task.ManualTask;
import io.distfs.server.task.Step;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskRunner;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.metrics.Metrics;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** What the store does for a task's reads without being asked. */
class BackgroundReadsTest {
  private static final int ROWS = 2000;
  private static final int ROW_BYTES = 1000;

  private RocksDbMetaStore store;

  @BeforeEach
  void fill(@TempDir Path directory) {
    try (var filled = RocksDbMetaStore.open(directory, StoreSettings.DEFAULT)) {
      filled.write(
          IntStream.range(0, ROWS)
              .mapToObj(row -> new MetaStore.Change(Table.BLOCK, key(row), new byte[ROW_BYTES]))
              .toList());
    }
    store = RocksDbMetaStore.open(directory, StoreSettings.DEFAULT);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void onlyTheReadsOfATaskCountForIt() {
    ManualTask task =
        run(
            () -> {
              walk(Table.BLOCK);
              walk(Table.INODE);
              try (MetaStore.Snapshot snapshot = store.snapshot()) {
                assertThat(snapshot.get(Table.BLOCK, key(1)))
                    .isEqualTo(store.get(Table.BLOCK, key(1)));
              }
            });
    walk(Table.BLOCK);
    assertThat(task.rowsRead()).isEqualTo(ROWS + 3);
  }

  @Test
  void walkOfATaskLeavesTheCacheAlone() throws RocksDBException {
    long before = store.cachedBytes();
    assertThat(run(() -> walk(Table.BLOCK)).rowsRead()).isEqualTo(ROWS);
    assertThat(store.cachedBytes() - before).isLessThan(ROWS * ROW_BYTES / 20);
    walk(Table.BLOCK);
    assertThat(store.cachedBytes() - before).isGreaterThan(ROWS * ROW_BYTES / 2);
  }

  @Test
  void workBetweenRoundsCountsForTheTaskOfItsName() {
    TaskRunner runner = new TaskRunner(() -> true, _ -> false, System::nanoTime);
    Metrics metrics = new Metrics();
    runner.export(metrics);
    try (TaskLane lane = runner.lane("test")) {
      lane.repeat(TaskSpec.onEveryServer("walk", Duration.ofDays(1)), () -> {});
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      lane.soon("walk", () -> walk(Table.BLOCK));
      lane.soon("other", () -> done.complete(true));
      assertThat(done).succeedsWithin(Duration.ofMinutes(1));
    }
    assertThat(metrics.scrape()).contains("task_rows_read_total{task=\"walk\"} " + ROWS + ".0");
  }

  private static ManualTask run(Runnable work) {
    ManualTask task =
        new ManualTask(
            TaskSpec.onEveryServer("walk", Duration.ofSeconds(1)),
            () -> {
              work.run();
              return Step.IDLE;
            },
            () -> 0);
    task.round();
    return task;
  }

  private void walk(Table table) {
    try (MetaReader.Cursor cursor = store.scan(table, Keys.FIRST, Keys.END)) {
      while (cursor.next()) {
        assertThat(cursor.value()).hasSize(ROW_BYTES);
      }
    }
  }

  private static byte[] key(long row) {
    return ByteBuffer.allocate(Long.BYTES).putLong(row).array();
  }
}
