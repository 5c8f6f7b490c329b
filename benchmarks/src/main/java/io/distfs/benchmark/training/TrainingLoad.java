package io.distfs.benchmark.training;

import io.distfs.shared.workload.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * {@code TrainingLoad MOUNT PEER SECONDS}: rounds of mixed work on a mount, at least one. A second
 * mount of the same filesystem writes what the first has to read from the servers.
 */
public final class TrainingLoad {
  private final Path own;
  private final Path peer;
  private final SplittableRandom random = new SplittableRandom(1);

  private TrainingLoad(Path own, Path peer) {
    this.own = own;
    this.peer = peer;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path own = Files.createTempDirectory(Path.of(arguments[0]), "load");
    var load = new TrainingLoad(own, Path.of(arguments[1]).resolve(own.getFileName()));
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[2]));
    do {
      load.round();
    } while (System.nanoTime() - end < 0);
  }

  private void round() throws IOException, InterruptedException {
    var data = new FileWork(random.split());
    var trees = new TreeWork(random.split());
    data.journal(own.resolve("journal"), 1500);
    data.table(own.resolve("table"), 100);

    trees.create(own.resolve("tree"), 1200);
    trees.read(own.resolve("tree"));
    trees.edit(own.resolve("tree"));
    trees.remove(own.resolve("tree"));

    data.stream(peer.resolve("stream"), 48);
    data.scan(own.resolve("stream"));
    data.probe(own.resolve("stream"), 4000);
    Files.delete(own.resolve("stream"));

    trees.create(peer.resolve("foreign"), 400);
    trees.read(own.resolve("foreign"));
    trees.remove(own.resolve("foreign"));

    data.exchange(own.resolve("message"), peer.resolve("message"), 30);

    var beside = new FileWork(random.split());
    Threads.runEach(
        2,
        thread -> {
          if (thread == 0) {
            data.stream(own.resolve("stream"), 96);
            Files.delete(own.resolve("stream"));
          } else {
            beside.journal(own.resolve("journal"), 100);
          }
        });
  }
}
