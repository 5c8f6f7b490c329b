package io.distfs.server.cluster;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.json.JsonFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a data folder is to be from now on, prepared beside what it is. A crash leaves the one or
 * the other.
 *
 * <pre>
 *   next.draft/  being written: removed, if that was cut short
 *   next/        takes the places of what is there, file by file; whoever opens the folder goes on
 * </pre>
 */
public final class NextFolder {
  private final FolderLayout now;
  private final FolderLayout draft;

  private NextFolder(FolderLayout now) {
    this.now = now;
    this.draft = new FolderLayout(draft(now));
  }

  /** Begins a draft; one that was never finished is gone. The caller holds the folder. */
  public static NextFolder of(DataFolder folder) {
    NextFolder next = new NextFolder(folder.layout());
    try {
      DirectoryTree.delete(next.draft.root());
      Files.createDirectory(next.draft.root());
      return next;
    } catch (IOException e) {
      throw IoErrors.mapped("creating " + next.draft.root(), e);
    }
  }

  /** Deletes the draft. */
  public void discard() {
    try {
      DirectoryTree.delete(draft.root());
    } catch (IOException e) {
      throw IoErrors.mapped("removing " + draft.root(), e);
    }
  }

  /** Where to write what is to take the place of the same in the data folder. */
  public FolderLayout layout() {
    return draft;
  }

  /**
   * Makes the draft the folder, as this server of a cluster.
   *
   * @param map that the cluster began with; it need not know the server
   * @param level that the log of the cluster begins with
   */
  public void commit(ClusterMap map, int level, ServerInfo self) {
    try {
      JsonFile.write(draft.cluster(), ClusterFile.of(map, level));
      JsonFile.write(draft.identity(), IdentityFile.of(map, self));
      Files.move(draft.root(), next(now), StandardCopyOption.ATOMIC_MOVE);
      DurableFile.force(now.root()); // the commit: whoever opens the folder goes on from here
    } catch (IOException e) {
      throw IoErrors.mapped("writing " + draft.root(), e);
    }
    takeOver(now);
  }

  /**
   * Goes on with what was committed, if there is anything. The two files that say who this is come
   * first and last: in between they contradict each other, and no program uses the folder.
   */
  static void takeOver(FolderLayout layout) {
    Path next = next(layout);
    try {
      if (Files.exists(next)) {
        for (Path part : parts(next)) {
          Path place = layout.root().resolve(part.getFileName().toString());
          if (Files.isDirectory(place)) {
            DirectoryTree.delete(place);
          }
          Files.move(
              part, place, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
          DurableFile.force(layout.root());
        }
        boolean _ = Files.deleteIfExists(layout.ended()); // of the server that it was before
        Files.delete(next);
      }
      DirectoryTree.delete(draft(layout));
    } catch (IOException e) {
      throw new FsException(
          Errno.EIO, next + " cannot replace the contents of the data directory: " + e, e);
    }
  }

  private static List<Path> parts(Path next) throws IOException {
    FolderLayout names = new FolderLayout(next);
    try (Stream<Path> parts = Files.list(next)) {
      return parts
          .sorted(
              Comparator.comparing((Path part) -> !part.equals(names.cluster()))
                  .thenComparing(part -> part.equals(names.identity())))
          .toList();
    }
  }

  private static Path next(FolderLayout layout) {
    return layout.root().resolve("next");
  }

  private static Path draft(FolderLayout layout) {
    return layout.root().resolve("next.draft");
  }
}
