package io.distfs.client.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.block.BlockRange;
import io.distfs.client.block.BlockSlice;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SpansAheadTest {
  private static final int LENGTH = 8192;

  private final SpansAhead spans = new SpansAhead(new PrefetchLimit(2, 2));
  private final BlockInfo block =
      new BlockInfo(new BlockId(1), 4 << 20, 0, List.of(new ServerId(1)), 3);
  private final AtomicInteger givenBack = new AtomicInteger();

  private List<SpanPlanner.Range> ranges(int first, int count) {
    return IntStream.range(first, first + count)
        .mapToObj(
            index -> new SpanPlanner.Range(new BlockSlice(block, index * LENGTH, LENGTH), LENGTH))
        .toList();
  }

  private SpanAhead begin(int index) {
    return Objects.requireNonNull(spans.begin(ranges(index, 1), 0)).span();
  }

  private @Nullable SpanAhead find(int index) {
    SpanAhead.Part part = spans.find(block.block(), index * LENGTH);
    return part == null ? null : part.span();
  }

  private void arrive(SpanAhead span) {
    ByteBuffer bytes = ByteBuffer.allocate(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      bytes.put(i, (byte) (i >> 8));
    }
    List<@Nullable BlockRange> fetched = new ArrayList<>();
    for (SpanAhead.Part part : span.parts()) {
      fetched.add(
          new BlockRange(part.slice().offset(), Payload.of(givenBack::incrementAndGet, bytes)));
    }
    span.settle(fetched, 0);
  }

  @Test
  void aSpanReadToItsEndIsGivenBackOnce() {
    SpanAhead span = begin(0);
    arrive(span);
    SpanAhead.Part part = span.parts().getFirst();
    assertThat(part.copy(0, ByteBuffer.allocate(5000))).isEqualTo(5000);
    assertThat(part.isConsumed()).isFalse();
    ByteBuffer rest = ByteBuffer.allocate(5000);
    assertThat(part.copy(5000, rest)).isEqualTo(LENGTH - 5000);
    assertThat(rest.get(0)).isEqualTo((byte) (5000 >> 8));
    assertThat(part.isConsumed()).isTrue();

    Objects.requireNonNull(part.take()).close();
    assertThat(span.isEmpty()).isTrue();
    assertThat(part.copy(0, ByteBuffer.allocate(1))).isZero();
    assertThat(part.take()).isNull();
    assertThat(givenBack).hasValue(1);
  }

  @Test
  void slowFetchesReduceTheSpansInFlight() {
    SpanAhead _ = begin(0);
    spans.fetched(1, Duration.ofSeconds(5), 0);
    assertThat(spans.begin(ranges(1, 1), 0)).isNull();
    spans.fetched(1, Duration.ofMillis(5), 0);
    assertThat(spans.begin(ranges(1, 1), 0)).isNotNull();
  }

  @Test
  void aSpanIsBegunOnce() {
    SpanAhead span = begin(0);
    assertThat(spans.begin(ranges(0, 1), 0)).isNull();
    assertThat(find(0)).isSameAs(span);
    spans.remove(span);
    assertThat(find(0)).isNull();
    assertThat(begin(0)).isNotSameAs(span);
  }

  @Test
  void theOldestThatArrivedMakesRoom() {
    SpanAhead first = begin(0);
    SpanAhead second = begin(1);
    assertThat(spans.begin(ranges(2, 1), 0)).as("both are on their way").isNull();
    arrive(second);
    SpansAhead.Begun third = Objects.requireNonNull(spans.begin(ranges(2, 1), 0));
    assertThat(third.displaced()).isSameAs(second);
    Objects.requireNonNull(second.parts().getFirst().take()).close();
    assertThat(givenBack).hasValue(1);
    assertThat(find(0)).isSameAs(first);
    assertThat(find(1)).isNull();
  }

  @Test
  void smallRangesMakeRoomOnlyWhenAbandoned() {
    SpanAhead _ = begin(0);
    arrive(Objects.requireNonNull(spans.begin(ranges(1, 100), 0)).span());
    assertThat(spans.hasRoom(0)).isFalse();
    assertThat(spans.hasRoom(SpansAhead.ABANDONED_TIME.toNanos())).isTrue();
  }

  @Test
  void aDisplacedSpanIsNotTakenForItsSuccessor() {
    SpanAhead before = begin(0);
    spans.remove(before);
    SpanAhead after = begin(0);
    spans.remove(before);
    assertThat(find(0)).isSameAs(after);
  }
}
