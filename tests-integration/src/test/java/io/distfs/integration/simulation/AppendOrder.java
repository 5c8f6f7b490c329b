package io.distfs.integration.simulation;

import io.distfs.integration.history.Call;
import io.distfs.integration.history.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last read of the log shows the order of all appends, so the search for an order need not try
 * their permutations. Each state of the log becomes a name, and each append the move to the next.
 */
final class AppendOrder {
  static final String LOG = "log";

  private final String last;

  private AppendOrder(String last) {
    this.last = last;
  }

  static List<Call> resolve(List<Call> calls) {
    AppendOrder order =
        new AppendOrder(
            calls.stream()
                .filter(call -> call.operation().equals(new Operation.Read(LOG)))
                .max(Comparator.comparingLong(Call::begunNanos))
                .map(Call::answer)
                .orElseThrow());
    return calls.stream().flatMap(order::translate).toList();
  }

  /** A content that the log never had gets a name that never exists. */
  private String nameOf(String content) {
    return last.startsWith(content)
        ? "the first " + content.length() + " bytes of the log"
        : "the log as " + content;
  }

  private Stream<Call> translate(Call call) {
    String answer = call.answer();
    return switch (call.operation()) {
      case Operation.Put(String name, String content) when name.equals(LOG) ->
          with(call, new Operation.Put(nameOf(content), LOG), answer);
      case Operation.Read(String name) when name.equals(LOG) && answer != null ->
          with(call, new Operation.Read(nameOf(answer)), LOG);
      case Operation.Append(String _, String line) when last.contains(line) -> {
        String before = last.substring(0, last.indexOf(line));
        yield with(call, new Operation.Move(nameOf(before), nameOf(before + line)), answer);
      }
      case Operation.Append(String _, String line) ->
          answer == null
              ? Stream.empty()
              : with(call, new Operation.Move("the log before the lost " + line, LOG), answer);
      default -> Stream.of(call);
    };
  }

  private static Stream<Call> with(Call call, Operation operation, @Nullable String answer) {
    return Stream.of(
        new Call(call.client(), operation, answer, call.begunNanos(), call.endedNanos()));
  }
}
