package io.distfs.shared.proc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.distfs.shared.fs.Credentials;
import io.distfs.shared.libc.FileDescriptors;
import io.distfs.shared.proc.ProcessFiles.IdMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessFilesTest {
  @TempDir private Path directory;

  private ProcessFiles with(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name), text);
    return new ProcessFiles(directory);
  }

  @Test
  void theFieldsOfAStatusAreReadWhateverTheProcessIsCalled() throws IOException {
    String text =
        """
        Name:\tState:\tR
        Umask:\t0027
        State:\tD (disk sleep)
        Tgid:\t7
        Uid:\t1\t2\t3\t4294967294
        Gid:\t5\t6\t7\t8
        Groups:\t9 10\s
        RssAnon:\t      12 kB
        SigPnd:\t0000000000000000
        ShdPnd:\t0000000000000100
        CapPrm:\t000001ffffffffff
        CapEff:\t0000000000000009
        """;
    ProcessStatus status = with("status", text).status();

    assertThat(status.state()).isEqualTo('D');
    assertThat(status.processId()).isEqualTo(7);
    assertThat(status.credentials()).isEqualTo(new Credentials(-2, 8, List.of(9, 10)));
    assertThat(status.umask()).isEqualTo(0027);
    assertThat(status.anonymousBytes()).isEqualTo(12 << 10);
    assertThat(status.isKilled()).isTrue();
    assertThat(status.capabilities()).isEqualTo(9);
  }

  @Test
  void aMissingFieldGrantsNothing() throws IOException {
    ProcessStatus status = with("status", "Name:\tx\n").status();

    assertThat(status.capabilities()).isZero();
    assertThat(status.isKilled()).isFalse();
    assertThatIOException().isThrownBy(status::credentials);
  }

  @Test
  void theFieldsOfAStatFollowTheLastParenthesis() throws IOException {
    String line = "7 (a) R (b) Z 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20\n";
    assertThat(with("stat", line).blocking().stat())
        .isEqualTo(new BlockingFiles.Stat(true, 230_000_000, 270_000_000, 19));
  }

  @Test
  void onlyAThreadInASystemCallHasArguments() throws IOException {
    assertThat(
            with("syscall", "0 0x3 0xffffffffffffffff 0x7f 0x7e\n")
                .blocking()
                .systemCallArguments())
        .containsExactly(3L, -1L);
    assertThat(with("syscall", "-1 0x7f 0x7e\n").blocking().systemCallArguments()).isEmpty();
    assertThat(with("syscall", "running\n").blocking().systemCallArguments()).isEmpty();
  }

  @Test
  void aDescriptorIsKnownByItsInode() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    long inode = (Long) Files.getAttribute(file, "unix:ino");
    BlockingFiles self = ProcessFiles.SELF.blocking();
    int descriptor = FileDescriptors.open(file);

    assertThat(self.hasOpen(descriptor, inode)).isTrue();
    assertThat(self.hasOpen(descriptor, inode / 10)).isFalse();
    assertThat(self.hasOpen(-1, inode)).isFalse();
    FileDescriptors.close(descriptor);
  }

  @Test
  void anIdIsMappedWhereARangeOutsideHoldsIt() {
    IdMap map = new IdMap("         0       1000          1\n         1     100000      65536\n");
    assertThat(map.contains(1000)).isTrue();
    assertThat(map.contains(165_535)).isTrue();
    assertThat(map.contains(165_536)).isFalse();
    assertThat(map.contains(0)).isFalse();
    assertThat(new IdMap("0 0 4294967295\n").contains((int) 4_294_967_294L)).isTrue();
    assertThat(new IdMap("").contains(0)).isFalse();
  }
}
