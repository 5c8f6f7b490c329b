package io.distfs.server.command;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.json.JsonFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a filesystem of one server where the data folder has none, but only once for each folder. A
 * folder that had one and is empty now is one whose disk is not mounted: a new filesystem there
 * would take everybody's files until the disk came back and hid them. So a note of the folders is
 * kept elsewhere. Stateless.
 */
final class FirstStart {
  private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

  /** The note. */
  record Known(List<String> folders) {}

  private FirstStart() {}

  /**
   * Returns when the data folder is formatted and noted.
   *
   * @param note where the folders are noted; made if it is missing
   * @throws FsException ENOENT if a noted folder holds no filesystem any more; as {@link
   *     Formatter#format}; EIO if the note cannot be written
   */
  static void prepare(ServerSettings settings, Path note) {
    String data = settings.data().toString();
    List<String> known =
        Files.exists(note) ? JsonFile.read(note, Known.class).folders() : List.of();
    if (!DataFolder.isFormatted(settings.data())) {
      if (known.contains(data)) {
        throw new FsException(
            Errno.ENOENT,
            String.format(
                "the filesystem in %s is gone: mount its disk. If the disk is lost and other servers of the cluster run, 'distfs-server join --replace N' with this server's ID restores it. Only for a new, empty filesystem, remove %s",
                data, note));
      }
      LOG.info("{} holds no filesystem: creating a single-server one", data);
      format(settings);
    }
    if (!known.contains(data)) { // after the format: a crash between them must not forbid it
      write(note, new Known(Stream.concat(known.stream(), Stream.of(data)).toList()));
    }
  }

  /** Makes a filesystem of one server in an empty folder. */
  static void format(ServerSettings settings) {
    Formatter.format(
        settings.data(),
        Formatter.newCluster(List.of(settings.here()), 1, Instant.now()),
        new ServerId(1));
  }

  private static void write(Path note, Known known) {
    try {
      JsonFile.write(note, known);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "recording the data directory in " + note + ": " + e, e);
    }
  }
}
