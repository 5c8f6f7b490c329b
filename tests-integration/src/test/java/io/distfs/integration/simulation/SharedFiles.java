package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.APPEND;
import static io.distfs.integration.simulation.SimulatedKernel.DIRECTORY;
import static io.distfs.integration.simulation.SimulatedKernel.FILE;
import static io.distfs.integration.simulation.SimulatedKernel.READ_ONLY;
import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;

import io.distfs.client.vfs.Vfs;
import io.distfs.integration.history.Operation;
import io.distfs.integration.simulation.SimulatedMount.Daemon;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls of all mounts on a few files. Each call is one atomic step on a name of the {@link
 * CallHistory}, with a value that no other call has.
 *
 * <pre>
 *   /a/n0 /a/n1 /b/n2   names that are made, removed and renamed; the value is the inode
 *   /a/f0 /b/f1         files whose mode, xattr and regions are set
 *   /a/link             a second link of f0, or none
 *   /b/log              appended to
 * </pre>
 */
final class SharedFiles {
  private static final int NAMES = 3;

  /** Inline data, a part of a block, and blocks. */
  private static final int[] REGION_BYTES = {104, 4096, 20_000, 72_000, 264_000};

  private static final Duration HOLD = Duration.ofMillis(300);
  private static final int MODE_BITS = 07777;
  private static final int REGION_STRIDE = 300_000;
  private static final int LOG_BYTES_MAX = 64 << 10;
  private static final ByteString XATTR = ByteString.of("user.value");
  private static final String LINK = "link";

  final CallHistory history;

  private final Simulator simulator;
  private final List<InodeId> directories;
  private final List<InodeId> files = new ArrayList<>();
  private final InodeId log;
  private final List<Holding> holdings = new ArrayList<>();

  /** What each inode under one of the names was made as. */
  private final Map<InodeId, String> made = new HashMap<>();

  private int values;
  private int modes;

  /** A lock that a caller had. */
  private record Holding(Daemon daemon, InodeId file, long fromNanos, long toNanos) {}

  SharedFiles(Simulator simulator, SimulatedKernel kernel) {
    this.simulator = simulator;
    this.history = new CallHistory(simulator);
    Vfs vfs = kernel.vfs;
    directories =
        Stream.of("a", "b")
            .map(name -> vfs.makeNode(InodeId.ROOT, FileName.of(name), DIRECTORY, 0, ROOT).inode())
            .toList();
    for (InodeId directory : directories) {
      InodeId file =
          vfs.makeNode(directory, FileName.of("f" + files.size()), FILE, 0, ROOT).inode();
      var _ =
          vfs.setAttributes(
              file, AttributeChange.ofSize((long) REGION_BYTES.length * REGION_STRIDE), ROOT);
      files.add(file);
    }
    log = vfs.makeNode(directories.getLast(), FileName.of("log"), FILE, 0, ROOT).inode();
    history
        .begin(
            new Doubts(),
            -1,
            List.of(new Operation.Put(AppendOrder.LOG, ""), new Operation.Put("a", "a")))
        .end(List.of(Operation.DONE, Operation.DONE));
  }

  /** One caller's calls. */
  final class Caller {
    private final Daemon daemon;
    private final SimulatedKernel kernel;
    private final Vfs vfs;
    private final int number;

    Caller(Daemon daemon, int number) {
      this.daemon = daemon;
      this.kernel = daemon.kernel;
      this.vfs = kernel.vfs;
      this.number = number;
    }

    void run(Step step) {
      int target = step.target();
      switch (step.action()) {
        case PUT -> put(target % NAMES, step.detail());
        case SYMLINK -> symlink(target % NAMES);
        case UNLINK ->
            change(
                new Operation.Remove(name(target % NAMES)),
                () -> kernel.unlink(directoryOf(target % NAMES), name(target % NAMES)));
        case RENAME -> rename(target % NAMES, (target + 1 + step.detail() % (NAMES - 1)) % NAMES);
        case LOOKUP -> lookUp(target % NAMES);
        case LIST -> list(target % directories.size());
        case LINK -> link(step.detail() % 2 == 0);
        case LOOKUP_LINK ->
            look(
                LINK,
                () ->
                    kernel.lookUp(directories.getFirst(), LINK) == null ? Operation.MISSING : LINK);
        case MOVE_DIRECTORY -> moveAwayAndBack();
        case CHMOD -> chmod(target);
        case STAT -> stat(target, step.detail() % 2 == 0);
        case SET_XATTR -> setXattr(target % files.size());
        case GET_XATTR -> getXattr(target % files.size());
        case WRITE ->
            write(target % files.size(), target % REGION_BYTES.length, step.detail() % 5 == 0);
        case READ -> read(target % files.size(), target % REGION_BYTES.length);
        case APPEND -> append();
        case READ_LOG -> readLog();
        case LOCK -> lock(files.get(target % files.size()), step.detail());
        case LOCKED_WRITE -> lockedWrite(target % files.size(), target % REGION_BYTES.length);
        case FSYNC -> daemon.sync(() -> vfs.syncDirectory(directories.getFirst()));
        default -> throw new IllegalArgumentException(step.toString());
      }
    }

    /** Looks at everything. */
    void readAll() {
      IntStream.range(0, NAMES).forEach(this::lookUp);
      IntStream.range(0, files.size() + directories.size()).forEach(target -> stat(target, false));
      for (int file = 0; file < files.size(); file++) {
        getXattr(file);
        for (int region = 0; region < REGION_BYTES.length; region++) {
          read(file, region);
        }
      }
      readLog();
    }

    private void record(List<Operation> operations, Supplier<List<String>> call) {
      history.record(daemon.doubts, number, operations, call);
    }

    private void look(String name, Supplier<String> call) {
      record(List.of(new Operation.Read(name)), () -> List.of(call.get()));
    }

    private void change(Operation operation, Runnable call) {
      history.recordChange(
          daemon,
          number,
          operation,
          () -> {
            try {
              call.run();
              return Operation.DONE;
            } catch (FsException e) {
              if (e.errno() != Errno.ENOENT && e.errno() != Errno.EEXIST) {
                throw e;
              }
              return e.errno().name();
            }
          });
    }

    private void put(int name, int detail) {
      String value = Integer.toString(++values);
      String draft = "draft" + value;
      InodeId directory = directoryOf(name);
      Vfs.OpenFile file =
          kernel.change(
              List.of(directory),
              () -> vfs.create(directory, FileName.of(draft), FILE, READ_WRITE, ROOT));
      made.put(file.inode(), value);
      int _ =
          kernel.use(
              file, open -> kernel.write(open, 0, Patterns.of(1, detail % 8 == 0 ? 70_000 : 100)));
      change(
          new Operation.Put(name(name), value),
          () ->
              kernel.rename(
                  directory,
                  draft,
                  directory,
                  name(name),
                  detail % 50 == 1 ? Mutation.Rename.WHITEOUT : 0));
    }

    private void symlink(int name) {
      String value = Integer.toString(++values);
      InodeId directory = directoryOf(name);
      change(
          new Operation.PutNew(name(name), value),
          () ->
              made.put(
                  kernel.change(
                      List.of(directory),
                      () -> {
                        if (kernel.lookUp(directory, name(name)) != null) {
                          throw new FsException(Errno.EEXIST, name(name));
                        }
                        return vfs.makeSymlink(
                                directory, FileName.of(name(name)), ByteString.of(value), ROOT)
                            .inode();
                      }),
                  value));
    }

    private void rename(int from, int to) {
      change(
          new Operation.Move(name(from), name(to)),
          () -> kernel.rename(directoryOf(from), name(from), directoryOf(to), name(to)));
    }

    private void lookUp(int name) {
      look(name(name), () -> valueOf(kernel.lookUp(directoryOf(name), name(name))));
    }

    /** A symlink whose call has not returned, or never will, has to be read. */
    private String valueOf(@Nullable InodeId inode) {
      if (inode == null) {
        return Operation.MISSING;
      }
      String known = made.get(inode);
      try {
        return known != null
            ? known
            : new String(vfs.readLink(inode).toByteArray(), StandardCharsets.UTF_8);
      } catch (FsException e) {
        throw e.errno() == Errno.ESTALE ? new Abandoned() : e;
      }
    }

    private void list(int directory) {
      List<String> names =
          IntStream.range(0, NAMES)
              .filter(name -> directoryOf(name).equals(directories.get(directory)))
              .mapToObj(SharedFiles::name)
              .toList();
      record(
          names.stream().<Operation>map(Operation.Read::new).toList(),
          () -> {
            Map<String, InodeId> listed = new HashMap<>();
            kernel.listNames(directories.get(directory), listed::put);
            return names.stream().map(name -> valueOf(listed.get(name))).toList();
          });
    }

    private void link(boolean adds) {
      InodeId directory = directories.getFirst();
      if (!adds) {
        change(new Operation.Remove(LINK), () -> kernel.unlink(directory, LINK));
        return;
      }
      change(
          new Operation.PutNew(LINK, LINK),
          () ->
              kernel.change(
                  List.of(directory),
                  () -> {
                    if (kernel.lookUp(directory, LINK) != null) {
                      throw new FsException(Errno.EEXIST, LINK);
                    }
                    return vfs.link(files.getFirst(), directory, FileName.of(LINK), ROOT);
                  }));
    }

    /** A path then leads through what one mount has dirty to what another has. */
    private void moveAwayAndBack() {
      for (List<String> names : List.of(List.of("a", "away"), List.of("away", "a"))) {
        change(
            new Operation.Move(names.getFirst(), names.getLast()),
            () -> kernel.rename(InodeId.ROOT, names.getFirst(), InodeId.ROOT, names.getLast()));
      }
    }

    private Attributes statByPath(int file) {
      try {
        return vfs.lookupPath(
            InodeId.ROOT, List.of(FileName.of(file == 0 ? "a" : "b"), FileName.of("f" + file)));
      } catch (FsException e) {
        throw e.errno() == Errno.ENOENT && file == 0 ? new Abandoned() : e; // its directory is away
      }
    }

    /** The files, then the directories. */
    private InodeId inode(int target) {
      int index = target % (files.size() + directories.size());
      return index < files.size() ? files.get(index) : directories.get(index - files.size());
    }

    private void chmod(int target) {
      int mode = ++modes;
      InodeId inode = inode(target);
      change(
          new Operation.Put("mode of " + inode, Integer.toString(mode)),
          () ->
              kernel.change(
                  List.of(inode),
                  () -> vfs.setAttributes(inode, AttributeChange.ofMode(mode), ROOT)));
    }

    private void stat(int target, boolean isByPath) {
      InodeId inode = inode(target);
      int file = files.indexOf(inode);
      List<Operation> reads =
          List.of(new Operation.Read("mode of " + inode), new Operation.Read(LINK));
      record(
          reads.subList(0, file == 0 ? 2 : 1),
          () -> {
            Attributes seen = isByPath && file >= 0 ? statByPath(file) : kernel.stat(inode);
            return List.of(
                valueOf(seen.mode() & MODE_BITS), seen.nlink() == 2 ? LINK : Operation.MISSING);
          });
    }

    private static String valueOf(int number) {
      return number == 0 ? Operation.MISSING : Integer.toString(number);
    }

    private void setXattr(int file) {
      String value = Integer.toString(++values);
      change(
          new Operation.Put("xattr of f" + file, value),
          () -> vfs.setXattr(files.get(file), XATTR, ByteString.of(value), 0, ROOT));
    }

    private void getXattr(int file) {
      look(
          "xattr of f" + file,
          () -> {
            try {
              return new String(
                  vfs.getXattr(files.get(file), XATTR).toByteArray(), StandardCharsets.UTF_8);
            } catch (FsException e) {
              if (e.errno() != Errno.ENODATA) {
                throw e;
              }
              return Operation.MISSING;
            }
          });
    }

    /** A read beside a write may see a part of it, so each end of a region is a name of its own. */
    private static Stream<String> ends(int file, int region) {
      return Stream.of("start", "end")
          .map(end -> "%s of region %d of f%d".formatted(end, region, file));
    }

    private void write(int file, int region, boolean syncs) {
      boolean _ =
          kernel.use(
              vfs.open(files.get(file), READ_WRITE, ROOT),
              open -> {
                write(open, region, syncs);
                return true;
              });
    }

    private void write(Vfs.OpenFile open, int region, boolean syncs) {
      int write = ++values;
      byte[] bytes = Patterns.of(write, REGION_BYTES[region]);
      record(
          ends(files.indexOf(open.inode()), region)
              .<Operation>map(end -> new Operation.Put(end, valueOf(write)))
              .toList(),
          () -> {
            int _ = kernel.write(open, (long) region * REGION_STRIDE, bytes);
            return List.of(Operation.DONE, Operation.DONE);
          });
      if (syncs) {
        daemon.sync(() -> vfs.sync(open, false));
      }
    }

    private void read(int file, int region) {
      int length = REGION_BYTES[region];

      record(
          ends(file, region).<Operation>map(Operation.Read::new).toList(),
          () -> {
            byte[] bytes =
                kernel.use(
                    vfs.open(files.get(file), READ_ONLY, ROOT),
                    open -> kernel.read(open, (long) region * REGION_STRIDE, length));
            if (bytes.length != length
                || IntStream.range(0, length / Long.BYTES)
                    .anyMatch(word -> Patterns.writeAt(bytes, word) < 0)) {
              throw new Violation(
                  Invariant.DURABILITY,
                  "region %d of f%d has bytes that nobody wrote".formatted(region, file));
            }
            return Stream.of(0, length / Long.BYTES - 1)
                .map(word -> valueOf(Patterns.writeAt(bytes, word)))
                .toList();
          });
    }

    private void append() {
      String line = "<" + ++values + ">";
      change(
          new Operation.Append(AppendOrder.LOG, line),
          () ->
              kernel.use(
                  vfs.open(log, READ_WRITE | APPEND, ROOT),
                  open -> kernel.write(open, Vfs.AT_END, line.getBytes(StandardCharsets.UTF_8))));
    }

    private void readLog() {
      look(
          AppendOrder.LOG,
          () ->
              new String(
                  kernel.use(
                      vfs.open(log, READ_ONLY, ROOT), open -> kernel.read(open, 0, LOG_BYTES_MAX)),
                  StandardCharsets.UTF_8));
    }

    /** Holds a lock for long enough that a fault can take it, with the write under it. */
    private void lockedWrite(int file, int region) {
      boolean _ =
          kernel.use(
              vfs.open(files.get(file), READ_WRITE, ROOT),
              open -> {
                vfs.lock(open, exclusiveLock(), true);
                boolean hadLostSession = daemon.hasLostSession();
                long from = simulator.read();
                write(open, region, false);
                Cluster.sleep(HOLD);
                holdings.add(new Holding(daemon, open.inode(), from, simulator.read()));
                if (!hadLostSession && daemon.hasLostSession()) {
                  requireUnusable(open, region, from);
                }
                return true;
              });
    }

    /** Lost data is reported only once or twice, but a lost lock until the close. */
    private void requireUnusable(Vfs.OpenFile open, int region, long lockedNanos) {
      for (int attempt = 0; attempt < 5; attempt++) {
        try {
          write(open, region, true);
          throw new Violation(
              Invariant.DURABILITY, daemon.process + " writes under a lock that it has lost");
        } catch (FsException e) {
          daemon.requireCause(e, lockedNanos, "a write under a lost lock");
        }
      }
    }

    private FileLock exclusiveLock() {
      return new FileLock(
          FileLock.Kind.FLOCK, FileLock.Mode.EXCLUSIVE, 0, Long.MAX_VALUE, number + 1, number + 1);
    }

    /** Many locks in a row get a delegation. */
    private void lock(InodeId inode, int detail) {
      FileLock lock = exclusiveLock();
      boolean _ =
          kernel.use(
              vfs.open(inode, READ_WRITE, ROOT),
              open -> {
                try {
                  for (int i = detail % 3 == 0 ? 20 : 1; i > 0; i--) {
                    vfs.lock(open, lock, true);
                    long from = simulator.read();
                    Cluster.sleep(Duration.ofMillis(detail % 7));
                    holdings.add(new Holding(daemon, inode, from, simulator.read()));
                    vfs.lock(open, lock.unlocked(), false);
                  }
                } finally {
                  vfs.unlockAll(open, lock.owner());
                }
                return true;
              });
    }
  }

  /** A call has lost a race that says nothing about the filesystem. */
  static final class Abandoned extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private static String name(int name) {
    return "n" + name;
  }

  private InodeId directoryOf(int name) {
    return directories.get(name / 2);
  }

  void check() {
    history.check();
    List<Holding> certain = holdings.stream().filter(one -> !one.daemon.hasLostSession()).toList();
    for (Holding one : certain) {
      if (certain.stream()
          .anyMatch(
              other ->
                  other.file.equals(one.file)
                      && one.fromNanos < other.fromNanos
                      && other.fromNanos < one.toNanos)) {
        throw new Violation(
            Invariant.COHERENCE, "two callers hold an exclusive lock at " + one.toNanos);
      }
    }
  }
}
