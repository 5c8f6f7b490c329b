package io.distfs.integration.history;

import static io.distfs.integration.history.Operation.DONE;
import static io.distfs.integration.history.Operation.MISSING;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Histories that could be, and those that could not. */
class HistoryTest {
  private static final int CLIENTS = 5;
  private static final int CALLS = 400;
  private static final List<String> NAMES = List.of("a", "b", "c");

  private final List<Call> calls = new ArrayList<>();

  /** A call from one moment to another. */
  private void call(int begun, int ended, Operation operation, String answer) {
    calls.add(new Call(calls.size(), operation, answer, begun, ended));
  }

  private void lost(int begun, Operation operation) {
    calls.add(new Call(calls.size(), operation, null, begun, begun));
  }

  private List<String> violations() {
    return new History(calls).violations();
  }

  @Test
  void whatWasWrittenIsRead() {
    call(1, 2, new Operation.Put("a", "1"), DONE);
    call(3, 4, new Operation.Read("a"), "1");
    assertThat(violations()).isEmpty();
  }

  /** As after a long outage, in which nearly every call has failed without an effect. */
  @Test
  void manyLostCallsOfWhichOneHappenedAreExplained() {
    call(1, 2, new Operation.Put("a", "first"), DONE);
    for (int i = 0; i < 30; i++) {
      lost(3 + i, new Operation.Put("c", "lost" + i));
      lost(3 + i, new Operation.Move("c", NAMES.get(i % 2)));
    }
    call(100, 101, new Operation.Read("a"), "first");
    call(102, 103, new Operation.Read("b"), MISSING);
    call(104, 105, new Operation.Read("c"), "lost29");
    assertThat(violations()).isEmpty();
  }

  @Test
  void forcedContentThatIsGoneIsFound() {
    call(1, 2, new Operation.Put("a", "1"), DONE);
    call(3, 4, new Operation.Put("a", "2"), DONE);
    call(5, 6, new Operation.Read("a"), "1");
    assertThat(violations()).singleElement().asString().contains("Read[name=a]: 1");
  }

  @Test
  void contentNobodyWroteIsFound() {
    call(1, 2, new Operation.Put("a", "1"), DONE);
    call(3, 4, new Operation.Read("a"), "7");
    assertThat(violations()).hasSize(1);
  }

  @Test
  void callsAtTheSameTimeMayHaveHappenedInAnyOrder() {
    call(1, 9, new Operation.Put("a", "1"), DONE);
    call(1, 9, new Operation.Put("a", "2"), DONE);
    call(2, 3, new Operation.Read("a"), "2");
    call(4, 5, new Operation.Read("a"), "1");
    assertThat(violations()).isEmpty();
    call(6, 7, new Operation.Read("a"), "2"); // it cannot come back
    assertThat(violations()).hasSize(1);
  }

  @Test
  void whatNobodyKnowsOfMayHappenLaterOrNeverButOnlyOnce() {
    lost(1, new Operation.Append("a", "x"));
    call(2, 3, new Operation.Put("a", "1"), DONE);
    call(4, 5, new Operation.Read("a"), "1");
    assertThat(violations()).isEmpty();
    call(6, 7, new Operation.Read("a"), "1x");
    assertThat(violations()).isEmpty();
    call(8, 9, new Operation.Read("a"), "1xx");
    assertThat(violations()).hasSize(1);
  }

  @Test
  void removingWhatIsThereCannotMissIt() {
    call(1, 2, new Operation.PutNew("a", "1"), DONE);
    call(3, 4, new Operation.Remove("a"), MISSING);
    assertThat(violations()).hasSize(1);
  }

  @Test
  void renamesJoinNames() {
    call(1, 2, new Operation.Put("a", "1"), DONE);
    call(3, 4, new Operation.Move("a", "b"), DONE);
    call(5, 6, new Operation.Read("b"), "1");
    call(5, 6, new Operation.Read("a"), MISSING);
    assertThat(violations()).isEmpty();
    call(7, 8, new Operation.Read("a"), "1");
    assertThat(violations()).hasSize(1);
  }

  /** Each call happens at some moment between its begin and its end; some answers get lost. */
  private void play(SplittableRandom random) {
    Map<String, String> files = Map.of();
    long[] free = new long[CLIENTS];
    for (int i = 0; i < CALLS; i++) {
      long moment = 10L * (i + 1);
      int client = random.nextInt(CLIENTS);
      if (free[client] >= moment) {
        continue; // it still waits
      }
      Operation operation = operation(random, i);
      Operation.Effect effect = operation.on(files);
      long begun = Math.max(free[client], moment - random.nextInt(40));
      long ended = moment + random.nextInt(40);
      boolean isLost = random.nextInt(60) == 0;
      if (!isLost || random.nextBoolean()) {
        files = effect.files();
      }
      calls.add(new Call(client, operation, isLost ? null : effect.answer(), begun, ended));
      free[client] = ended + 1;
    }
  }

  private static Operation operation(SplittableRandom random, int number) {
    String name = NAMES.get(random.nextInt(NAMES.size()));
    return switch (random.nextInt(8)) {
      case 0 -> new Operation.Put(name, "v" + number);
      case 1 -> new Operation.PutNew(name, "v" + number);
      case 2 -> new Operation.Remove(name);
      case 3 -> new Operation.Move(name, NAMES.get((NAMES.indexOf(name) + 1) % NAMES.size()));
      case 4 -> new Operation.Append(name, "+" + number);
      default -> new Operation.Read(name);
    };
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void whatAFilesystemAnswersIsExplained(long seed) {
    play(new SplittableRandom(seed));
    assertThat(violations()).isEmpty();
  }

  /** The last read tells of what was there before the last change. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void oneOldAnswerAmongHundredsIsFound(long seed) {
    play(new SplittableRandom(seed));
    int end = 10 * CALLS + 100;
    call(end, end + 1, new Operation.Put("b", "old"), DONE);
    call(end + 2, end + 3, new Operation.Put("b", "new"), DONE);
    call(end + 4, end + 5, new Operation.Read("b"), "old");
    assertThat(violations()).hasSize(1);
  }
}
