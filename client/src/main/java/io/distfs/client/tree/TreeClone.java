package io.distfs.client.tree;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Makes a writable copy of a directory in a snapshot, which appears under its name when complete.
 */
public record TreeClone(TreeAccess access, InodeId directory, FileName name) {
  private static final byte[] SUFFIX = ".partial".getBytes(StandardCharsets.US_ASCII);
  private static final int PRIVATE = 0700;

  /** Where the copy is built. */
  public FileName partialName() {
    int kept = Math.min(name.length(), FileName.BYTES_MAX - SUFFIX.length);
    return FileName.of(
        ByteBuffer.allocate(kept + SUFFIX.length).put(name.bytes(), 0, kept).put(SUFFIX).array());
  }

  /** Throws EEXIST unless both names are free. */
  public void requireFree() {
    if (Node.lookUp(access, directory, name) != null) {
      throw new FsException(Errno.EEXIST, "the target exists");
    }
    if (Node.lookUp(access, directory, partialName()) != null) {
      throw new FsException(
          Errno.EEXIST,
          partialName() + " exists; unless another clone or restore is running, remove it");
    }
  }

  /** Copies, and returns the number of entries below the top. */
  public long from(InodeId source, LongConsumer progress) {
    Node top = Node.read(access, source);
    var made =
        (Result.Advanced)
            access.mutate(
                new Mutation.CopyNodes(
                    List.of(new Mutation.CopyNodes.Node(source, directory, partialName()))));
    InodeId target = made.attributes().inode();
    TreeCopy copy = new TreeCopy(access, _ -> false, progress);
    try {
      access.mutate(
          new Mutation.SetAttributes(
              target, new AttributeChange(PRIVATE, 0, 0, null, null, null), Credentials.ROOT));
      copy.addEntries(top, target);
      copy.run();
      copy.addAttributes(top, target);
      copy.run();
      access.mutate(
          new Mutation.Rename(
              directory,
              partialName(),
              directory,
              name,
              Mutation.Rename.NO_REPLACE,
              Credentials.ROOT));
    } catch (FsException e) {
      throw new FsException(
          e.errno(), e.detail() + "; the incomplete copy is in " + partialName(), e);
    }
    copy.protect();
    return copy.copied();
  }
}
