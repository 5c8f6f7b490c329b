package io.distfs.integration.simulation;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The directories of the tenants, and a client without a scope that moves things between them. */
final class Homes {
  static final NewMode OPEN_FILE = NewMode.of(0100666);
  static final NewMode OPEN_DIRECTORY = NewMode.of(040777);

  final Vfs vfs;
  final InodeId top;

  /** In no tree. */
  final InodeId outside;

  /** The size of each durable file that other steps may read, link and move. */
  final NavigableMap<InodeId, Integer> files = new TreeMap<>();

  private final List<InodeId> places = new ArrayList<>();
  private final List<Entry> movable = new ArrayList<>();

  /** So that no entry of the log moves a directory both into a tree and out of it. */
  private final ReentrantLock moving = Scheduler.current().newLock();

  private int names;

  /** A directory, by its name. */
  record Entry(InodeId parent, FileName name, InodeId inode) {}

  Homes(Vfs vfs) {
    this.vfs = vfs;
    top = makeDirectory(vfs, InodeId.ROOT).inode();
    outside = addPlace(top);
  }

  /** A directory that stays where it is, and that others are moved to. */
  InodeId addPlace(InodeId parent) {
    places.add(makeDirectory(vfs, parent).inode());
    return places.getLast();
  }

  FileName newName() {
    return FileName.of("h" + ++names);
  }

  Entry makeDirectory(Vfs by, InodeId parent) {
    FileName name = newName();
    return new Entry(
        parent, name, by.makeNode(parent, name, OPEN_DIRECTORY, 0, Credentials.ROOT).inode());
  }

  /** A closed file with {@link MarkedContent}. */
  static InodeId makeFile(Vfs by, InodeId parent, FileName name, NewMode mode, int size) {
    Vfs.OpenFile file = by.create(parent, name, mode, SimulatedKernel.READ_WRITE, Credentials.ROOT);
    try {
      write(by, file, 0, size);
      by.closeDescriptor(file, 0);
      return file.inode();
    } finally {
      by.release(file);
    }
  }

  static void write(Vfs by, Vfs.OpenFile file, int from, int to) {
    int _ =
        by.write(file, from, ByteBuffer.wrap(MarkedContent.of(file.inode(), to), from, to - from));
  }

  /** Fails unless an open file has so many bytes of its content. */
  static void requireContent(Vfs by, Vfs.OpenFile file, int size) {
    ByteBuffer bytes = ByteBuffer.allocate(size);
    if (by.read(file, 0, bytes) != size
        || !Arrays.equals(bytes.array(), MarkedContent.of(file.inode(), size))) {
      throw new Violation(
          Violation.Invariant.DURABILITY,
          "a tenant's file is not as written: inode " + file.inode());
    }
  }

  static void requireContent(Vfs by, InodeId inode, int size) {
    Vfs.OpenFile file = by.open(inode, SimulatedKernel.READ_ONLY, Credentials.ROOT);
    try {
      requireContent(by, file, size);
    } finally {
      by.release(file);
    }
  }

  /** Lets other steps use a durable file, and move its directory. */
  void publish(Entry directory, InodeId file, int size) {
    movable.add(directory);
    files.put(file, size);
  }

  /** Null while there is none. */
  @Nullable InodeId anyFile(RandomGenerator random) {
    return files.isEmpty() ? null : List.copyOf(files.keySet()).get(random.nextInt(files.size()));
  }

  /** One whose move fails stays where it is for good, since that is unknown. */
  void moveAny(RandomGenerator random) {
    if (!movable.isEmpty()) {
      movable.add(move(movable.remove(random.nextInt(movable.size())), anyPlace(random)));
    }
  }

  Entry move(Entry directory, InodeId to) {
    Entry moved = new Entry(to, newName(), directory.inode);
    moving.lock();
    try {
      vfs.rename(directory.parent, directory.name, to, moved.name, 0, Credentials.ROOT);
    } finally {
      moving.unlock();
    }
    return moved;
  }

  InodeId anyPlace(RandomGenerator random) {
    return places.get(random.nextInt(places.size()));
  }
}
