package io.distfs.client.tree;

import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/** Lists the removals that take a tree away, children first. Stateless. */
final class TreeRemoval {
  private TreeRemoval() {}

  /** A directory that is being emptied. */
  private record Open(InodeId parent, Difference entry, Entries entries) {}

  /** For what {@code top} has in its second version, which lies in a live directory. */
  static void forEach(
      TreeAccess access,
      InodeId directory,
      Difference top,
      BiConsumer<Difference, Mutation> visitor) {
    ArrayDeque<Open> open =
        new ArrayDeque<>(List.of(new Open(directory, top, new Entries(access, top.after))));
    while (!open.isEmpty()) {
      Open at = open.getFirst();
      Node node = Objects.requireNonNull(at.entry().after);
      if (at.entries().hasNext()) {
        DirectoryEntry entry = at.entries().next();
        Node child = Node.of(entry);
        open.push(
            new Open(
                node.live(),
                new Difference(at.entry(), entry.name(), null, child),
                new Entries(access, child)));
      } else {
        FileName name = open.pop().entry().name();
        visitor.accept(
            at.entry(),
            node.isDirectory()
                ? new Mutation.RemoveDirectory(at.parent(), name, Credentials.ROOT)
                : new Mutation.Unlink(at.parent(), name, Credentials.ROOT));
      }
    }
  }
}
