package io.distfs.client.file;

import io.distfs.client.content.FileContent;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.setting.Setting;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings by which a file's data is stored. They take no lease and may be a second old, which
 * {@code distfs set} waits out. Thread-safe; blocks its caller.
 */
final class SettingsCache {
  private static final long AGE_NANOS_MAX = Setting.CACHE_TIME.toNanos();
  private static final int ENTRIES_MAX = 1024;

  private final FileParts parts;
  private final Map<InodeId, Entry> entries = new ConcurrentHashMap<>();

  private record Entry(EffectiveSettings settings, long askedNanos) {}

  SettingsCache(FileParts parts) {
    this.parts = parts;
  }

  /** ETIMEDOUT without a leader. */
  EffectiveSettings of(FileContent file) {
    long now = parts.clock().nanos();
    InodeId subject = subject(file, now);
    Entry entry = entries.get(subject);
    if (entry == null || now - entry.askedNanos >= AGE_NANOS_MAX) {
      entry = new Entry(fetch(subject, file.inode()), now);
      if (entries.size() >= ENTRIES_MAX) {
        entries.clear();
      }
      entries.put(subject, entry);
    }
    return entry.settings;
  }

  /** As {@link #of(FileContent)} for a file that the servers know. Not cached. */
  EffectiveSettings of(InodeId file) {
    return fetch(file, file);
  }

  /** Its directory stands in for a file that is too new to be committed, or has no name. */
  private static InodeId subject(FileContent file, long now) {
    FileContent.Origin origin = file.origin();
    FileContent.Told told = file.lastTold();
    boolean unnamed = told != null && told.attributes().nlink() == 0;
    return origin != null && (unnamed || now - origin.nanos() < AGE_NANOS_MAX)
        ? origin.directory()
        : file.inode();
  }

  private EffectiveSettings fetch(InodeId inode, InodeId file) {
    EffectiveSettings settings = ask(inode);
    if (settings == null) {
      parts.metadata().awaitDirty(parts.behind().push(file), "creation of inode " + inode);
      settings = ask(inode);
    }
    return settings == null ? EffectiveSettings.DEFAULTS : settings;
  }

  /** Null if the servers do not know the inode. */
  private @Nullable EffectiveSettings ask(InodeId inode) {
    try {
      return ((Answer.Settings) parts.metadata().queryPatiently(new Query.GetSettings(inode)))
          .settings();
    } catch (FsException e) {
      if (e.errno() != Errno.ESTALE) {
        throw e;
      }
      return null;
    }
  }
}
