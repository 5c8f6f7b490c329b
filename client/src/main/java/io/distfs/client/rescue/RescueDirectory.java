package io.distfs.client.rescue;

import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.json.JsonText;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves a {@link Loss} in new directories of mode 0700, one for each owner. Stateless.
 *
 * <pre>
 *   distfs-rescue-TIME-uid1000-N/   a {@link RescueTree} and its manifest, owned by that user
 *   distfs-rescue-TIME-pending-N/   hard links to the files that wait for delivery, and their records
 * </pre>
 *
 * <p>The daemon never opens a path in a directory that it has handed over, since the owner could
 * have put a symlink there. That is why delivery reads from links of its own.
 */
final class RescueDirectory {
  static final String PREFIX = "distfs-rescue-";

  private static final Logger LOG = LoggerFactory.getLogger(RescueDirectory.class);
  private static final String MANIFEST = "manifest.json";
  private static final int MANIFEST_VERSION = 2;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private RescueDirectory() {}

  /**
   * Saves as much as possible below {@code parent}, and logs the result.
   *
   * @param isByOwner whether each user gets a directory, rather than the daemon's user getting all
   * @return whether everything is saved and fsynced
   */
  static boolean save(
      Path parent,
      String mount,
      Loss loss,
      boolean isByOwner,
      Consumer<SavedContent> onDeliverable) {
    try {
      Path prepared = RescueParent.prepare(parent);
      List<SavedContent> deliverable = new ArrayList<>();
      boolean isWhole = true;
      for (Loss.Share share : loss.shares(isByOwner)) {
        RescueTree tree =
            new RescueTree(create(prepared, "uid" + Integer.toUnsignedString(share.owner())));
        Map<InodeId, RescueTree.Saved> saved = tree.save(loss, share.files());
        tree.write(MANIFEST, JsonText.of(manifest(mount, loss, share, saved)) + "\n");
        deliverable.addAll(linkDeliverable(prepared, loss, saved));
        tree.handOver(share.owner());
        LOG.error(
            "rescued the unsent content of {} of {} files to {}; see {} there, and docs/operations/recovery.md",
            saved.size(),
            share.files().size(),
            tree.root(),
            MANIFEST);
        isWhole &= saved.size() == share.files().size();
      }
      if (isWhole) {
        deliverable.forEach(onDeliverable);
      }
      return isWhole;
    } catch (IOException | DirectoryIteratorException e) {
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
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(RescueParent.prepare(parent), PREFIX + "*")) {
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

  private static Path create(Path parent, String label) throws IOException {
    String prefix = PREFIX + TIME.format(Scheduler.current().now()) + "-" + label + "-";
    return Files.createTempDirectory(parent, prefix, RescueTree.PRIVATE_DIRECTORY);
  }

  private static List<SavedContent> linkDeliverable(
      Path parent, Loss loss, Map<InodeId, RescueTree.Saved> saved) {
    List<SavedContent> deliverable = new ArrayList<>();
    Path pending = null;
    for (var file : saved.entrySet()) {
      InodeId inode = file.getKey();
      UnsentContent content = loss.content(inode);
      SavedContent.Base base = content.base();
      if (base == null) {
        continue;
      }
      try {
        pending = pending == null ? create(parent, "pending") : pending;
        Path copy =
            Files.createLink(
                pending.resolve(RescueTree.flatName(loss, inode)), file.getValue().file());
        deliverable.add(new SavedContent(inode, loss.path(inode), base, copy, content.ranges()));
      } catch (IOException e) {
        LOG.error(
            "cannot complete {}: {}; restore it from {}", loss.path(inode), Reasons.of(e), parent);
      }
    }
    return deliverable;
  }

  private static Map<String, Object> manifest(
      String mount, Loss loss, Loss.Share share, Map<InodeId, RescueTree.Saved> saved) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("version", MANIFEST_VERSION);
    json.put("mount", mount);
    json.put(
        "files",
        share.files().stream().map(inode -> entry(loss, inode, saved.get(inode))).toList());
    json.put("changes", share.changes());
    return json;
  }

  private static Map<String, @Nullable Object> entry(
      Loss loss, InodeId inode, RescueTree.@Nullable Saved saved) {
    UnsentContent content = loss.content(inode);
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("path", loss.path(inode));
    json.put("savedAs", saved == null ? null : saved.printable());
    json.put("size", content.size());
    json.put("unsentBytes", content.bytes());
    json.put("complete", content.isComplete());
    json.put(
        "ranges",
        content.ranges().stream().map(range -> List.of(range.from(), range.bytes())).toList());
    return json;
  }
}
