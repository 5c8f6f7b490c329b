package io.distfs.csi.controller;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.machine.Machine;
import io.distfs.csi.rpc.Names;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The volumes of a filesystem as a table, without a controller. Stateless; blocks. */
public final class VolumeListing {
  private static final String ROW = "%-41s %14s  %s";

  private VolumeListing() {}

  /** A heading, and a line for each volume. ENOENT if the root does not exist. */
  public static List<String> lines(List<HostPort> servers, Path rootPath) {
    try (AdminSession session =
        AdminSession.forChanges(servers, "distfs-csi volumes", Machine.usualKey())) {
      Directory root = find(new Directory(session.metadata(), InodeId.ROOT), rootPath);
      return Stream.concat(
              Stream.of(ROW.formatted("VOLUME", "BYTES", "CLAIM")),
              root.children(0)
                  .map(entry -> entry.name().toString())
                  .filter(Names::isId)
                  .flatMap(id -> Stream.ofNullable(VolumeDirectory.existing(root, id)))
                  .map(VolumeListing::row))
          .toList();
    }
  }

  private static Directory find(Directory top, Path path) {
    Directory directory = top;
    for (Path name : path) {
      Directory child = directory.child(name.toString());
      if (child == null) {
        throw new FsException(
            Errno.ENOENT, path + " is not a directory of the filesystem; check --root");
      }
      directory = child;
    }
    return directory;
  }

  private static String row(VolumeDirectory volume) {
    String claim = volume.directory().xattr(VolumeDirectory.CLAIM);
    return ROW.formatted(
        volume.id(),
        volume.directory().capacityBytes(),
        claim == null ? "-" : FileName.printable(claim.getBytes(StandardCharsets.UTF_8)));
  }
}
