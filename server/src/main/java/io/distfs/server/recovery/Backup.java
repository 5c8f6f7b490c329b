package io.distfs.server.recovery;

import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.store.Checkpoints;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.wire.Empty;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Copies the metadata of the running server of this machine. Stateless. */
public final class Backup {
  /** The server first flushes its memtables. */
  private static final Duration CHECKPOINT_WAIT_MAX = Duration.ofMinutes(5);

  private Backup() {}

  /**
   * Writes a verified, durable backup into a new directory of mode 0700.
   *
   * @throws FsException EINVAL if the target exists or lies in the data directory; EHOSTDOWN if the
   *     server does not run; EIO
   */
  public static BackupManifest create(Path data, Path target) {
    if (Files.exists(target) || target.normalize().startsWith(data.normalize())) {
      throw new FsException(
          Errno.EINVAL,
          "cannot back up to " + target + ": name a new directory outside the data directory");
    }
    try {
      Files.createDirectory(
          target,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      try {
        return fill(checkpoint(data), target);
      } catch (IOException | RuntimeException e) {
        DirectoryTree.delete(target);
        throw e;
      }
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot back up to " + target + ": " + Reasons.of(e), e);
    }
  }

  private static Path checkpoint(Path data) {
    String name =
        AdminCall.ask(
            new FolderLayout(data).adminSocket(),
            AdminRpcs.BACKUP,
            Empty.MESSAGE,
            CHECKPOINT_WAIT_MAX);
    if (!name.matches(BackupService.PREFIX + "\\d+")) {
      throw new FsException(Errno.EPROTO, "the server named no checkpoint: " + Printable.of(name));
    }
    return data.resolve(name);
  }

  private static BackupManifest fill(Path checkpoint, Path target) throws IOException {
    BackupManifest manifest = BackupManifest.read(checkpoint);
    Path meta = Files.createDirectory(new FolderLayout(target).meta());
    Map<Path, InputStream> sources = new HashMap<>();
    try {
      openAndDelete(checkpoint, sources);
      for (Map.Entry<Path, InputStream> source : sources.entrySet()) {
        Path copy = target.resolve(source.getKey());
        Files.copy(source.getValue(), copy);
        DurableFile.force(copy);
      }
    } finally {
      for (InputStream source : sources.values()) {
        source.close();
      }
    }
    DurableFile.force(meta);
    Checkpoints.verify(meta, () -> false);
    JsonFile.write(BackupManifest.file(target), manifest); // the commit
    DurableFile.forceName(target);
    return manifest;
  }

  /** Open files outlive their names, and take no space once this process has ended in any way. */
  private static void openAndDelete(Path checkpoint, Map<Path, InputStream> sources)
      throws IOException {
    try (Stream<Path> tree = Files.walk(checkpoint)) {
      for (Path file : tree.filter(Files::isRegularFile).toList()) {
        if (!file.equals(BackupManifest.file(checkpoint))) {
          sources.put(
              checkpoint.relativize(file), Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS));
        }
      }
    } finally {
      DirectoryTree.delete(checkpoint);
    }
  }
}
