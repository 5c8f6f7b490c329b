package io.distfs.client.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.store.BackupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No backup, and nothing in the target, makes {@code extract} write elsewhere. */
class BackupExtractTest {
  private final BackupFixture site = new BackupFixture();
  @TempDir private Path target;
  @TempDir private Path outside;

  @AfterEach
  void nothingIsOutside() {
    site.close();
    assertThat(outside).isEmptyDirectory();
  }

  private Totals extract(Consumer<BackupWriter> items) {
    return new BackupRestore(site.store, site.forge(items), site).extract(target);
  }

  private Item.Node symlink(String name, long inode, Path to) {
    Item.Node plain = BackupFixture.node(1, name, inode, FileType.SYMLINK, 0);
    return new Item.Node(
        plain.link(), plain.stat(), ByteString.of(to.toString()), Map.of(), Map.of());
  }

  @Test
  void aSymlinkOfTheBackupIsNeverFollowed() throws IOException {
    FileTime before = Files.getLastModifiedTime(outside);

    Totals written =
        extract(
            writer -> {
              writer.add(symlink("d", 2, outside));
              writer.add(symlink("f", 3, outside.resolve("new")));
              writer.add(BackupFixture.node(1, "d", 4, FileType.DIRECTORY, 0));
              BackupFixture.addFile(writer, 1, "f", 5, "through the link");
              BackupFixture.addFile(writer, 4, "in-twin", 6, "x");
              BackupFixture.addFile(writer, 2, "in-link", 7, "x");
            });

    assertThat(site.lost)
        .containsExactly(
            "d: file exists", "f: file exists", "d/in-twin: its directory was not created");
    assertThat(target.resolve("lost+found.2/in-link")).hasContent("x");
    assertThat(written.files()).isEqualTo(3);
    assertThat(Files.getLastModifiedTime(outside)).isEqualTo(before);
  }

  @Test
  void whatTheTargetHasStaysAsItIs() throws IOException {
    Files.createSymbolicLink(target.resolve("d"), outside);
    Files.writeString(target.resolve("mine"), "mine");
    Set<PosixFilePermission> before = Files.getPosixFilePermissions(target);

    extract(
        writer -> {
          writer.add(BackupFixture.node(1, "d", 2, FileType.DIRECTORY, 0));
          BackupFixture.addFile(writer, 1, "mine", 3, "theirs");
          BackupFixture.addFile(writer, 1, "new", 4, "new");
          BackupFixture.addFile(writer, 2, "below", 5, "x");
        });

    assertThat(target.resolve("mine")).hasContent("mine");
    assertThat(target.resolve("new")).hasContent("new");
    assertThat(site.lost).hasSize(3);
    assertThat(Files.getPosixFilePermissions(target)).isEqualTo(before);
  }

  /** More levels than stay open, side by side. Paths of over 4 KiB would defeat the checks. */
  @Test
  void deepDirectoriesGetTheirEntriesAndAttributes() throws IOException {
    int depth = 600;
    extract(
        writer -> {
          for (long inode = 2; inode < 2 + 2 * depth; inode++) {
            writer.add(
                BackupFixture.node(
                    Math.max(1, inode - 2),
                    inode % 2 == 0 ? "a" : "b",
                    inode,
                    FileType.DIRECTORY,
                    0));
          }
          BackupFixture.addFile(writer, 2L * depth, "f", 5000, "deep");
        });

    assertThat(site.lost).isEmpty();
    assertThat(target.resolve("a/".repeat(depth) + "f")).hasContent("deep");
    for (int level = 1; level <= depth; level++) {
      for (int side = 0; side < 2; side++) {
        Path directory = target.resolve(List.of("a/", "b/").get(side).repeat(level));
        assertThat(Files.getLastModifiedTime(directory).toInstant().getEpochSecond())
            .isEqualTo(1_000_000L + 2L * level + side);
      }
    }
  }

  @Test
  void noPartOfADamagedFileIsLeft() {
    site.file(site.top, "hit", 3 * BackupFixture.MIB);
    site.file(site.top, "spared", 200_000);
    BackupId id = site.create().head().id();
    site.store.damage.put(site.store.find("chunks"), 2 * BackupFixture.MIB);

    new BackupRestore(site.store, id, site).extract(target);

    assertThat(target.toFile().list()).containsExactly("spared");
    assertThat(site.lost).containsExactly("hit");
  }
}
