package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.DIRECTORY;
import static io.distfs.integration.simulation.SimulatedKernel.FILE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;

import io.distfs.integration.history.Operation;
import io.distfs.integration.simulation.SimulatedMount.Daemon;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A shared directory of two pages. Its first entries are removed while mounts list it, and others
 * get new modes in random order, which claims all of it.
 */
final class LargeDirectory {
  private static final int FILES = Query.PAGE_MAX + 40;
  private static final int REMOVABLE = 40;
  private static final int STRIDE = 20;
  private static final int RUN = 9;
  private static final String PRESENT = "present";

  private final CallHistory history;
  private final InodeId directory;
  private int modes;

  LargeDirectory(CallHistory history, SimulatedKernel kernel) {
    this.history = history;
    directory = kernel.vfs.makeNode(InodeId.ROOT, FileName.of("large"), DIRECTORY, 0, ROOT).inode();
    names(FILES).forEach(name -> kernel.vfs.makeNode(directory, FileName.of(name), FILE, 0, ROOT));
    history
        .begin(
            new Doubts(),
            -1,
            names(REMOVABLE).<Operation>map(name -> new Operation.Put(name, PRESENT)).toList())
        .end(Collections.nCopies(REMOVABLE, Operation.DONE));
  }

  private static Stream<String> names(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString);
  }

  void run(Daemon daemon, int caller, Step step) {
    SimulatedKernel kernel = daemon.kernel;
    BiConsumer<Operation, Supplier<String>> call =
        (operation, result) ->
            history.record(daemon.doubts, caller, List.of(operation), () -> List.of(result.get()));
    List<String> scattered =
        step.random()
            .ints(RUN, REMOVABLE / STRIDE, FILES / STRIDE + 1)
            .mapToObj(index -> Integer.toString(index * STRIDE))
            .toList();
    String removed = Integer.toString(step.detail() % REMOVABLE);
    switch (step.action()) {
      case LIST_LARGE ->
          history.record(
              daemon.doubts,
              caller,
              names(REMOVABLE).<Operation>map(Operation.Read::new).toList(),
              () -> list(kernel, Duration.ofMillis(step.detail() % 50)));
      case UNLINK_IN_LARGE ->
          call.accept(new Operation.Remove(removed), () -> unlink(kernel, removed));
      case STAT_IN_LARGE ->
          scattered.forEach(
              name -> call.accept(new Operation.Read(name), () -> modeOf(kernel, name)));
      case CHMOD_IN_LARGE -> {
        for (String name : scattered) {
          int mode = ++modes % 0777 + 1; // set-ID bits are not written behind
          call.accept(
              new Operation.Put(name, Integer.toString(mode)), () -> chmod(kernel, name, mode));
        }
      }
      default -> throw new IllegalArgumentException(step.toString());
    }
  }

  /** Pauses within the first page, so that changes come before the second. */
  private List<String> list(SimulatedKernel kernel, Duration pause) {
    Set<String> listed = new HashSet<>();
    kernel.listNames(
        directory,
        (name, _) -> {
          if (listed.add(name) && listed.size() == REMOVABLE) {
            Cluster.sleep(pause);
          }
        });
    if (!names(FILES).skip(REMOVABLE).allMatch(listed::contains)) {
      throw new Violation(Invariant.COHERENCE, "a listing lacks entries that were never removed");
    }
    return names(REMOVABLE)
        .map(name -> listed.contains(name) ? PRESENT : Operation.MISSING)
        .toList();
  }

  private String unlink(SimulatedKernel kernel, String name) {
    try {
      kernel.unlink(directory, name);
      return Operation.DONE;
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      return e.errno().name();
    }
  }

  private String modeOf(SimulatedKernel kernel, String name) {
    int mode = kernel.stat(kernel.requireEntry(directory, name)).mode() & 0777;
    return mode == 0 ? Operation.MISSING : Integer.toString(mode);
  }

  private String chmod(SimulatedKernel kernel, String name, int mode) {
    InodeId inode = kernel.requireEntry(directory, name);
    var _ =
        kernel.change(
            List.of(inode),
            () -> kernel.vfs.setAttributes(inode, AttributeChange.ofMode(mode), ROOT));
    return Operation.DONE;
  }
}
