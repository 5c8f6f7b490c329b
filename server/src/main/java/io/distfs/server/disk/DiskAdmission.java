package io.distfs.server.disk;

import io.distfs.server.block.BlockStoreSettings;
import io.distfs.server.cluster.Predecessor;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.UUID;

/**
 * Decides whether what lies at a path is this server's disk, and formats new ones. May wait for
 * that disk.
 */
record DiskAdmission(Path path, DiskContext context) {
  /**
   * The UUID of the disk there, which is listed from then on.
   *
   * @throws FsException with the reason why there is no usable disk; ESTALE if none is expected,
   *     since the last one was forgotten
   */
  UUID admit() throws IOException {
    DiskList list = context.list;
    if (path.equals(DiskContext.BUILT_IN)) {
      if (list.exists() && !list.expects(path)) {
        list.put(
            new DiskList.Entry(path.toString(), context.parts.server(), DiskList.Use.ACTIVE, ""));
      }
      return context.parts.server();
    }
    DiskDirectory directory = new DiskDirectory(path);
    if (!list.expects(path)) {
      list.put(
          new DiskList.Entry(
              path.toString(),
              newDisk(directory),
              DiskList.Use.ACTIVE,
              directory.mountPoint().toString()));
    }
    UUID disk = listedDisk(directory);
    directory.requireWritable();
    directory.createBlocks();
    return disk;
  }

  /** Checks that the listed disk is still there. The result changes if a copy takes its place. */
  Object fingerprint() throws IOException {
    if (!path.equals(DiskContext.BUILT_IN)) {
      UUID _ = listedDisk(new DiskDirectory(path));
    }
    return Files.readAttributes(files().blocks().resolve("LOCK"), BasicFileAttributes.class)
        .fileKey();
  }

  /** The data directory has the layout of a disk, less the label. */
  DiskDirectory files() {
    return new DiskDirectory(
        path.equals(DiskContext.BUILT_IN) ? context.parts.layout().root() : path);
  }

  BlockStoreSettings sizes(boolean holdsMetadata) {
    Path blocks = files().blocks();
    return context
        .parts
        .sizes()
        .of(Files.isDirectory(blocks) ? blocks : files().root(), holdsMetadata);
  }

  private UUID listedDisk(DiskDirectory directory) {
    DiskDirectory.Label label = directory.label();
    if (label == null) {
      throw refusal("it has no disk.json, so it may not be mounted");
    }
    requireOwn(label);
    if (context.list.pathOf(label.disk()).isEmpty()) {
      throw refusal("another disk is mounted there");
    }
    return label.disk();
  }

  /**
   * An unlisted disk of this server keeps its blocks, as after a crash between label and list. So
   * does one of its predecessor: no row lists them here, so they count only once repair has
   * verified them, as any stray.
   */
  private UUID newDisk(DiskDirectory directory) throws IOException {
    DiskList.Entry forgotten = context.list.get(path);
    DiskDirectory.Label label = directory.label();
    if (label != null && Predecessor.is(context.parts.layout(), label.server())) {
      directory.relabel(label, context.parts.server());
      return label.disk();
    }
    if (label != null) {
      requireOwn(label);
      if (forgotten != null && forgotten.disk().equals(label.disk())) {
        throw new FsException(Errno.ESTALE, "the forgotten disk is still there");
      }
      return label.disk();
    }
    if (forgotten != null
        && (Files.notExists(path) || !directory.mountPoint().startsWith(forgotten.mountPoint()))) {
      throw new FsException(Errno.ESTALE, "no replacement is mounted yet");
    }
    Fstab.requireMounted(path);
    return directory.format(context.parts.server()).disk();
  }

  private void requireOwn(DiskDirectory.Label label) {
    if (!label.server().equals(context.parts.server())) {
      throw refusal("the disk there belongs to another server, with UUID " + label.server());
    }
    Path listed = context.list.pathOf(label.disk()).orElse(path);
    if (!listed.equals(path)) {
      throw refusal("the disk there belongs at " + listed);
    }
  }

  private static FsException refusal(String reason) {
    return new FsException(Errno.ENXIO, reason);
  }
}
