package io.distfs.client.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.store.BackupId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Listing and restoring a part of a backup, and resuming a restore. */
class BackupPartsTest {
  private static final int MIB = BackupFixture.MIB;

  private final BackupFixture site = new BackupFixture();
  private final MemoryStore store = site.store;

  @AfterEach
  void close() {
    site.close();
  }

  private List<String> list(BackupId id, String path) {
    List<String> names = new ArrayList<>();
    new BackupRestore(store, id, new BackupPath(path), site)
        .list(entry -> names.add(entry.name() + ":" + entry.size()));
    return names;
  }

  /** Without link counts, since other names may lie outside. */
  private Map<String, List<Object>> content(InodeId directory) {
    Map<String, List<Object>> all = site.describe(directory);
    all.values().forEach(facts -> facts.remove(2));
    return all;
  }

  @ParameterizedTest
  @CsvSource({"1, true", "2, true", "3, false"})
  void eachDirectoryRestoresAloneWithOrWithoutAnIndex(int seed, boolean hasIndex) {
    Random random = new Random(seed);
    Map<InodeId, String> paths = new LinkedHashMap<>(Map.of(site.top, "."));
    List<InodeId> files = new ArrayList<>(List.of(site.file(site.top, "large", 17 * MIB)));
    for (int step = 0; step < 60; step++) {
      InodeId directory = List.copyOf(paths.keySet()).get(random.nextInt(paths.size()));
      FileName name = site.newName();
      switch (random.nextInt(5)) {
        case 0 ->
            paths.put(site.files.makeDirectory(directory, name), paths.get(directory) + "/" + name);
        case 1 ->
            site.files.mutate(
                new Mutation.Link(files.getLast(), directory, name, Credentials.ROOT));
        default -> files.add(site.file(directory, name.toString(), random.nextInt(3000)));
      }
    }
    BackupId id = site.create().head().id();
    store.objects.keySet().removeIf(name -> !hasIndex && name.contains("indexes"));

    paths.forEach(
        (directory, path) -> {
          assertThat(content(site.restore(id, path, site.newName())))
              .as(path)
              .isEqualTo(content(directory));
          assertThat(list(id, path))
              .hasSameSizeAs(new SourceFiles(site.client).list(directory, 0).entries());
        });
    assertThat(site.lost).isEmpty();
  }

  @Test
  void aSingleFileBecomesTheTargetAndKeepsItsFlags() {
    InodeId file = site.file(site.top, "first", 2 * MIB);
    InodeId below = site.files.makeDirectory(site.top, FileName.of("d"));
    site.files.mutate(
        new Mutation.Link(file, below, FileName.of(new byte[] {'n', -1}), Credentials.ROOT));
    site.files.mutate(new Mutation.SetFlags(file, InodeFlags.IMMUTABLE, Credentials.ROOT));
    BackupId id = site.create().head().id();

    Attributes restored =
        new SourceFiles(site.client)
            .attributes(site.restore(id, "/top/d/n\\xff", FileName.of("back")));

    assertThat(List.of(restored.type(), restored.size(), restored.flags()))
        .containsExactly(FileType.REGULAR, 2L * MIB, InodeFlags.IMMUTABLE);
    assertThat(site.files.find(InodeId.ROOT, FileName.of("back.partial"))).isNull();
    assertThat(list(id, "first")).containsExactly("first:" + 2 * MIB);
  }

  @Test
  void aPathThatIsNotThereCreatesNothing() {
    site.file(site.top, "f", 1);
    BackupId id = site.create().head().id();

    assertThatThrownBy(() -> site.restore(id, "f/g", FileName.of("back")))
        .hasMessageContaining("has no 'f/g'");
    assertThatThrownBy(() -> new BackupPath("a/../f")).hasMessageContaining("'..'");
    assertThat(site.files.find(InodeId.ROOT, FileName.of("back.partial"))).isNull();
  }

  /**
   * Empty files in one directory make the smallest backup, of which a tree object is the largest
   * share.
   */
  @Test
  void oneFileOfTwoHundredThousandTakesUnderFivePercent(@TempDir Path directory) {
    BackupId id =
        site.forge(
            writer -> {
              writer.add(BackupFixture.node(1, "flat", 2, FileType.DIRECTORY, 0));
              for (int index = 0; index < 200_000; index++) {
                BackupFixture.addFile(
                    writer, 2, "f" + index, 3 + index, index == 123_456 ? "found" : "");
              }
            });

    new BackupRestore(store, id, new BackupPath("flat/f123456"), site).extract(directory);

    assertThat(directory.resolve("f123456")).hasContent("found");
    assertThat(store.bytesRead.sum()).isLessThan(store.bytes("") / 20);
  }

  @Test
  void anInterruptedRestoreResumesWithinAFile() {
    InodeId below = site.files.makeDirectory(site.top, FileName.of("d"));
    site.files.mutate(
        new Mutation.Link(
            site.file(site.top, "a", 5 * MIB), below, FileName.of("link"), Credentials.ROOT));
    site.file(below, "b", 27 * MIB);
    BackupId id = site.create().head().id();
    FileName name = FileName.of("back");
    site.failAt("read .*chunks.*-7");
    assertThatThrownBy(() -> site.restore(id, "", name)).hasMessageContaining("resumes");
    site.failAt("");
    assertThatThrownBy(() -> site.restore(id, "d", name)).hasMessageContaining("remove it");
    store.bytesRead.reset();

    InodeId restored = site.restore(id, "", name);

    assertThat(site.describe(restored)).isEqualTo(site.describe(site.top));
    assertThat(store.bytesRead.sum()).isLessThan(9L * MIB);
    assertThat(site.client.vfs().listXattrs(restored)).isEmpty();
  }

  @Test
  void aResumedRestoreTrustsNoFileThatWasRemovedOrIsUnfinished() {
    site.file(site.top, "a", MIB);
    site.file(site.top, "b", 15 * MIB);
    BackupId id = site.create().head().id();
    FileName name = FileName.of("back");
    site.failAt("read .*chunks.*-3");
    assertThatThrownBy(() -> site.restore(id, "", name)).hasMessageContaining("resumes");
    site.failAt("");
    InodeId partial =
        Objects.requireNonNull(site.files.find(InodeId.ROOT, FileName.of("back.partial"))).inode();
    site.files.mutate(new Mutation.Unlink(partial, FileName.of("a"), Credentials.ROOT));
    site.write(Objects.requireNonNull(site.files.find(partial, FileName.of("b"))).inode(), 100, 10);

    assertThat(site.describe(site.restore(id, "", name))).isEqualTo(site.describe(site.top));
  }
}
