package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.APPEND;
import static io.distfs.integration.simulation.SimulatedKernel.DIRECTORY;
import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;

import io.distfs.client.vfs.Vfs;
import io.distfs.integration.simulation.TreeHistory.Node;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A directory in which one program on a {@link LastingMount} makes changes of all kinds. Each
 * acknowledged one must arrive exactly once. If the mount reports a loss, a prefix must arrive.
 */
final class LastingTree {
  private static final int FILES = 3;
  private static final int CHANGES_MAX = 10;
  private static final String SUBDIRECTORY = "d";

  /** Inline, in a block, and across chunks. */
  private static final int[] WRITE_BYTES = {10, 10, 300, 5000, 40_000, 140_000};

  final String name;
  private final LastingMount mount;
  private final InodeId parent;
  private final TreeHistory history = new TreeHistory();
  private final int reportsBefore;

  /** Another mount has changed them, or a request that followed a loss. */
  private final Set<String> ignored = new HashSet<>(Set.of(OtherMount.UNRELATED));

  private @Nullable InodeId directory;
  private int acknowledged;
  private int durable;
  private boolean isRetired;
  private String lastFile = "f0";

  /** The mount has recorded a loss, so the program must not build on its earlier changes. */
  private static final class Overtaken extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  LastingTree(LastingMount mount, InodeId parent, String name) {
    this.mount = mount;
    this.parent = parent;
    this.name = name;
    this.reportsBefore = mount.reports();
  }

  boolean isUsable() {
    return !isRetired && mount.reports() == reportsBefore;
  }

  void retire() {
    isRetired = true;
  }

  /** Leaves the file that was changed last to another mount, and returns its name. */
  String cede() {
    retire();
    ignored.add(lastFile);
    return lastFile;
  }

  /** Makes a few changes. */
  void change(RandomGenerator random) {
    if (directory == null) {
      makeDirectory(parent, name);
      directory = mount.repeated(daemon -> daemon.kernel().requireEntry(parent, name));
    }
    try {
      for (int left = random.nextInt(CHANGES_MAX); left >= 0; left--) {
        changeOne(random);
      }
    } catch (Overtaken _) {
      retire();
    }
  }

  private void changeOne(RandomGenerator random) {
    String file = "f" + random.nextInt(FILES);
    lastFile = file;
    if (!history.has(file)) {
      create(file, random);
      return;
    }
    int size = history.get(file).content().length;
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> use(file, APPEND, handle -> writeSome(file, handle, Vfs.AT_END, random));
      case 3, 4 ->
          use(file, 0, handle -> writeSome(file, handle, random.nextInt(size + 1), random));
      case 5 -> truncate(file, random.nextBoolean() ? 0 : random.nextInt(2 * size + 1));
      case 6 -> use(file, 0, handle -> allocate(file, handle, size + 1 + random.nextInt(70_000)));
      case 7 -> rename(file, "f" + random.nextInt(FILES));
      case 8 -> unlink(file);
      case 9 -> chmod(file, random.nextInt(0777));
      case 10 -> setTime(file, new Timestamp(random.nextInt(1_000_000_000), 0));
      default -> toggleSubdirectory();
    }
  }

  private void create(String file, RandomGenerator random) {
    AtomicLong created = new AtomicLong();
    request(
        List.of(file),
        next -> next.put(file, emptyNode()),
        () -> created.set(mount.create(directory(), FileName.of(file))));
    useHandle(created.get(), handle -> writeSome(file, handle, 0, random));
  }

  private Node emptyNode() {
    return new Node(history.last() + 1, 0, new byte[0], null);
  }

  private void use(String file, int flags, LongConsumer work) {
    useHandle(mount.open(inodeOf(file), READ_WRITE | flags), work);
  }

  private void useHandle(long handle, LongConsumer work) {
    try {
      work.accept(handle);
      mount.flush(handle);
    } finally {
      mount.release(handle);
    }
  }

  /** One or two writes in sequence. A negative offset appends. */
  private void writeSome(String file, long handle, long offset, RandomGenerator random) {
    int at = offset < 0 ? history.get(file).content().length : (int) offset;
    for (int left = random.nextInt(2); left >= 0; left--) {
      byte[] bytes = new byte[WRITE_BYTES[random.nextInt(WRITE_BYTES.length)]];
      random.nextBytes(bytes);
      byte[] old = history.get(file).content();
      byte[] content = Arrays.copyOf(old, Math.max(old.length, at + bytes.length));
      System.arraycopy(bytes, 0, content, at, bytes.length);
      long target = offset < 0 ? offset : at;
      request(file, history.get(file).with(content), () -> mount.write(handle, target, bytes));
      at += bytes.length;
    }
  }

  private Node resized(String file, int size) {
    return history.get(file).with(Arrays.copyOf(history.get(file).content(), size));
  }

  private void allocate(String file, long handle, int size) {
    request(
        file,
        resized(file, size),
        () -> {
          mount.run(daemon -> daemon.vfs().allocate(daemon.file(handle), 0, 0, size));
          mount.flush(handle); // reports a reservation that has ended with its session
        });
  }

  private void truncate(String file, int size) {
    setAttributes(file, resized(file, size), AttributeChange.ofSize(size));
  }

  private void chmod(String file, int permissions) {
    Node old = history.get(file);
    setAttributes(
        file,
        new Node(old.identity(), permissions, old.content(), old.mtime()),
        AttributeChange.ofMode(permissions));
  }

  private void setTime(String file, Timestamp mtime) {
    Node old = history.get(file);
    setAttributes(
        file,
        new Node(old.identity(), old.permissions(), old.content(), mtime),
        AttributeChange.ofTimes(null, new AttributeChange.TimeChange.At(mtime)));
  }

  private void setAttributes(String file, Node after, AttributeChange change) {
    InodeId inode = inodeOf(file);
    request(
        file, after, () -> mount.run(daemon -> daemon.vfs().setAttributes(inode, change, ROOT)));
  }

  private void rename(String from, String to) {
    lastFile = to;
    request(
        List.of(from, to),
        next -> next.put(to, next.remove(from)),
        () -> mount.once(daemon -> daemon.kernel().rename(directory(), from, directory(), to)));
  }

  private void unlink(String file) {
    request(
        List.of(file),
        next -> next.remove(file),
        () -> mount.once(daemon -> daemon.kernel().unlink(directory(), file)));
  }

  private void toggleSubdirectory() {
    if (history.has(SUBDIRECTORY)) {
      FileName child = FileName.of(SUBDIRECTORY);
      request(
          List.of(SUBDIRECTORY),
          next -> next.remove(SUBDIRECTORY),
          () -> mount.once(daemon -> daemon.vfs().removeDirectory(directory(), child, ROOT)));
    } else {
      request(SUBDIRECTORY, emptyNode(), () -> makeDirectory(directory(), SUBDIRECTORY));
    }
  }

  private void makeDirectory(InodeId in, String child) {
    mount.once(daemon -> daemon.vfs().makeNode(in, FileName.of(child), DIRECTORY, 0, ROOT));
  }

  private InodeId directory() {
    return Objects.requireNonNull(directory);
  }

  private InodeId inodeOf(String file) {
    return mount.repeated(daemon -> daemon.kernel().requireEntry(directory(), file));
  }

  private void request(String file, Node after, Runnable call) {
    request(List.of(file), next -> next.put(file, after), call);
  }

  /** A request that fails may or may not take effect. */
  private void request(List<String> names, Consumer<Map<String, Node>> change, Runnable call) {
    if (!isUsable()) {
      throw new Overtaken();
    }
    history.add(change);
    RunLog.note(() -> name + " becomes " + history.last() + ": " + history.state(history.last()));
    try {
      call.run();
      acknowledged = history.last();
    } finally {
      if (!isUsable()) {
        ignored.addAll(names);
      }
    }
  }

  /**
   * This mount or the other one must show every change.
   *
   * @param needsSync whether the other may miss uncommitted changes, because this one was stale
   */
  void inspect(OtherMount other, boolean needsSync, boolean isOwnView) {
    if (needsSync && !isOwnView) {
      mount.sync(daemon -> daemon.vfs().syncAll());
      durable = isUsable() ? acknowledged : durable;
    }
    Map<String, Node> found =
        isOwnView
            ? mount.repeated(daemon -> TreeHistory.read(daemon.kernel(), parent, name))
            : other.read(name);
    if (isUsable()) {
      require(found, acknowledged, Invariant.COHERENCE);
    }
  }

  /** After the unmount. The loss of single files, as for lack of space, leaves no prefix. */
  void check(OtherMount other, boolean hasReportedLoss, boolean mayLoseSingleFiles) {
    Map<String, Node> found = Cluster.await(() -> other.read(name), "a look at " + name);
    if (!mayLoseSingleFiles || mount.reports() == 0) {
      require(found, hasReportedLoss ? durable : acknowledged, Invariant.DURABILITY);
    }
    other.requireOwnChange(name, found);
  }

  private void require(Map<String, Node> found, int from, Invariant invariant) {
    if (!history.includes(found, from, ignored)) {
      throw new Violation(
          invariant,
          "%s is %s, which is none of its states %d to %d; state %d is %s"
              .formatted(
                  name, found, from, history.last(), acknowledged, history.state(acknowledged)));
    }
  }
}
