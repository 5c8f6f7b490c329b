package io.distfs.client.backup;

import io.distfs.shared.id.ClusterId;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ObjectRequest;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An object among those of its {@link Kind}: the backup that wrote it, and a number. Immutable. */
record ObjectName(BackupId backup, int number) {
  private static final Pattern NAME = Pattern.compile("([^/]+)-(0|[1-9][0-9]{0,8})");

  /** The directories of a cluster's backups. */
  enum Kind {
    HEADS,
    TREES,
    CHUNKS,
    /** See {@link PathIndex}. */
    INDEXES,
    /** See {@link Manifest}. */
    MANIFESTS,
    /** Markers with the names of chunk objects that no new backup may use. */
    DAMAGED;

    String directory(ClusterId cluster) {
      return ObjectRequest.directory(cluster) + name().toLowerCase(Locale.ROOT) + "/";
    }
  }

  /** The head that is written first and deleted last. */
  static ObjectName firstHead(BackupId backup) {
    return new ObjectName(backup, 0);
  }

  /** The head that is written last and deleted first. */
  static ObjectName completeHead(BackupId backup) {
    return new ObjectName(backup, 1);
  }

  /**
   * In place of the complete head, if files are missing. Version 0.3.0 takes the backup for
   * unfinished.
   */
  static ObjectName partialHead(BackupId backup) {
    return new ObjectName(backup, 2);
  }

  /**
   * Among the manifests, beyond all their numbers: the mounts whose changes a backup may lack.
   * Version 0.4.0 never reads it there, and deletes it with the backup.
   */
  static ObjectName unflushedMounts(BackupId backup) {
    return new ObjectName(backup, 999_999_999);
  }

  /** The heads of which a finished backup has one. */
  static List<ObjectName> lastHeads(BackupId backup) {
    return List.of(completeHead(backup), partialHead(backup));
  }

  /** Of a name within its directory; null for one that no backup has written. */
  static @Nullable ObjectName parse(String text) {
    Matcher parts = NAME.matcher(text);
    BackupId backup = parts.matches() ? BackupId.parse(parts.group(1)) : null;
    return backup == null ? null : new ObjectName(backup, Integer.parseInt(parts.group(2)));
  }

  DiskMap.Key key() {
    return new DiskMap.Key(backup.seconds(), (long) backup.salt() << Integer.SIZE | number);
  }

  @Override
  public String toString() {
    return backup + "-" + number;
  }
}
