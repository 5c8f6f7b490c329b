package io.distfs.server.raft;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies another server's snapshot into a directory, and verifies it. For one thread at a time.
 *
 * <p>An attempt that fails leaves what it has. The next one, also of a newer snapshot, continues
 * each file that is listed with the same sum: most files of the state never change.
 */
public final class SnapshotDownload {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);

  private final Path folder;
  private final BiConsumer<Path, BooleanSupplier> contentCheck;

  /** The files in the directory that are complete, with their sums: these are not read again. */
  private final Map<String, String> verified = new HashMap<>();

  /**
   * @param contentCheck see {@link ReplicatedState#verifySnapshot}
   */
  public SnapshotDownload(Path folder, BiConsumer<Path, BooleanSupplier> contentCheck) {
    this.folder = folder;
    this.contentCheck = contentCheck;
  }

  /**
   * Makes the directory a durable copy of the snapshot.
   *
   * @return the index of its last entry
   * @throws FsException if the server stops sending, or the copy is damaged
   */
  public long from(RemoteSnapshot source) throws IOException {
    SnapshotListing listing = source.listing();
    Map<String, String> sums = listing.sums();
    LOG.info("downloading the snapshot of entry {}: {} files", listing.index(), sums.size());
    deleteAllBut(sums);
    MessageFile.write(folder.resolve(SnapshotListing.FILE), listing.message());
    ChunkPipeline chunks = new ChunkPipeline(source, System::nanoTime);
    for (Map.Entry<String, String> file : sums.entrySet()) {
      if (!verified.containsKey(file.getKey())) {
        copy(chunks, file.getKey(), file.getValue());
      }
    }
    for (Path directory : walk(Files::isDirectory)) {
      DurableFile.force(directory);
    }
    verified.clear(); // should the check fail, the next attempt compares the sums again
    LOG.info("verifying the snapshot of entry {}", listing.index());
    contentCheck.accept(folder.resolve(StateAdapter.STATE_FOLDER), source.isCancelled());
    return listing.index();
  }

  private void deleteAllBut(Map<String, String> wanted) throws IOException {
    Files.createDirectories(folder);
    Map<String, String> earlier = earlierSums();
    Set<String> kept = new HashSet<>();
    for (Path file : walk(Files::isRegularFile)) {
      String name = folder.relativize(file).toString();
      String sum = wanted.getOrDefault(name, SnapshotListing.NO_SUM);
      if (!sum.equals(SnapshotListing.NO_SUM) && sum.equals(earlier.get(name))) {
        kept.add(name);
      } else {
        Files.delete(file);
      }
    }
    verified.keySet().retainAll(kept);
  }

  private Map<String, String> earlierSums() {
    try {
      return SnapshotListing.read(folder).sums();
    } catch (FsException _) {
      return Map.of(); // a first attempt, or one that ended before it had any file
    }
  }

  private List<Path> walk(Predicate<Path> filter) throws IOException {
    try (Stream<Path> paths = Files.walk(folder)) {
      return paths.filter(filter).toList();
    }
  }

  private void copy(ChunkPipeline chunks, String name, String sum) throws IOException {
    Path file = folder.resolve(name).normalize();
    if (!file.startsWith(folder.normalize())) {
      throw new FsException(Errno.EBADMSG, "the snapshot lists a file outside itself: " + name);
    }
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
      chunks.copy(name, Files.size(file), FileSum.bytesIn(sum), out);
      out.getFD().sync();
    }
    try {
      SnapshotListing.verify(file, sum);
    } catch (FsException e) {
      Files.delete(file);
      throw e;
    }
    verified.put(name, sum);
  }
}
