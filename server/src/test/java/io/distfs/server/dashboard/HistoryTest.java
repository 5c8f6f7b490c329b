package io.distfs.server.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.metrics.Timer;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HistoryTest {

  private static final SessionId FIRST = new SessionId(1);
  private static final SessionId SECOND = new SessionId(2);

  private final History history = new History();

  @Test
  void sessionsThatComeAndGoCauseNoSpike() {
    history.add(100, Map.of(FIRST, new Traffic(1000, 1000, 1000)), 0, 0, History.Latency.UNKNOWN);
    history.add(
        110,
        Map.of(FIRST, new Traffic(1010, 1020, 1030), SECOND, new Traffic(9000, 0, 0)),
        0,
        0,
        History.Latency.UNKNOWN);
    history.add(115, Map.of(SECOND, new Traffic(9025, 0, 0)), 0, 0, History.Latency.UNKNOWN);
    assertThat(history.samples())
        .extracting(History.Sample::perSecond)
        .containsExactly(Traffic.NONE, new Traffic(1, 2, 3), new Traffic(5, 0, 0));
  }

  @Test
  void keepsOneHourInOrderEvenIfTheClockIsSetBack() {
    for (long seconds = 5; seconds <= 7200; seconds += 5) {
      history.add(seconds, Map.of(), 0, 0, History.Latency.UNKNOWN);
    }
    assertThat(history.samples()).hasSize(720);
    history.add(3611, Map.of(), 0, 0, History.Latency.UNKNOWN);
    assertThat(history.samples())
        .extracting(History.Sample::seconds)
        .containsExactly(3605L, 3610L, 3611L);
  }

  @Test
  void latencyIsTheMeanSinceTheLastSampleAndIsSentOnlyOnRequest() {
    Timer timer = new Timer();
    MeanTime mean = new MeanTime();
    timer.record(9_000_000);
    assertThat(mean.micros(timer)).isEqualTo(9_000);
    timer.record(1_000_000);
    timer.record(3_000_000);

    history.add(5, Map.of(), 0, 0, new History.Latency(mean.micros(timer), mean.micros(timer)));

    assertThat(
            HistoryCodec.json(
                HistoryCodec.SAMPLES.decode(HistoryCodec.SAMPLES.encode(history.samples()))))
        .containsEntry("commitMicros", List.of(2_000L))
        .containsEntry("logFsyncMicros", List.of(-1L));
  }

  @Test
  void wireFormatIsStable() {
    List<History.Sample> samples =
        List.of(new History.Sample(1, new Traffic(2, 3, 4), 5, -1, new History.Latency(6, 7)));
    ByteBuffer golden =
        ByteBuffer.wrap(
            HexFormat.of()
                .parseHex(
                    "0100"
                        + "010000000000000002000000000000000300000000000000"
                        + "04000000000000000500000000000000ffffffffffffffff"
                        + "06000000000000000700000000000000"));
    assertThat(HistoryCodec.SAMPLES.encode(samples)).isEqualTo(golden);
    assertThat(HistoryCodec.SAMPLES.decode(golden)).isEqualTo(samples);
  }
}
