package io.distfs.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.DistfsFilesystem;
import io.distfs.client.vfs.Vfs;
import io.distfs.integration.harness.EmbeddedSystem;
import io.distfs.integration.harness.Shell;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Files by their paths, without a mount. Each test has a directory of its own in one filesystem.
 */
class DistfsFilesystemTest {
  private static final byte[] HELLO = "hello".getBytes(StandardCharsets.UTF_8);

  @TempDir static Path data;

  private static EmbeddedSystem system;
  private static int tests;

  private DistfsFilesystem files;
  private String top = "";

  @BeforeAll
  static void start() {
    system = EmbeddedSystem.start(data);
  }

  @AfterAll
  static void stop() {
    system.close();
  }

  @BeforeEach
  void open() {
    files = DistfsFilesystem.open(system.address());
    top = "/test-" + tests++;
    files.createDirectories(top);
  }

  @AfterEach
  void close() {
    files.close();
  }

  @Test
  void newFilesAndDirectoriesFollowTheUmask() {
    Shell.bash(
        "umask 077; '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' '%s' %s %s/private"
            .formatted(
                System.getProperty("java.home"),
                System.getProperty("java.class.path"),
                Child.class.getName(),
                system.address(),
                top));

    assertThat(files.attributes(top + "/private").permissions()).isEqualTo(0700);
    assertThat(files.attributes(top + "/private/file").permissions()).isEqualTo(0600);
  }

  /** Creates a directory with a file. The umask belongs to the process, so it needs its own. */
  static final class Child {
    private Child() {}

    static void main(String[] arguments) {
      try (DistfsFilesystem files = DistfsFilesystem.open(arguments[0])) {
        files.createDirectories(arguments[1]);
        files.write(arguments[1] + "/file", new byte[1]);
      }
    }
  }

  @Test
  void whatIsWrittenIsReadByAnotherClient() {
    files.write(top + "/Größe", HELLO);
    files.write(top + "/empty", new byte[0]);
    try (DistfsFilesystem other = DistfsFilesystem.open(system.address())) {
      assertThat(other.read(top + "/Größe")).isEqualTo(HELLO);
      assertThat(other.read(top + "/empty")).isEmpty();
      assertThat(other.list(top)).containsExactlyInAnyOrder("Größe", "empty");
    }
  }

  @Test
  void writingAgainReplacesTheContent() {
    files.write(top + "/file", new byte[100]);
    files.write(top + "/file", HELLO);
    assertThat(files.read(top + "/file")).isEqualTo(HELLO);
    assertThat(files.attributes(top + "/file").size()).isEqualTo(HELLO.length);
  }

  @Test
  void streamsCarryWhatNoArrayShould() throws IOException {
    byte[] content = new byte[9_000_001];
    new Random(1).nextBytes(content);
    try (OutputStream out = files.newOutputStream(top + "/large")) {
      out.write(content[0]);
      out.write(content, 1, content.length - 1);
    }
    try (InputStream in = files.newInputStream(top + "/large")) {
      assertThat(in.read()).isEqualTo(content[0] & 0xFF);
      assertThat(in.skip(10)).isEqualTo(10);
      assertThat(in.readNBytes(1000)).isEqualTo(Arrays.copyOfRange(content, 11, 1011));
    }
    assertThat(files.read(top + "/large")).isEqualTo(content);
  }

  @Test
  void directoriesAreMadeMovedAndRemoved() {
    files.createDirectories(top + "/a/b");
    files.createDirectories(top + "/a/b"); // harmless
    files.write(top + "/a/b/file", HELLO);
    assertErrno(Errno.ENOTEMPTY, () -> files.delete(top + "/a"));
    files.move(top + "/a/b", top + "/c");
    assertThat(files.read(top + "/c/../c/./file")).isEqualTo(HELLO);
    files.delete(top + "/a");
    files.delete(top + "/c/file");
    assertThat(files.list(top)).containsExactly("c");
    assertThat(files.exists(top + "/a")).isFalse();
  }

  @Test
  void linksAreFollowedWithinTheFilesystem() {
    files.createDirectories(top + "/d");
    files.write(top + "/d/file", HELLO);
    link("in", "d/../d/file");
    link("out", "/etc/passwd");
    link("circle", "circle");
    try (DistfsFilesystem other = DistfsFilesystem.open(system.address())) {
      assertThat(other.read(top + "/in")).isEqualTo(HELLO);
      assertErrno(Errno.EXDEV, () -> other.read(top + "/out"));
      assertErrno(Errno.ELOOP, () -> other.read(top + "/circle"));
      other.delete(top + "/in");
      assertThat(other.exists(top + "/d/file")).isTrue();
    }
  }

  @Test
  void errorsAreThoseOfTheSystemCalls() {
    files.write(top + "/file", HELLO);
    assertErrno(Errno.ENOENT, () -> files.read(top + "/none"));
    assertErrno(Errno.EISDIR, () -> files.read(top));
    assertErrno(Errno.EISDIR, () -> files.write(top, HELLO));
    assertErrno(Errno.ENOTDIR, () -> files.list(top + "/file"));
    assertErrno(Errno.ENOTDIR, () -> files.createDirectories(top + "/file"));
    assertErrno(Errno.ENOTDIR, () -> files.write(top + "/file/below", HELLO));
    assertErrno(Errno.EINVAL, () -> files.delete("/"));
  }

  private void link(String name, String target) {
    Vfs vfs = system.connect();
    try {
      InodeId parent = vfs.lookup(InodeId.ROOT, FileName.of(top.substring(1))).inode();
      vfs.makeSymlink(parent, FileName.of(name), ByteString.of(target), Credentials.ROOT);
    } finally {
      EmbeddedSystem.end(vfs);
    }
  }

  private static void assertErrno(Errno errno, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(FsException.class, e -> assertThat(e.errno()).isEqualTo(errno));
  }
}
