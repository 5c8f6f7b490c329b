package io.distfs.server.cluster;

import io.distfs.shared.json.JsonFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The contents of {@code predecessor.json}: the server that this one has replaced, as the leader
 * named it. Disks with that label hold blocks of this cluster, and may be adopted.
 *
 * @param server the UUID of its data directory
 */
public record Predecessor(int formatVersion, UUID server) {
  private static final int FORMAT_VERSION = 1;

  /** Whether this server has replaced the one with that UUID. */
  public static boolean is(FolderLayout layout, UUID server) {
    return Files.exists(layout.predecessor())
        && JsonFile.read(layout.predecessor(), Predecessor.class)
            .equals(new Predecessor(FORMAT_VERSION, server));
  }

  /** Records it, or with null that there is none, whatever an interrupted join has left. */
  public static void write(FolderLayout layout, @Nullable UUID server) {
    try {
      if (server == null) {
        Files.deleteIfExists(layout.predecessor());
      } else {
        JsonFile.write(layout.predecessor(), new Predecessor(FORMAT_VERSION, server));
      }
    } catch (IOException e) {
      throw IoErrors.mapped("writing " + layout.predecessor(), e);
    }
  }
}
