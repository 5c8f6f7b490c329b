package io.distfs.rules.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Scenario;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FileWalkTest {
  private final Scenario fs = new Scenario();
  private final List<InodeId> visited = new ArrayList<>();
  private int seeks;

  private List<InodeId> files(int count) {
    List<InodeId> files =
        IntStream.range(0, count)
            .mapToObj(number -> fs.create(InodeId.ROOT, "f" + number))
            .toList();
    files.forEach(
        file ->
            fs.ok(
                Scenario.write(
                    file, List.of(Scenario.inline(0, 10, 1), Scenario.inline(20_000, 10, 2)))));
    return files;
  }

  private void walk(Predicate<InodeId> isWanted) {
    MetaReader counting =
        new MetaReader() {
          @Override
          public byte @Nullable [] get(Table table, byte[] key) {
            return fs.store().get(table, key);
          }

          @Override
          public MetaReader.Cursor scan(Table table, byte[] from, byte[] to) {
            seeks += table == Table.INLINE ? 1 : 0;
            return fs.store().scan(table, from, to);
          }
        };
    FileWalk walk =
        new FileWalk(
            InodeId.ROOT,
            new FileWalk.Visitor() {
              @Override
              public boolean wantsInline(FileWalk.File file) {
                return isWanted.test(file.inode());
              }

              @Override
              public void inline(FileWalk.File file, List<InlineSegment> segments) {
                assertThat(segments).extracting(InlineSegment::offset).containsExactly(0L, 20_000L);
                visited.add(file.inode());
              }
            });
    assertThat(walk.step(counting)).as("more pages").isFalse();
  }

  @BeforeEach
  void raiseLevel() {
    fs.system(new Mutation.RaiseLevel(Level.RESILIENCE));
  }

  @Test
  void neighboursShareOneSeek() {
    List<InodeId> files = files(50);
    walk(_ -> true);
    assertThat(visited).isEqualTo(files);
    assertThat(seeks).isOne();
  }

  @Test
  void theRowsOfASkippedFileGoToNoOther() {
    List<InodeId> wanted = files(50).stream().filter(file -> file.value() % 3 != 0).toList();
    walk(wanted::contains);
    assertThat(visited).isEqualTo(wanted);
  }
}
