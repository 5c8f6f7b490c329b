package io.distfs.client.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.Payload;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What only root's mount does is in {@code RescueOwnersIT}. */
class RescueDirectoryTest {
  private static final InodeId DIRECTORY = new InodeId(10);

  @TempDir private Path parent;
  private final Map<InodeId, Footprint.Entry> names = new HashMap<>();
  private final Loss loss = new Loss(names);
  private long nextInode = 100;

  @BeforeEach
  void nameTheDirectory() {
    names.put(DIRECTORY, new Footprint.Entry(InodeId.ROOT, FileName.of("d")));
  }

  @Test
  void partialFilesLieApartFromCompleteOnes() throws IOException {
    lose(DIRECTORY, FileName.of("whole"));
    loss.content(lose(DIRECTORY, FileName.of("part"))).extendTo(100);

    Path own = save();

    assertThat(files(own)).containsExactly("complete/d/whole", "manifest.json", "partial/d/part");
    assertThat(own.resolve("complete/d/whole")).hasContent("data");
  }

  @Test
  void namesKeepTheirBytes() throws IOException {
    lose(DIRECTORY, FileName.of(new byte[] {(byte) 0xff, '\n', '%', '?'}));
    lose(InodeId.ROOT, FileName.of("manifest.json"));
    lose(DIRECTORY, FileName.of("x".repeat(FileName.BYTES_MAX)));

    Path own = save();

    assertThat(Path.of(URI.create(own.toUri() + "complete/d/%FF%0A%25%3F"))).hasContent("data");
    assertThat(own.resolve("complete/manifest.json")).hasContent("data");
    assertThat(own.resolve("complete/d/" + "x".repeat(FileName.BYTES_MAX))).hasContent("data");
  }

  @Test
  void aFileWhosePathIsUnknownTakenOrTooLongIsSavedByItsInode() throws IOException {
    lose(DIRECTORY, FileName.of("taken"));
    lose(DIRECTORY, FileName.of("taken"));
    lose(new InodeId(11), FileName.of("unknown"));
    names.put(new InodeId(12), new Footprint.Entry(DIRECTORY, FileName.of("taken")));
    lose(new InodeId(12), FileName.of("below a file"));
    InodeId deep = DIRECTORY;
    for (int level = 0; level < 20; level++) {
      InodeId next = new InodeId(20 + level);
      names.put(next, new Footprint.Entry(deep, FileName.of("x".repeat(FileName.BYTES_MAX))));
      deep = next;
    }
    lose(deep, FileName.of("deep"));

    assertThat(files(save()))
        .containsExactly(
            "complete/d/taken",
            "manifest.json",
            "unplaced/complete/101-taken",
            "unplaced/complete/102-unknown",
            "unplaced/complete/103-below_a_file",
            "unplaced/complete/104-deep");
  }

  @Test
  void theServersTellUnknownAncestors() throws IOException {
    InodeId directory = new InodeId(11);
    lose(directory, FileName.of("a"));
    lose(directory, FileName.of("b"));
    lose(new InodeId(12), FileName.of("c"));
    List<Query> asked = new ArrayList<>();
    Function<Query, Answer> servers =
        query -> {
          asked.add(query);
          if (!query.equals(new Query.GetPath(directory))) {
            throw new FsException(Errno.ESTALE, "removed");
          }
          return new Answer.Bytes(ByteString.of("/home/alice"));
        };

    new LossLookup(servers, Runnable::run).complete(loss);

    assertThat(asked).hasSize(2);
    assertThat(files(save()))
        .containsExactly(
            "complete/home/alice/a",
            "complete/home/alice/b",
            "manifest.json",
            "unplaced/complete/102-c");
  }

  @CanIgnoreReturnValue
  private InodeId lose(InodeId directory, FileName name) {
    InodeId file = new InodeId(nextInode++);
    names.put(file, new Footprint.Entry(directory, name));
    ByteBuffer data = ByteBuffer.wrap("data".getBytes(StandardCharsets.UTF_8));
    loss.content(file).add(List.of(new ByteRange(0, 4)), Payload.of(data));
    loss.content(file).extendTo(4);
    loss.ownedBy(file, Accounts.own());
    return file;
  }

  private Path save() throws IOException {
    assertThat(RescueDirectory.save(parent, "test", loss, false, _ -> {})).isTrue();
    try (Stream<Path> all = Files.list(parent)) {
      return all.findFirst().orElseThrow();
    }
  }

  private static List<String> files(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile)
          .map(path -> root.relativize(path).toString())
          .sorted()
          .toList();
    }
  }
}
