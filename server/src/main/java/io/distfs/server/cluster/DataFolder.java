package io.distfs.server.cluster;

import io.distfs.server.block.medium.FileRecord;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Identity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A formatted data folder in the hands of this process: its layout, its identity and the map its
 * cluster began with. Held until closed. Immutable.
 */
public final class DataFolder implements AutoCloseable {
  private static final ReentrantLock NOTING = Scheduler.current().newLock();

  /** Marks the one reason in {@code ended} that is not final. Released versions wrote it too. */
  private static final String OUTDATED = "the data directory is an older copy";

  private final FolderLayout layout;
  private final ServerInfo self;
  private final ClusterMap map;
  private final int level;
  private final FolderLock lock;

  private DataFolder(
      FolderLayout layout, ServerInfo self, ClusterMap map, int level, FolderLock lock) {
    this.layout = layout;
    this.self = self;
    this.map = map;
    this.level = level;
    this.lock = lock;
  }

  /**
   * Claims and checks a folder.
   *
   * @throws FsException ESTALE if it must not be used again, see {@link #end}; ENOENT if it is not
   *     formatted, or has blocks and nothing else; EACCES if it is another user's; EBUSY if a
   *     process uses it; EINVAL if its two files do not belong together; EPROTO for a format this
   *     program does not know
   */
  public static DataFolder open(Path root) {
    return open(root, Purpose.RUN);
  }

  /** What a folder is opened for. */
  public enum Purpose {
    /** To be a server. */
    RUN,
    /** To go on with what is left, also where a part of its memory is lost. */
    RECOVER,
    /** To be a server of another cluster, also where it must not be one of this. */
    JOIN,
    /** To replace its metadata with a peer's, also where it is outdated. */
    REBUILD
  }

  /** As {@link #open(Path)}, and not as strict for some purposes. */
  public static DataFolder open(Path root, Purpose purpose) {
    FolderLayout layout = new FolderLayout(root);
    FolderAccess.requireEntry(root);
    if (!Files.exists(layout.identity())) {
      throw new FsException(
          Errno.ENOENT,
          "data directory "
              + root.toAbsolutePath()
              + " is not formatted: mount its disk if it has one. If this server's disk is lost, run 'distfs-server join --replace N' with its server ID; for a new filesystem, run 'distfs-server init' or 'distfs-server format --config ...' once");
    }
    requireOwner(root, purpose);
    FolderLock lock = FolderLock.acquire(layout.lock());
    try {
      NextFolder.takeOver(layout);
      if (purpose != Purpose.JOIN) {
        requireNotEnded(layout, purpose);
      }
      ClusterFile born = JsonFile.read(layout.cluster(), ClusterFile.class);
      ClusterMap map = born.toMap();
      ServerInfo self = IdentityFile.self(layout.identity(), map);
      if (purpose == Purpose.RUN) {
        requireStateOfBlocks(layout);
        requireMemory(layout, self.id());
      }
      FolderAccess.warnWhereOpen(root);
      return new DataFolder(layout, self, map, born.level(), lock);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    } catch (IOException e) {
      lock.close();
      throw IoErrors.mapped("reading " + root.toAbsolutePath(), e);
    }
  }

  private static void requireOwner(Path root, Purpose purpose) {
    if (purpose == Purpose.RECOVER || purpose == Purpose.JOIN) {
      try {
        FolderAccess.requireOwner(root);
      } catch (IOException e) {
        throw IoErrors.mapped("reading " + root.toAbsolutePath(), e);
      }
    }
  }

  private static void requireNotEnded(FolderLayout layout, Purpose purpose) throws IOException {
    if (Files.exists(layout.ended())) {
      String reason = Files.readString(layout.ended()).strip();
      if (!reason.contains(OUTDATED)) {
        throw new FsException(Errno.ESTALE, reason);
      }
      if (purpose != Purpose.REBUILD) {
        throw MetadataDamage.outdated(reason).asError(Errno.ESTALE);
      }
    }
  }

  /**
   * As {@link #end}, but only until {@link #rebuilt}.
   *
   * @param evidence how it is known that the metadata was rolled back
   * @return the error with which the server stops
   */
  public FsException endAsOutdated(String evidence) {
    String reason = evidence + ": " + OUTDATED;
    end(reason);
    return MetadataDamage.outdated(reason).asError(Errno.ESTALE);
  }

  /** Notes that the metadata is current again. */
  public void rebuilt() throws IOException {
    if (Files.deleteIfExists(layout.ended())) {
      DurableFile.force(layout.root());
    }
  }

  /**
   * Notes that this folder must never be a server again; every later {@link #open} refuses it with
   * the reason, ESTALE.
   *
   * @param reason a sentence that says what to do
   */
  public void end(String reason) {
    note(layout.ended(), reason);
  }

  /** Whether this cluster has had a quorum beside a cluster that was recovered from it. */
  public boolean hasSurvivedRecovery() {
    try {
      return Files.exists(layout.survived())
          && Files.readString(layout.survived()).strip().equals(map.cluster().toString());
    } catch (IOException e) {
      throw IoErrors.mapped("reading " + layout.survived(), e);
    }
  }

  /**
   * Records {@link #hasSurvivedRecovery}, so that a restart before its peers does not retire this
   * server.
   */
  public void noteSurvivedRecovery() {
    if (!hasSurvivedRecovery()) {
      note(layout.survived(), map.cluster().toString());
    }
  }

  /** Whether a folder has been formatted. */
  public static boolean isFormatted(Path root) {
    return Files.exists(new FolderLayout(root).identity());
  }

  /** Whether a folder was a server and must not be one again: see {@link #end}. */
  public static boolean isEnded(Path root) {
    return Files.exists(new FolderLayout(root).ended());
  }

  /** Which server of which cluster a formatted folder is, whoever uses it. */
  public static Identity identity(Path root) {
    ClusterMap map = firstMap(root);
    return Identity.server(
        map.cluster(), IdentityFile.self(new FolderLayout(root).identity(), map).id());
  }

  /** As {@link #map}, whoever uses the folder. */
  public static ClusterMap firstMap(Path root) {
    return JsonFile.read(new FolderLayout(root).cluster(), ClusterFile.class).toMap();
  }

  /** Gives its owner what root has made in it. */
  public void leaveToOwner() {
    try {
      FolderAccess.leaveToOwner(layout.root());
    } catch (IOException e) {
      throw IoErrors.mapped("reading " + layout.root().toAbsolutePath(), e);
    }
  }

  /** How many servers the cluster of a formatted folder was made with. */
  public static int serverCount(Path root) {
    return JsonFile.read(new FolderLayout(root).cluster(), ClusterFile.class).servers().size();
  }

  /**
   * Refuses a folder with blocks and neither the state that names them nor the log it comes from. A
   * state that began anew would take them for nobody's, and have them deleted.
   */
  private static void requireStateOfBlocks(FolderLayout layout) throws IOException {
    if (hasEntries(layout.meta(), "*")
        || hasEntries(layout.raft(), "*")
        || (!hasEntries(layout.blocks(), "*.blk")
            && !Files.exists(layout.disks())
            && FileRecord.read(layout.blockRecord()).isEmpty())) { // maybe their disk is away
      return;
    }
    throw new FsException(
        Errno.ENOENT,
        layout.root().toAbsolutePath()
            + " holds blocks, but meta/ and raft/ are missing or empty: put both back as they"
            + " were. If that is impossible and the other servers have a quorum, move the data"
            + " directory's contents away and run 'distfs-server join --replace N': see"
            + " docs/operations/recovery.md");
  }

  /** Refuses a server that may have voted and has lost its memory of it. */
  private static void requireMemory(FolderLayout layout, ServerId self) throws IOException {
    Path lost = lostMemory(layout);
    if (lost != null) {
      throw new FsException(
          Errno.ENOENT,
          ("%s is missing or empty, and this server has taken part in its cluster: put the"
                  + " directory back as it was. If that is impossible and the other servers have a"
                  + " quorum, move the contents of %s away and run 'distfs-server join --replace %s'."
                  + " Without a quorum, use 'distfs-server recover': see docs/operations/recovery.md")
              .formatted(lost.toAbsolutePath(), layout.root().toAbsolutePath(), self));
    }
  }

  /** What is missing of what the server may have promised by its votes, or null. */
  private static @Nullable Path lostMemory(FolderLayout layout) throws IOException {
    if (Files.exists(layout.began())) {
      for (Path memory : List.of(layout.raft(), layout.meta())) {
        if (!hasEntries(memory, "*")) {
          return memory;
        }
      }
    }
    return null;
  }

  private static boolean hasEntries(Path folder, String glob) throws IOException {
    if (!Files.isDirectory(folder)) {
      return false;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, glob)) {
      for (Path entry : entries) {
        if (!entry.endsWith("lost+found")) { // of a fresh disk mounted there
          return true;
        }
      }
      return false;
    }
  }

  /**
   * Whether this folder has no memory of its cluster's log: then it must not vote before it knows
   * that the cluster has none.
   */
  public boolean isNew() {
    try {
      return !Files.exists(layout.began()) && !hasEntries(layout.raft(), "*");
    } catch (IOException e) {
      throw IoErrors.mapped("reading " + layout.root().toAbsolutePath(), e);
    }
  }

  /** Whether other servers began with this one: one that was admitted later has been with them. */
  public boolean isOneOfSeveral() {
    return map.servers().size() > 1 && map.server(self.id()) != null;
  }

  /** Whether it is known that all servers of the cluster begin together. */
  public boolean hasAgreed() {
    return Files.exists(layout.agreed());
  }

  /** Notes that all servers of the cluster begin together, before any of them is told so. */
  public void agree() {
    note(layout.agreed(), "All servers of the cluster begin together.");
  }

  /** Notes that this server may have voted. To be called before it can, with raft/ and meta/. */
  public void begin() {
    if (!Files.exists(layout.began())) {
      note(layout.began(), "This server may have voted: raft/ and meta/ belong to it.");
    }
  }

  /**
   * The same folder as another server, which the cluster has admitted; one of both is to be closed.
   *
   * @param folder the new UUID of this folder
   */
  public DataFolder become(ServerId number, UUID folder) {
    ServerInfo next = IdentityFile.server(number.value(), folder.toString(), self.address());
    try {
      JsonFile.write(layout.identity(), new IdentityFile.Admitted(map, next)); // the commit
    } catch (IOException e) {
      throw IoErrors.mapped("writing " + layout.identity(), e);
    }
    return new DataFolder(layout, next, map, level, lock);
  }

  /** Several connections may find the same reason at once, and would share the temporary file. */
  private static void note(Path file, String sentence) {
    NOTING.lock();
    try {
      DurableFile.replace(file, (sentence + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw IoErrors.mapped("writing " + file, e);
    } finally {
      NOTING.unlock();
    }
  }

  /** Where things lie. */
  public FolderLayout layout() {
    return layout;
  }

  /** This server. */
  public ServerInfo self() {
    return self;
  }

  /** The map the cluster began with. */
  public ClusterMap map() {
    return map;
  }

  /** The level that the cluster's log began with. */
  public int level() {
    return level;
  }

  /** Gives the folder up. */
  @Override
  public void close() {
    lock.close();
  }
}
