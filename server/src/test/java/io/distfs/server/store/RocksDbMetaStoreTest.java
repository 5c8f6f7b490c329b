package io.distfs.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/** The state in RocksDB: the contract, restarts, checkpoints, and loads under readers. */
class RocksDbMetaStoreTest extends MetaStoreContract {
  private static final StoreSettings SMALL = new StoreSettings(8 << 20, 8 << 20);

  @TempDir private Path folder;
  private RocksDbMetaStore store;

  @BeforeEach
  void open() {
    store = RocksDbMetaStore.open(folder.resolve("meta"), SMALL);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Override
  MetaStore store() {
    return store;
  }

  @Test
  void everythingIsThereAfterReopening() {
    store.write(
        List.of(put(Table.INODE, "a", "1"), put(Table.INLINE, "inode--1x", "y".repeat(3000))));
    store.close();
    open();
    assertThat(get(store, Table.INODE, "a")).isEqualTo("1");
    assertThat(get(store, Table.INLINE, "inode--1x")).hasSize(3000);
  }

  private List<String> columnFamiliesOfCheckpoint(String name) throws Exception {
    Path checkpoint = Files.createDirectory(folder.resolve(name));
    store.checkpoint(checkpoint);
    try (Options options = new Options()) {
      return RocksDB.listColumnFamilies(options, checkpoint.toString()).stream()
          .map(each -> new String(each, StandardCharsets.US_ASCII))
          .toList();
    }
  }

  @Test
  void newTableIsCreatedByItsFirstRowAndReadsAsEmptyBefore() throws Exception {
    store.write(List.of(new MetaStore.Change(Table.SETTINGS, new byte[] {1}, null)));
    try (MetaStore.Snapshot before = store.snapshot();
        MetaReader.Cursor cursor = store.scan(Table.HISTORY, new byte[8], new byte[9])) {
      assertThat(cursor.next()).isFalse();
      assertThat(get(store, Table.SETTINGS, "a")).isNull();
      assertThat(columnFamiliesOfCheckpoint("before")).hasSize(16).doesNotContain("t32");

      store.write(List.of(put(Table.SETTINGS, "a", "1")));
      assertThat(get(before, Table.SETTINGS, "a")).isNull();
    }
    store.close();
    open();
    assertThat(columnFamiliesOfCheckpoint("after")).hasSize(17).contains("t32");
    store.load(folder.resolve("before"));
    assertThat(get(store, Table.SETTINGS, "a")).isNull();
    store.load(folder.resolve("after"));
    assertThat(get(store, Table.SETTINGS, "a")).isEqualTo("1");
  }

  @Test
  void flippedBitInInlineDataIsAnError() throws IOException {
    byte[] data = new byte[50_000];
    new Random(1).nextBytes(data);
    byte[] key = "inode--1x".getBytes(StandardCharsets.US_ASCII);
    store.write(List.of(new MetaStore.Change(Table.INLINE, key, data)));
    Path checkpoint = Files.createDirectory(folder.resolve("checkpoint"));
    store.checkpoint(checkpoint);
    String middle = new String(data, 25_000, 16, StandardCharsets.ISO_8859_1);
    for (Path file : StateFolders.list(checkpoint)) {
      byte[] bytes = Files.readAllBytes(file);
      int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(middle);
      if (at >= 0) {
        bytes[at] ^= 1;
        Files.write(file, bytes);
      }
    }

    try (RocksDbMetaStore other = RocksDbMetaStore.open(folder.resolve("other"), SMALL)) {
      assertThatThrownBy(
              () -> {
                other.load(checkpoint);
                var _ = other.get(Table.INLINE, key);
              })
          .hasStackTraceContaining("mismatch");
    }
  }

  @Test
  void whatWasChangedIsWrittenOutInAPause() {
    store.write(List.of(put(Table.INLINE, "inode--1x", "y".repeat(2 << 20))));
    store.flushInPause();
    assertThat(store.unwrittenBytes()).isGreaterThan(2 << 20);
    store.flushInPause();
    assertThat(store.unwrittenBytes()).isLessThan(1 << 20);
  }

  @Test
  void checkpointIsFlatAndLoadsElsewhere() throws IOException {
    store.write(
        List.of(put(Table.INODE, "a", "1"), put(Table.INLINE, "inode--1x", "y".repeat(3000))));
    Path checkpoint = Files.createDirectory(folder.resolve("checkpoint"));
    store.checkpoint(checkpoint);
    store.write(List.of(put(Table.INODE, "a", "2")));
    assertThat(StateFolders.list(checkpoint)).isNotEmpty().allMatch(Files::isRegularFile);

    try (RocksDbMetaStore other = RocksDbMetaStore.open(folder.resolve("other"), SMALL)) {
      other.write(List.of(put(Table.INODE, "mine", "gone")));
      other.load(checkpoint);
      assertThat(get(other, Table.INODE, "a")).isEqualTo("1");
      assertThat(get(other, Table.INODE, "mine")).isNull();
      assertThat(get(other, Table.INLINE, "inode--1x")).hasSize(3000);
      other.write(List.of(put(Table.INODE, "a", "3")));
    }
    try (RocksDbMetaStore again = RocksDbMetaStore.open(folder.resolve("other"), SMALL)) {
      assertThat(get(again, Table.INODE, "a")).isEqualTo("3");
    }
    assertThat(get(store, Table.INODE, "a")).isEqualTo("2");
  }

  /** Copying what is left beside removed data takes room first, which a full disk has not. */
  @Test
  void removedDataIsDroppedWithoutCopyingMoreThanFits() throws IOException {
    int bytes = 50_000;
    for (int i = 0; i < 8; i++) {
      store.write(
          List.of(random(bytes, "inode--" + i + "kept"), random(bytes, "inode--9overwritten")));
      store.flush();
      if (i % 2 == 1) { // before RocksDB compacts by itself
        store.dropRemovedData(5L * bytes);
      }
    }
    List<Path> files = blobFiles();
    assertThat(files).as("one for each flush, as it was").hasSize(8);

    store.write(List.of(delete(Table.INLINE, "inode--9overwritten")));
    store.dropRemovedData(100L * bytes);
    await().until(() -> blobFiles().stream().noneMatch(files.subList(0, 2)::contains));
    assertThat(blobFiles()).containsAll(files.subList(2, 8));
    assertThat(get(store, Table.INLINE, "inode--0kept")).hasSize(bytes);
  }

  private static MetaStore.Change random(int bytes, String key) {
    byte[] value = new byte[bytes];
    new Random(bytes).nextBytes(value);
    return new MetaStore.Change(Table.INLINE, bytes(key), value);
  }

  private List<Path> blobFiles() throws IOException {
    return StateFolders.list(folder.resolve("meta").resolve("generation-000001")).stream()
        .filter(file -> file.toString().endsWith(".blob"))
        .toList();
  }

  @Test
  void snapshotOutlivesTheStateItWasTakenOf() throws IOException {
    store.write(List.of(put(Table.INODE, "a", "old")));
    Path checkpoint = Files.createDirectory(folder.resolve("checkpoint"));
    store.checkpoint(checkpoint);
    store.write(List.of(put(Table.INODE, "a", "newer")));
    try (MetaStore.Snapshot snapshot = store.snapshot()) {
      store.load(checkpoint);
      assertThat(get(snapshot, Table.INODE, "a")).isEqualTo("newer");
      assertThat(scan(snapshot, Table.INODE, "a", "b")).containsExactly("a=newer");
      assertThat(get(store, Table.INODE, "a")).isEqualTo("old");
    }
    assertThat(StateFolders.list(folder.resolve("meta"))).hasSize(2);
  }

  @Test
  void readersGoOnWhileTheStateIsReplacedAgainAndAgain() throws Exception {
    store.write(List.of(put(Table.DENTRY, "inode--1a", "1")));
    Path checkpoint = Files.createDirectory(folder.resolve("checkpoint"));
    store.checkpoint(checkpoint);
    AtomicBoolean stop = new AtomicBoolean();
    AtomicReference<Throwable> failure = new AtomicReference<>();
    Thread reader =
        Thread.ofPlatform()
            .start(
                () -> {
                  try {
                    while (!stop.get()) {
                      assertThat(get(store, Table.DENTRY, "inode--1a")).isEqualTo("1");
                      assertThat(scan(store, Table.DENTRY, "inode--1", "inode--2")).hasSize(1);
                    }
                  } catch (RuntimeException | AssertionError e) {
                    failure.set(e);
                  }
                });
    for (int i = 0; i < 10; i++) {
      store.load(checkpoint);
    }
    stop.set(true);
    reader.join();
    assertThat(failure.get()).isNull();
  }

  @Test
  void stateOfAnUnknownFormatIsRefused() throws IOException {
    store.close();
    Path current = folder.resolve("meta").resolve("current");
    Files.writeString(current, "distfs-state 9 generation-000001\n");
    assertThatThrownBy(this::open)
        .isInstanceOf(FsException.class)
        .hasMessageContaining("format 9")
        .hasMessageContaining("reads 1");
    Files.writeString(current, "rubbish");
    assertThatThrownBy(this::open).isInstanceOf(FsException.class).hasMessageContaining("rubbish");
  }

  @Test
  void stateWithoutItsPointerIsRefusedAndCanBePutBack() throws IOException {
    store.close();
    Path pointer = folder.resolve("meta").resolve("current");
    String line = Files.readString(pointer);
    Files.delete(pointer);
    assertThatThrownBy(this::open)
        .isInstanceOf(FsException.class)
        .hasMessageContaining("'" + line.strip() + "'");
    Files.writeString(pointer, line);
    open();
  }

  @Test
  void rubbishOfAnInterruptedLoadIsDeleted() throws IOException {
    store.close();
    Path half = Files.createDirectory(folder.resolve("meta").resolve("generation-000002"));
    Files.writeString(half.resolve("CURRENT"), "half");
    open();
    assertThat(half).doesNotExist();
  }

  @Test
  void closedStoreSaysSo() {
    store.close();
    assertThatThrownBy(() -> store.get(Table.INODE, bytes("a")))
        .isInstanceOf(FsException.class)
        .hasMessageContaining("closed");
  }
}
