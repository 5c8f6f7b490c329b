package io.distfs.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service makes its filesystem at its first start, and never in the place of another. */
class FirstStartTest {
  @TempDir private Path folder;
  private Path data = Path.of("");
  private Path note = Path.of("");

  @BeforeEach
  void nameFolders() {
    data = folder.resolve("data");
    note = folder.resolve("made.json");
  }

  @Test
  void emptyFolderBecomesAFilesystemOfOneServer() {
    prepare(data);
    assertThat(DataFolder.isFormatted(data)).isTrue();
    assertThat(DataFolder.serverCount(data)).isOne();
  }

  @Test
  void filesystemThatIsThereStaysAsItIs() throws IOException {
    prepare(data);
    String identity = Files.readString(data.resolve("server.json"));
    prepare(data);
    assertThat(data.resolve("server.json")).hasContent(identity);
  }

  @Test
  void folderWhoseDiskIsNotMountedIsNotMadeAnew() throws IOException {
    prepare(data);
    Path disk = folder.resolve("disk");
    Files.move(data, disk);
    Files.createDirectory(data);
    assertThatThrownBy(() -> prepare(data))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOENT))
        .hasMessageContaining(data.toString())
        .hasMessageContaining(note.toString());
    assertThat(data).isEmptyDirectory();

    Files.delete(data);
    Files.move(disk, data);
    prepare(data);
  }

  /** As of a release that had no note: its data was formatted by hand. */
  @Test
  void filesystemMadeOtherwiseIsNotedToo() throws IOException {
    prepare(data);
    Files.delete(note);
    prepare(data);
    Files.delete(data.resolve("server.json"));
    assertThatThrownBy(() -> prepare(data)).isInstanceOf(FsException.class);
  }

  @Test
  void anotherFolderGetsAFilesystemOfItsOwn() {
    prepare(data);
    prepare(folder.resolve("other"));
    assertThat(DataFolder.isFormatted(folder.resolve("other"))).isTrue();
    prepare(data);
  }

  private void prepare(Path data) {
    FirstStart.prepare(ServerSettings.of(data, new HostPort("127.0.0.1", 7400)), note);
  }
}
