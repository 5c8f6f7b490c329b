package io.distfs.integration.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a folder holds, by path. Not thread-safe. */
final class Tree {

  final Map<String, Node> nodes = new TreeMap<>();

  /** A file, which may have several names; a folder; or a symlink, whose content is its target. */
  static final class Node {
    int mode;
    String content;

    Node(int mode, String content) {
      this.mode = mode;
      this.content = content;
    }

    @Override
    public String toString() {
      return "%o, %d bytes".formatted(mode, content.length());
    }
  }

  /** As it is on a mount. */
  static Tree read(Path folder) throws IOException {
    Tree tree = new Tree();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.skip(1).toList()) {
        int mode = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
        tree.nodes.put(folder.relativize(path).toString(), new Node(mode, content(path)));
      }
    }
    return tree;
  }

  private static String content(Path path) throws IOException {
    if (Files.isSymbolicLink(path)) {
      return Files.readSymbolicLink(path).toString();
    }
    return Files.isDirectory(path) ? "" : Files.readString(path);
  }

  Node get(String path) {
    return Objects.requireNonNull(nodes.get(path), path);
  }

  /** Whether what was found is exactly this. */
  boolean explains(Tree found) {
    return nodes.keySet().equals(found.nodes.keySet())
        && nodes.keySet().stream().allMatch(path -> isSame(get(path), found.get(path)));
  }

  private static boolean isSame(Node node, Node found) {
    return node.mode == found.mode && node.content.equals(found.content);
  }
}
