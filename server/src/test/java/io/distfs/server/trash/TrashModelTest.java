package io.distfs.server.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Scenario;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.TrashChange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random changes inside and outside the trash, also between the leader's plan and its commit, with
 * open files, failed commits and new leaders. No file is lost unless it was removed within the
 * trash, and a purge takes none from outside.
 */
class TrashModelTest {

  private final TrashScenario trash;
  private final Scenario fs;
  private final Set<InodeId> expected = new HashSet<>();

  TrashModelTest() {

    trash = new TrashScenario();
    fs = trash.fs;
  }

  static IntStream seeds() {
    return IntStream.range(0, 20);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noFileIsLost(int seed) {
    Random random = new Random(seed);
    trash.keep("", 7);
    trash.beforeCommit = () -> change(random);
    for (int step = 0; step < 200; step++) {
      change(random);
      trash.nanos += TimeUnit.SECONDS.toNanos(1);
      trash.commitsFail = random.nextInt(10) == 0;
      trash.keeper = random.nextInt(30) == 0 ? trash.newKeeper() : trash.keeper;
      if (random.nextInt(4) == 0) {
        trash.keeper.step();
      }
    }
    trash.commitsFail = false;
    trash.nanos += TimeUnit.MINUTES.toNanos(1);
    trash.beforeCommit = () -> {};
    trash.settle();
    assertThat(trash.tree("").values()).containsAll(expected);

    Map<String, InodeId> outside = trash.tree("");
    outside.keySet().removeIf(path -> path.matches("\\.trash/.+"));
    fs.ok(new Mutation.Trash(new TrashChange.Empty(0)));
    trash.settle();
    assertThat(trash.tree("")).isEqualTo(outside);
    assertThat(trash.facts().inodes()).isEqualTo(outside.size() + 1);
  }

  private void change(Random random) {
    List<String> paths = List.copyOf(trash.tree("").keySet());
    String free =
        pick(
                random,
                Stream.concat(Stream.of(""), paths.stream().filter(path -> path.endsWith("/")))
                    .toList())
            + random.nextInt(4);
    if (paths.contains(free) || paths.contains(free + "/")) {
      return;
    }
    switch (paths.isEmpty() ? 0 : random.nextInt(10)) {
      case 0 -> fs.send(trash.creation(free + "/"));
      case 1, 2, 3 -> {
        if (fs.send(trash.creation(free)).errno() == Errno.OK) { // not within a guarded trash
          expected.add(trash.at(free));
        }
      }
      case 4, 5 -> remove(pick(random, paths));
      case 6 -> fs.send(trash.rename(pick(random, paths), free));
      case 7 ->
          fs.ok(
              fs.change(
                  trash.at(pick(random, paths)),
                  AttributeChange.ofMode(random.nextBoolean() ? 0700 : 0755)));
      default -> {
        fs.ok(
            new Mutation.ReportHeld(
                trash.facts().orphanSequence(),
                expected.stream().filter(_ -> random.nextInt(4) == 0).toList()));
        fs.system(new Mutation.CollectOrphans(100));
      }
    }
  }

  private void remove(String path) {
    if (path.startsWith(".trash/")) {
      expected.remove(trash.at(path));
    }
    fs.send(trash.removal(path, 1 + path.length() % 2));
  }

  private static String pick(Random random, List<String> paths) {
    return paths.get(random.nextInt(paths.size()));
  }
}
