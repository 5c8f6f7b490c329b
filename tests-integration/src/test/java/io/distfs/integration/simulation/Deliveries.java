package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.DIRECTORY;
import static io.distfs.integration.simulation.SimulatedKernel.FILE;
import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;

import io.distfs.client.vfs.Vfs;
import io.distfs.integration.simulation.SimulatedMount.Daemon;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Result;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Files that are written, closed, given a mode and renamed, as rsync does. One that has its mode or
 * its final name must have its content, and one with its final name its mode.
 */
final class Deliveries {
  private static final int FILES = 3;
  private static final int MODE = 0640;
  private static final String DRAFT = ".part";
  private static final byte[] CONTENT = Patterns.of(1, 70_000);

  private final InodeId top;
  private final Cluster cluster;
  private final Set<InodeId> closed = new HashSet<>();
  private int begun;

  Deliveries(Cluster cluster, SimulatedKernel kernel) {
    this.cluster = cluster;
    top = kernel.vfs.makeNode(InodeId.ROOT, FileName.of("deliveries"), DIRECTORY, 0, ROOT).inode();
  }

  /** Into a new directory, whose write lease lets all of it be written behind. */
  void deliver(Daemon daemon, Step step) {
    SimulatedKernel kernel = daemon.kernel;
    Vfs vfs = kernel.vfs;
    FileName own = FileName.of("d" + begun++);
    InodeId directory =
        kernel.change(List.of(top), () -> vfs.makeNode(top, own, DIRECTORY, 0, ROOT)).inode();
    for (int i = 0; i < FILES; i++) {
      String draft = i + DRAFT;
      Vfs.OpenFile file =
          kernel.change(
              List.of(directory),
              () -> vfs.create(directory, FileName.of(draft), FILE, READ_WRITE, ROOT));
      int _ = kernel.use(file, open -> kernel.write(open, 0, CONTENT));
      closed.add(file.inode());
      var _ =
          kernel.change(
              List.of(file.inode()),
              () -> vfs.setAttributes(file.inode(), AttributeChange.ofMode(MODE), ROOT));
      kernel.rename(directory, draft, directory, Integer.toString(i));
      Cluster.sleep(Duration.ofMillis(step.detail() % 20));
    }
  }

  /** Each step of the log is a state that a crash could leave, although few crashes hit it. */
  void committed(Result result) {
    switch (result) {
      case Result.Parts parts -> parts.outcomes().forEach(part -> committed(part.result()));
      case Result.Changed changed -> requireContent(changed.attributes());
      case Result.Renamed renamed -> requireContent(renamed.moved());
      default -> {}
    }
  }

  private void requireContent(@Nullable Attributes file) {
    if (file != null
        && closed.contains(file.inode())
        && file.size() != CONTENT.length
        && !cluster.troubles.mayLackSpace()) {
      cluster.simulator.fail(
          new Violation(Invariant.DURABILITY, "a change commits before the content of " + file));
    }
  }

  /** Looks at one of the latest deliveries, which may be under way. */
  void inspect(Daemon daemon, Step step) {
    check(daemon, begun - 1 - step.detail() % 3);
  }

  void check(Daemon daemon) {
    IntStream.range(0, begun).forEach(number -> check(daemon, number));
  }

  private void check(Daemon daemon, int number) {
    SimulatedKernel kernel = daemon.kernel;
    InodeId directory = kernel.lookUp(top, "d" + number);
    if (directory == null) {
      return;
    }
    Map<String, InodeId> files = new TreeMap<>();
    kernel.listNames(directory, files::put);
    files.forEach(
        (name, inode) -> {
          boolean hasMode = (kernel.stat(inode).mode() & 0777) == MODE;
          boolean isRight =
              hasMode
                  ? Arrays.equals(kernel.content(inode), CONTENT) || daemon.isShortOfSpace()
                  : name.endsWith(DRAFT);
          // A mount that loses its session goes back from what it had predicted.
          if (!isRight && !daemon.hasLostSession()) {
            throw new Violation(
                Invariant.DURABILITY,
                "d%d/%s lacks its %s".formatted(number, name, hasMode ? "content" : "mode"));
          }
        });
  }
}
