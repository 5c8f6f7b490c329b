package io.distfs.integration.coherence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.vfs.Vfs;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Query;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Prefetches of a real client from a real leader, beside changes of what they fetch. */
final class PrefetchRacesTest {
  private static final Credentials WHO = Credentials.ROOT;

  @TempDir private Path data;

  /** An inode with a number as its state. */
  enum Subject {
    /** The number is its first byte. */
    FILE(0100644, Query.GetFileMaps.class) {
      @Override
      void set(Vfs vfs, InodeId inode, int number) {
        Vfs.OpenFile file = vfs.open(inode, 2, WHO);
        int _ = vfs.write(file, 0, ByteBuffer.wrap(new byte[] {(byte) number}));
        vfs.release(file);
      }

      @Override
      int get(Vfs vfs, InodeId inode) {
        var _ = vfs.getAttributes(inode); // as a kernel does, which renews the lease
        Vfs.OpenFile file = vfs.open(inode, 0, WHO);
        ByteBuffer first = ByteBuffer.allocate(1);
        int _ = vfs.read(file, 0, first);
        vfs.release(file);
        return first.get(0);
      }
    },

    /** The number is that of its entries, and grows by one. */
    DIRECTORY(040755, Query.GetListings.class) {
      @Override
      void set(Vfs vfs, InodeId inode, int number) {
        // As a kernel does; only an entry that is known to be absent is written behind.
        assertThatThrownBy(() -> vfs.lookup(inode, FileName.of("n" + number)))
            .isInstanceOf(FsException.class);
        InodeId _ = FILE.make(vfs, inode, "n" + number);
      }

      @Override
      int get(Vfs vfs, InodeId inode) {
        List<Long> cookies = new ArrayList<>();
        Vfs.OpenDirectory directory = vfs.openDirectory(inode);
        vfs.readDirectory(directory, 0, (_, cookie, _) -> cookies.add(cookie));
        vfs.releaseDirectory(directory);
        return cookies.size() - 2;
      }
    };

    private final int mode;
    private final Class<?> query;

    Subject(int mode, Class<?> query) {
      this.mode = mode;
      this.query = query;
    }

    abstract void set(Vfs vfs, InodeId inode, int number);

    abstract int get(Vfs vfs, InodeId inode);

    InodeId make(Vfs vfs, InodeId parent, String name) {
      return vfs.makeNode(parent, FileName.of(name), NewMode.of(mode), 0, WHO).inode();
    }
  }

  @ParameterizedTest
  @EnumSource
  void changeThatOvertakesTheResponseIsSeen(Subject subject) {
    try (Stage stage = new Stage(data, ServerSettings.SESSION_DEFAULT)) {
      for (boolean isOwn : List.of(false, true)) {
        Race race = new Race(stage, subject, "reader " + isOwn);
        Wire.Hold response = race.prefetch();
        subject.set(isOwn ? race.reader.vfs : stage.plain.vfs, race.target, 2);
        response.release();
        stage.awaitCalls();
        assertThat(subject.get(race.reader.vfs, race.target)).isEqualTo(2);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void dirtyInodeIsOmittedWithoutWaitingForItsWriter(Subject subject) {
    try (Stage stage = new Stage(data, ServerSettings.SESSION_DEFAULT)) {
      Race race = new Race(stage, subject, "reader");
      Player writer = stage.mount("writer");
      subject.set(writer.vfs, race.target, 2);
      writer.vfs.syncAll();
      Wire.Hold flush = writer.wire.hold(Command.class);
      stage.attempt(() -> subject.set(writer.vfs, race.target, 3));
      race.prefetch().release();
      flush.release();
      stage.awaitCalls();
      assertThat(subject.get(race.reader.vfs, race.target)).isEqualTo(3);
    }
  }

  /**
   * Three siblings and a mount that has read the first. Reading the second prefetches the third.
   */
  private static final class Race {
    final Player reader;
    final InodeId target;
    private final Stage stage;
    private final Subject subject;
    private final InodeId second;

    Race(Stage stage, Subject subject, String name) {
      this.stage = stage;
      this.subject = subject;
      Vfs maker = stage.plain.vfs;
      InodeId parent = Subject.DIRECTORY.make(maker, InodeId.ROOT, name);
      InodeId first = subject.make(maker, parent, "first");
      second = subject.make(maker, parent, "second");
      target = subject.make(maker, parent, "third");
      List.of(first, second, target).forEach(inode -> subject.set(maker, inode, 1));
      reader = stage.mount(name);
      assertThat(Subject.DIRECTORY.get(reader.vfs, parent)).isEqualTo(3);
      assertThat(subject.get(reader.vfs, first)).isOne();
    }

    /** Returns when the leader has responded, and the mount has not received that. */
    Wire.Hold prefetch() {
      Wire.Hold response = reader.wire.holdAnswersTo(subject.query);
      stage.begin(() -> assertThat(subject.get(reader.vfs, second)).isOne());
      response.awaitOne();
      return response;
    }
  }
}
