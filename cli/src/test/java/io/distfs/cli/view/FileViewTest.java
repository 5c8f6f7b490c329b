package io.distfs.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** What {@code distfs info} shows of a file in many pieces. */
class FileViewTest {
  private static final int SEGMENTS = 5000;
  private static final int LENGTH = 4096;

  private final FileView view = view();

  private static FileView view() {
    Map<BlockId, BlockInfo> blocks = new HashMap<>();
    List<Segment> segments =
        IntStream.range(0, SEGMENTS)
            .<Segment>mapToObj(i -> new Extent((long) i * LENGTH, LENGTH, new BlockId(i + 1), 0))
            .toList();
    for (int i = 1; i <= SEGMENTS; i++) {
      List<ServerId> servers =
          i <= 3 ? List.of(new ServerId(1)) : List.of(new ServerId(1), new ServerId(2));
      BlockId id = new BlockId(i);
      blocks.put(id, new BlockInfo(id, LENGTH, 0, servers, 2));
    }
    return new FileView("f", attributes(), segments, blocks, new LocationView(null, _ -> ""));
  }

  private static Attributes attributes() {
    Timestamp now = Timestamp.EPOCH;
    return new Attributes(
        new InodeId(7),
        0100644,
        1,
        0,
        0,
        0,
        (long) SEGMENTS * LENGTH,
        new Attributes.Content((long) SEGMENTS * LENGTH, 0, 1),
        new Attributes.Times(now, now, now, now),
        1,
        true,
        0);
  }

  @Test
  void pathCannotControlTheTerminal() {
    assertThat(
            new FileView(
                    "a\033[2J", attributes(), List.of(), Map.of(), new LocationView(null, _ -> ""))
                .text(false))
        .doesNotContain("\033");
  }

  @Test
  void longFileIsSummedUpUnlessAllIsAskedFor() {
    assertThat(view.text(false).lines().count()).isLessThan(40);
    assertThat(view.text(false))
        .contains(
            "and 4990 more segments (--all lists them); of 5000 blocks, 3 are under-replicated");
    assertThat(view.text(true).lines().count()).isGreaterThan(SEGMENTS);
  }

  @Test
  void jsonIsComplete() {
    assertThat(view.json().get("segments"))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .hasSize(SEGMENTS);
  }
}
