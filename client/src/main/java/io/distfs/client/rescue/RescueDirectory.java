package io.distfs.client.rescue;

import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.json.JsonText;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a {@link Loss} to a new directory of mode 0700: one sparse file per inode, and a manifest.
 * The tree is not mirrored, because copying it back would overwrite files with partial ones.
 * Stateless.
 */
final class RescueDirectory {
  static final String MANIFEST = "manifest.json";

  private static final Logger LOG = LoggerFactory.getLogger(RescueDirectory.class);
  private static final int MANIFEST_VERSION = 1;
  private static final String PREFIX = "distfs-rescue-";
  private static final int NAME_CHARS_MAX = 200;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private RescueDirectory() {}

  /**
   * Saves as much as possible below {@code parent}, and logs the result.
   *
   * @return whether everything is saved and fsynced
   */
  static boolean save(Path parent, String mount, Loss loss, Consumer<SavedContent> onDeliverable) {
    try {
      Path directory = create(parent);
      Map<InodeId, String> saved = saveFiles(directory, loss);
      DurableFile.replace(
          directory.resolve(MANIFEST),
          (JsonText.of(manifest(mount, loss, saved)) + "\n").getBytes(StandardCharsets.UTF_8));
      DurableFile.forceName(directory);
      LOG.error(
          "rescued the unsent content of {} of {} files to {}; see {} there, and docs/operations/recovery.md",
          saved.size(),
          loss.files().size(),
          directory,
          MANIFEST);
      if (saved.size() < loss.files().size()) {
        return false;
      }
      for (InodeId inode : loss.files()) {
        UnsentContent content = loss.content(inode);
        SavedContent.Base base = content.base();
        if (base != null) {
          onDeliverable.accept(
              new SavedContent(
                  inode,
                  loss.path(inode),
                  base,
                  directory.resolve(saved.get(inode)),
                  content.ranges()));
        }
      }
      return true;
    } catch (IOException e) {
      LOG.error(
          "cannot rescue unsent content to {}: {}; check rescue-directory", parent, Reasons.of(e));
      return false;
    }
  }

  /** Those of this user below a parent, in which others may be able to create directories. */
  static List<Path> listOwn(Path parent) {
    List<Path> own = new ArrayList<>();
    if (!Files.isDirectory(parent)) {
      return own;
    }
    try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "*")) {
      for (Path directory : all) {
        if (Files.getAttribute(directory, "unix:uid", LinkOption.NOFOLLOW_LINKS)
            .equals(Accounts.own())) {
          own.add(directory);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("cannot look for rescued content in {}: {}", parent, Reasons.of(e));
    }
    return own;
  }

  private static Path create(Path parent) throws IOException {
    var ownerOnly =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    Files.createDirectories(parent, ownerOnly);
    return Files.createTempDirectory(
        parent, PREFIX + TIME.format(Scheduler.current().now()) + "-", ownerOnly);
  }

  private static Map<InodeId, String> saveFiles(Path directory, Loss loss) throws IOException {
    Map<InodeId, String> saved = new HashMap<>();
    for (InodeId inode : loss.files()) {
      String name = inode.value() + "-" + portableName(loss.path(inode));
      try (FileChannel file =
          FileChannel.open(
              directory.resolve(name), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        loss.content(inode).writeTo(file);
        saved.put(inode, name);
      } catch (IOException e) {
        LOG.error("cannot rescue {} to {}: {}", loss.path(inode), directory, Reasons.of(e));
        Files.deleteIfExists(directory.resolve(name)); // smaller files may still fit
      }
    }
    for (String name : saved.values()) { // afterwards, so that they share journal commits
      DurableFile.force(directory.resolve(name));
    }
    return saved;
  }

  /** The end of the file's name, in characters that every locale can encode. */
  private static String portableName(String path) {
    int from = Math.max(path.lastIndexOf('/') + 1, path.length() - NAME_CHARS_MAX);
    return path.substring(from).replaceAll("[^A-Za-z0-9._-]", "_");
  }

  private static Map<String, Object> manifest(String mount, Loss loss, Map<InodeId, String> saved) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("version", MANIFEST_VERSION);
    json.put("mount", mount);
    json.put(
        "files", loss.files().stream().map(inode -> entry(loss, inode, saved.get(inode))).toList());
    json.put("changes", loss.changes());
    return json;
  }

  private static Map<String, @Nullable Object> entry(
      Loss loss, InodeId inode, @Nullable String savedAs) {
    UnsentContent content = loss.content(inode);
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("path", loss.path(inode));
    json.put("savedAs", savedAs);
    json.put("size", content.size());
    json.put("unsentBytes", content.bytes());
    json.put("complete", content.bytes() == content.size());
    json.put(
        "ranges",
        content.ranges().stream().map(range -> List.of(range.from(), range.bytes())).toList());
    return json;
  }
}
