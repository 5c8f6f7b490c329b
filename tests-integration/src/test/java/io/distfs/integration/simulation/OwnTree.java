package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.APPEND;
import static io.distfs.integration.simulation.SimulatedKernel.DIRECTORY;
import static io.distfs.integration.simulation.SimulatedKernel.FILE;
import static io.distfs.integration.simulation.SimulatedKernel.READ_ONLY;
import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;
import static io.distfs.integration.simulation.SimulatedKernel.TRUNCATE;

import io.distfs.client.vfs.Vfs;
import io.distfs.integration.simulation.SimulatedMount.Daemon;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A directory that only one caller changes, so that every byte of it is known. After an error or a
 * possible loss the caller leaves it as it is, and begins another.
 */
final class OwnTree {
  private static final int FILES = 4;
  private static final int[] LENGTHS = {1, 300, 4096, 9000, 40_000, 70_000, 131_072, 300_000};
  private static final int SIZE_MAX = 600_000;

  /** Few different writes, so that deduplication finds equal blocks. */
  private static final int PATTERNS = 6;

  private static final int RECORD_BYTES = 3000;
  private static final int CHURNS = 4;
  private static final int KEEP_SIZE = 1;
  private static final int PUNCH_HOLE = 2;
  private static final Set<String> ALL = Set.of("f0", "f1", "f2", "f3");

  final String name;
  final Daemon owner;
  final TreeModel model;
  final InodeId directory;
  private final Simulator simulator;
  private final InodeId parent;
  private final SimulatedKernel kernel;
  private final Vfs vfs;
  private final int doubtsAtStart;

  /** Its owner has begun to remove it. */
  boolean isRemoved;

  private boolean isInCall;

  OwnTree(Daemon owner, InodeId parent, String name) {
    this.owner = owner;
    this.parent = parent;
    this.name = name;
    this.simulator = owner.process.simulator();
    this.kernel = owner.kernel;
    this.vfs = kernel.vfs;
    this.doubtsAtStart = owner.doubts.count();
    long begun = simulator.read();
    this.directory =
        kernel
            .change(
                List.of(parent), () -> vfs.makeNode(parent, FileName.of(name), DIRECTORY, 0, ROOT))
            .inode();
    long ended = simulator.read();
    owner.changed(begun, ended);
    this.model = new TreeModel(owner.doubts, begun, ended);
  }

  /** A call that has failed has never left it. */
  boolean isUsable() {
    return !isRemoved && !isInCall && owner.doubts.count() == doubtsAtStart;
  }

  void run(Step step) {
    try {
      carryOut(step);
    } catch (FsException e) {
      // The session has ended during the call, and the creation of the file was lost with it.
      if (e.errno() == Errno.ENOENT && owner.hasLostSession() && model.mayHaveLostAName()) {
        throw new SharedFiles.Abandoned();
      }
      throw e;
    }
  }

  private void carryOut(Step step) {
    String file = "f" + (step.target() + step.detail() % 2) % FILES;
    String other = "f" + (step.target() + 2 + step.detail() % 2) % FILES;
    RandomGenerator random = step.random();
    byte[] data =
        Patterns.of(1 + random.nextInt(PATTERNS), LENGTHS[random.nextInt(LENGTHS.length)]);
    byte[] old = model.files().get(file);
    isInCall = true;
    if (old == null) {
      create(file, data);
    } else {
      int offset = Math.min(SIZE_MAX, random.nextInt(old.length + 5000));
      switch (step.action()) {
        case CREATE_FILE -> create(file, data);
        case OVERWRITE_FILE ->
            edit(file, open -> kernel.write(open, offset, data), overwritten(old, offset, data));
        case APPEND_FILE -> append(file, old, data);
        case JOURNAL_FILE -> journal(file, random);
        case CHURN_FILE -> churn(file, random);
        case TRUNCATE_FILE -> truncate(file, old, offset);
        case ALLOCATE_FILE -> allocate(file, old, offset, data.length, random.nextBoolean());
        case COPY_FILE -> copy(file, other, old);
        case RENAME_FILE ->
            call(
                Set.of(file, other),
                () -> kernel.rename(directory, file, directory, other),
                files -> files.put(other, files.remove(file)));
        case REMOVE_FILE ->
            call(Set.of(file), () -> kernel.unlink(directory, file), files -> files.remove(file));
        case UNNAMED_FILE -> useUnnamed(data);
        case CHECK_FILE -> compare(kernel, file);
        case REMOVE_TREE -> remove();
        default -> throw new IllegalArgumentException(step.toString());
      }
    }
    isInCall = false;
  }

  /** A call that leaves no file open. */
  private void call(Set<String> files, Runnable call, Consumer<SortedMap<String, byte[]>> effect) {
    call(files, call, effect, owner::changed);
    files.forEach(file -> owner.requireCommitted(directory, file, model.files().get(file)));
  }

  /** A call that overlaps a loss may have reached the next session, out of order. */
  private void call(
      Set<String> files,
      Runnable call,
      Consumer<SortedMap<String, byte[]>> effect,
      BiConsumer<Long, Long> onSuccess) {
    long begun = simulator.read();
    model.begin(files);
    call.run();
    owner.lookForLosses();
    if (owner.doubts.count() != doubtsAtStart) {
      throw new SharedFiles.Abandoned();
    }
    long ended = simulator.read();
    onSuccess.accept(begun, ended);
    model.end(begun, ended, effect);
    RunLog.note(() -> name + " is " + TreeModel.describe(model.files()));
  }

  private void create(String file, byte[] data) {
    call(
        Set.of(file),
        () -> {
          InodeId old = kernel.lookUp(directory, file);
          Vfs.OpenFile open =
              old == null
                  ? kernel.change(
                      List.of(directory),
                      () -> vfs.create(directory, FileName.of(file), FILE, READ_WRITE, ROOT))
                  : kernel.change(List.of(old), () -> vfs.open(old, READ_WRITE | TRUNCATE, ROOT));
          int _ = kernel.use(open, _ -> kernel.write(open, 0, data));
        },
        files -> files.put(file, data));
  }

  private Vfs.OpenFile open(String file, int flags) {
    return vfs.open(kernel.requireEntry(directory, file), flags, ROOT);
  }

  private void edit(String file, Function<Vfs.OpenFile, ?> change, byte[] result) {
    call(
        Set.of(file),
        () -> kernel.use(open(file, READ_WRITE), change),
        files -> files.put(file, result));
  }

  private static byte[] overwritten(byte[] old, int offset, byte[] data) {
    byte[] result = Arrays.copyOf(old, Math.max(old.length, offset + data.length));
    System.arraycopy(data, 0, result, offset, data.length);
    return result;
  }

  private void append(String file, byte[] old, byte[] data) {
    if (old.length < SIZE_MAX) {
      call(
          Set.of(file),
          () ->
              kernel.use(
                  open(file, READ_WRITE | APPEND), open -> kernel.write(open, Vfs.AT_END, data)),
          files -> files.put(file, overwritten(old, old.length, data)));
    }
  }

  /** Small writes with an fsync each fill the inline budget, which starts a relocation. */
  private void journal(String file, RandomGenerator random) {
    int stride = random.nextBoolean() ? RECORD_BYTES : random.nextInt(2 * RECORD_BYTES);
    boolean _ =
        kernel.use(
            open(file, READ_WRITE),
            open -> {
              for (int i = 0, count = 5 + random.nextInt(25); i < count; i++) {
                int offset = i * stride;
                byte[] data = Patterns.of(1 + random.nextInt(1000), RECORD_BYTES);
                call(
                    Set.of(file),
                    () -> kernel.write(open, offset, data),
                    files ->
                        files.computeIfPresent(file, (_, old) -> overwritten(old, offset, data)),
                    (_, _) -> {});
                syncData(file, open);
                model.lastIsDurable();
              }
              return true;
            });
  }

  /** As on Linux, only its own fsync reports that an open file's write has found no space. */
  private void syncData(String file, Vfs.OpenFile open) {
    try {
      if (kernel.hasOpenBeside(open.inode())) {
        vfs.sync(open, true); // which does not vouch for the writes to those
        owner.lookForLosses();
      } else {
        owner.sync(() -> vfs.sync(open, true));
      }
    } catch (FsException e) {
      if (e.errno() == Errno.ENOSPC) {
        model.begin(Set.of(file));
      }
      throw e;
    }
  }

  /** Overwrites with an fsync each leave sparse blocks, and go on while those are compacted. */
  private void churn(String file, RandomGenerator random) {
    for (int i = 0; i < CHURNS; i++) {
      int offset = random.nextInt(SIZE_MAX / 2);
      byte[] data =
          Patterns.of(1 + random.nextInt(1000), i == 0 && random.nextBoolean() ? 300_000 : 70_000);
      edit(
          file,
          open -> kernel.write(open, offset, data),
          overwritten(Objects.requireNonNull(model.files().get(file)), offset, data));
      owner.sync(() -> vfs.syncDirectory(directory));
      compare(kernel, file);
      Cluster.sleep(Duration.ofMillis(random.nextInt(100)));
    }
  }

  private void truncate(String file, byte[] old, int size) {
    edit(
        file,
        open ->
            kernel.change(
                List.of(open.inode()),
                () -> vfs.setAttributes(open.inode(), open, AttributeChange.ofSize(size), ROOT)),
        Arrays.copyOf(old, size));
  }

  private void allocate(String file, byte[] old, int offset, int length, boolean punches) {
    byte[] result =
        punches
            ? Arrays.copyOf(overwritten(old, offset, new byte[length]), old.length)
            : Arrays.copyOf(old, Math.max(old.length, offset + length));
    edit(
        file,
        open ->
            kernel.change(
                List.of(open.inode()),
                () -> {
                  vfs.allocate(open, punches ? PUNCH_HOLE | KEEP_SIZE : 0, offset, length);
                  return true;
                }),
        result);
  }

  private void copy(String file, String target, byte[] bytes) {
    create(target, new byte[1]);
    edit(
        target,
        to ->
            kernel.use(
                open(file, READ_ONLY),
                from ->
                    kernel.change(
                        List.of(to.inode()),
                        () -> {
                          long done = 0;
                          while (done < bytes.length) {
                            done += vfs.copyRange(from, done, to, done, bytes.length - done);
                          }
                          return done;
                        })),
        overwritten(new byte[1], 0, bytes));
  }

  private void useUnnamed(byte[] data) {
    byte[] read =
        kernel.use(
            vfs.createUnnamed(directory, FILE, READ_WRITE, ROOT),
            open -> {
              int _ = kernel.write(open, 0, data);
              owner.sync(() -> vfs.sync(open, false));
              return kernel.read(open, 0, data.length);
            });
    if (!Arrays.equals(read, data) && owner.doubts.count() == doubtsAtStart) {
      throw new Violation(Invariant.DURABILITY, "an unnamed file of " + name + " has changed");
    }
  }

  private void remove() {
    isRemoved = true;
    model.begin(ALL);
    kernel.list(directory).keySet().forEach(file -> kernel.unlink(directory, file));
    boolean _ =
        kernel.change(
            List.of(parent),
            () -> {
              vfs.removeDirectory(parent, FileName.of(name), ROOT, 1);
              return true;
            });
  }

  /**
   * Any mount reads a file, which must be as it was last written unless a call was at work on it.
   */
  void compare(SimulatedKernel reader, String file) {
    long begun = simulator.now();
    int version = model.version();
    byte[] wanted = model.files().get(file);
    byte[] found;
    try {
      found = reader.content(reader.requireEntry(directory, file));
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT && e.errno() != Errno.ESTALE) {
        throw e;
      }
      found = null;
    }
    if (model.isSteady(file, version)
        && !Arrays.equals(found, wanted)
        && !mayBeLosing()
        && (reader.equals(kernel) || !owner.mayBeMissedSince(begun))) {
      throw new Violation(
          Invariant.COHERENCE,
          "%s/%s reads as %s, but was written as%n%s"
              .formatted(
                  name,
                  file,
                  found == null ? "missing" : TreeModel.describe(Map.of(file, found)),
                  model));
    }
  }

  private boolean mayBeLosing() {
    return owner.isShortOfSpace();
  }

  /** The files in a directory, live or in a snapshot. */
  static SortedMap<String, byte[]> read(SimulatedKernel reader, InodeId directory) {
    SortedMap<String, byte[]> files = new TreeMap<>();
    reader
        .list(directory)
        .forEach((file, attributes) -> files.put(file, reader.content(attributes.inode())));
    return files;
  }

  /** Once all calls have ended. */
  void check(SimulatedKernel reader) {
    check(reader, parent, Integer.MAX_VALUE);
  }

  /** Its copy in a directory must be this version or a later one, unless those are in doubt. */
  void check(SimulatedKernel reader, InodeId holder, int from) {
    InodeId found = reader.lookUp(holder, name);
    if (isRemoved || (found == null && model.mayNotExist())) {
      return;
    }
    SortedMap<String, byte[]> files = found == null ? null : read(reader, found);
    if (files == null || !model.explains(files, from, !mayBeLosing())) {
      throw new Violation(
          Invariant.DURABILITY,
          "%s of %s is %s, which is none of%n%s"
              .formatted(
                  name,
                  owner.process,
                  files == null ? "missing" : TreeModel.describe(files),
                  model));
    }
    if (holder.equals(parent)
        && !model.isWhole(files)
        && owner.wouldReportLosses()
        && !owner.hasReportedLoss()) {
      throw new Violation(
          Invariant.DURABILITY,
          "%s has lost changes of %s without a word: %s of%n%s"
              .formatted(owner.process, name, TreeModel.describe(files), model));
    }
  }
}
