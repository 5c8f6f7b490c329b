package io.distfs.integration.simulation;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The states that one program has given a flat directory, one for each request. */
final class TreeHistory {
  private final List<SortedMap<String, Node>> states = new ArrayList<>(List.of(new TreeMap<>()));

  /**
   * A file or an empty directory.
   *
   * @param identity the same through all changes of a file; 0 in what was read
   * @param mtime null unless the program has set it since the last write
   */
  @SuppressWarnings("ArrayRecordComponent") // never modified, and compared explicitly
  record Node(int identity, int permissions, byte[] content, @Nullable Timestamp mtime) {
    static Node read(SimulatedKernel kernel, InodeId inode) {
      Attributes found = kernel.stat(inode);
      byte[] content = found.type() == FileType.REGULAR ? kernel.content(inode) : new byte[0];
      return new Node(0, found.permissions(), content, found.times().mtime());
    }

    Node with(byte[] other) {
      return new Node(identity, permissions, other, null);
    }

    boolean isFoundAs(Node found) {
      return permissions == found.permissions
          && Arrays.equals(content, found.content)
          && (mtime == null || mtime.equals(found.mtime));
    }

    @Override
    public String toString() {
      return "%d bytes #%08x mode %o mtime %s"
          .formatted(content.length, Arrays.hashCode(content), permissions, mtime);
    }
  }

  /** Empty if there is no such directory. */
  static SortedMap<String, Node> read(SimulatedKernel kernel, InodeId parent, String name) {
    SortedMap<String, Node> found = new TreeMap<>();
    InodeId directory = kernel.lookUp(parent, name);
    if (directory != null) {
      kernel
          .list(directory)
          .forEach((file, one) -> found.put(file, Node.read(kernel, one.inode())));
    }
    return found;
  }

  /** The number of the last state. */
  int last() {
    return states.size() - 1;
  }

  SortedMap<String, Node> state(int number) {
    return states.get(number);
  }

  void add(Consumer<Map<String, Node>> change) {
    SortedMap<String, Node> next = new TreeMap<>(states.getLast());
    change.accept(next);
    states.add(next);
  }

  /** Whether this is one of the states from that number on, apart from some names. */
  boolean includes(Map<String, Node> found, int from, Set<String> ignored) {
    return IntStream.rangeClosed(from, last()).anyMatch(state -> matches(found, state, ignored));
  }

  private boolean matches(Map<String, Node> found, int state, Set<String> ignored) {
    Map<String, Node> expected = new TreeMap<>(state(state));
    expected.keySet().removeAll(ignored);
    return found.keySet().stream()
            .allMatch(one -> ignored.contains(one) || expected.containsKey(one))
        && expected.entrySet().stream()
            .allMatch(one -> matches(found.get(one.getKey()), one.getValue(), state));
  }

  private boolean matches(@Nullable Node found, Node expected, int state) {
    return found != null
        && (expected.isFoundAs(found)
            || (expected.permissions == found.permissions
                && hasLaterWrites(found, expected, state)));
  }

  /** Writes to a file share its buffer, so later ones may arrive early, and in part. */
  private boolean hasLaterWrites(Node found, Node expected, int state) {
    List<byte[]> versions =
        states.subList(state, states.size()).stream()
            .flatMap(later -> later.values().stream())
            .filter(node -> node.identity == expected.identity)
            .map(Node::content)
            .distinct()
            .toList();
    int length = found.content.length;
    return versions.size() > 1
        && versions.stream().anyMatch(one -> one.length <= length)
        && versions.stream().anyMatch(one -> one.length >= length)
        && IntStream.range(0, length).allMatch(at -> occurs(found.content[at], at, versions));
  }

  private static boolean occurs(byte value, int offset, List<byte[]> versions) {
    for (byte[] version : versions) {
      if (offset < version.length && version[offset] == value) {
        return true;
      }
    }
    return false;
  }

  /** In the last state. */
  Node get(String name) {
    return Objects.requireNonNull(states.getLast().get(name));
  }

  boolean has(String name) {
    return states.getLast().containsKey(name);
  }
}
