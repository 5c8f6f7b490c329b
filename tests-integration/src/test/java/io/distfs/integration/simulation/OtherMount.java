package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.FILE;
import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;

import io.distfs.client.vfs.Vfs;
import io.distfs.integration.simulation.TreeHistory.Node;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.transport.Identity;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A mount with leases that reads and changes each {@link LastingTree}. It does not write behind, so
 * its changes are committed when they return.
 */
final class OtherMount {
  /** No program of the lasting mount uses this name. */
  static final String UNRELATED = "unrelated";

  private static final int PERMISSIONS = 0777;

  private final InodeId parent;
  private final SimulatedKernel kernel;

  /** By tree. */
  private final Map<String, Left> changes = new HashMap<>();

  /** What a change has left under a name; null if it has removed that. */
  private record Left(String file, @Nullable Node node) {}

  OtherMount(Cluster cluster, InodeId parent) {
    this.parent = parent;
    var rpc = new SimulatedRpc(cluster.network, new Host("other"), Identity.client());
    kernel = new SimulatedKernel(SimulatedMount.connect(cluster, rpc, false), Duration.ZERO);
    kernel.vfs.onInvalidate(kernel);
  }

  Map<String, Node> read(String tree) {
    return TreeHistory.read(kernel, parent, tree);
  }

  /** In the tree, or beside it if that is not committed. */
  void addUnrelatedFile(String tree, RandomGenerator random) {
    write(Objects.requireNonNullElse(kernel.lookUp(parent, tree), parent), UNRELATED, 0, random);
  }

  /** Changes a file that the lasting mount may have unsent changes of. */
  void contest(LastingTree tree, RandomGenerator random) {
    String file = tree.cede();
    InodeId directory = kernel.lookUp(parent, tree.name);
    if (directory == null) {
      addUnrelatedFile(tree.name, random);
      return;
    }
    InodeId inode = kernel.lookUp(directory, file);
    switch (inode == null ? 0 : random.nextInt(5)) {
      case 0 -> write(directory, file, 0, random);
      case 1 -> write(directory, file, Vfs.AT_END, random);
      case 2 -> kernel.unlink(directory, file);
      case 3 -> {
        write(directory, UNRELATED, 0, random);
        kernel.rename(directory, UNRELATED, directory, file);
      }
      default ->
          kernel.vfs.setAttributes(
              Objects.requireNonNull(inode), AttributeChange.ofMode(PERMISSIONS), ROOT);
    }
    changes.put(tree.name, new Left(file, read(tree.name).get(file)));
  }

  private void write(InodeId directory, String name, long offset, RandomGenerator random) {
    byte[] bytes = new byte[20];
    random.nextBytes(bytes);
    int _ =
        kernel.use(
            kernel.vfs.create(directory, FileName.of(name), FILE, READ_WRITE, ROOT),
            file -> kernel.write(file, offset, bytes));
  }

  /** No earlier change of the lasting mount may have overwritten, moved or removed it. */
  void requireOwnChange(String tree, Map<String, Node> found) {
    Left left = changes.get(tree);
    if (left == null) {
      return;
    }
    Node now = found.get(left.file);
    if (left.node == null ? now != null : now == null || !left.node.isFoundAs(now)) {
      throw new Violation(
          Invariant.DURABILITY,
          "another mount has left %s/%s as %s, but it is %s"
              .formatted(tree, left.file, left.node, now));
    }
  }

  void unmount() {
    kernel.vfs.close();
  }
}
