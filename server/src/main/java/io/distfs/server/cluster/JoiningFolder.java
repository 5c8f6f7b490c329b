package io.distfs.server.cluster;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.json.JsonFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A data folder that is to be a server of a cluster which others began. Held until closed; not
 * thread-safe.
 */
public final class JoiningFolder implements AutoCloseable {
  private final FolderLayout layout;
  private final FolderLock lock;

  private JoiningFolder(FolderLayout layout, FolderLock lock) {
    this.layout = layout;
    this.lock = lock;
  }

  /**
   * Claims a folder, and makes it if it is missing. What an earlier try has left there is no
   * hindrance; what it was as a server that is over for good is put aside.
   *
   * @param aside told where that lies now
   * @throws FsException as {@link Formatter#format}; EBUSY if a process has it
   */
  public static JoiningFolder claim(Path root, Consumer<Path> aside) {
    FolderLayout layout = new FolderLayout(root);
    try {
      Files.createDirectories(root);
      FolderAccess.requireEntry(root);
      if (!Files.exists(layout.ended())) {
        Formatter.refuseUnlessEmpty(layout);
      }
      FolderAccess.closeToOthers(root);
      FolderLock lock = FolderLock.acquire(layout.lock());
      try {
        if (Files.exists(layout.ended())) {
          aside.accept(FormerFolder.make(layout));
        }
        Formatter.refuseUnlessEmpty(layout); // another may have joined with it meanwhile
        return new JoiningFolder(layout, lock);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw IoErrors.mapped("reading " + root.toAbsolutePath(), e);
    }
  }

  /** Where things lie. */
  public FolderLayout layout() {
    return layout;
  }

  /**
   * Makes it that server.
   *
   * @param here where its own machine will reach it
   * @param born the map that the cluster began with
   * @param level that its log began with
   */
  public void become(ServerId number, UUID folder, HostPort here, ClusterMap born, int level) {
    try {
      JsonFile.write(layout.cluster(), ClusterFile.of(born, level));
      JsonFile.write( // the commit: from here on the folder is formatted
          layout.identity(),
          IdentityFile.of(born, IdentityFile.server(number.value(), folder.toString(), here)));
      FolderAccess.leaveToOwner(layout.root());
    } catch (IOException e) {
      throw IoErrors.mapped("writing " + layout.root().toAbsolutePath(), e);
    }
  }

  /** Gives the folder up. */
  @Override
  public void close() {
    lock.close();
  }
}
