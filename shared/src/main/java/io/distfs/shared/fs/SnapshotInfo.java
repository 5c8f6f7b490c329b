package io.distfs.shared.fs;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * A named snapshot of a directory tree. Immutable.
 *
 * @param number ascends in the order in which snapshots are taken
 * @param heldBytes an upper bound of the file data that deleting it frees
 */
public record SnapshotInfo(
    long number, InodeId directory, FileName name, Timestamp created, long heldBytes) {
  /** The unlisted entry through which a directory's snapshots are reached. */
  public static final FileName DIRECTORY_NAME = FileName.of(".snapshots");

  /** Names that begin with this are reserved for scheduled snapshots. */
  public static final String SCHEDULED_PREFIX = "auto-";

  /** The time in generated names, in UTC. */
  public static final DateTimeFormatter NAME_TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd_HH.mm.ss", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** The most snapshots at a time, including those that are still being deleted. */
  public static final int COUNT_MAX = 16_384;

  /** Scoped keys leave the last slots to schedules and administrators. */
  public static final int SCOPED_COUNT_MAX = COUNT_MAX - 4096;

  /** The inode of {@code DIRECTORY/.snapshots/NAME}. */
  public InodeId root() {
    return SnapshotIds.of(number, directory);
  }

  /** Whether a name is reserved for scheduled snapshots. */
  public static boolean isScheduled(FileName name) {
    return new String(name.bytes(), StandardCharsets.ISO_8859_1).startsWith(SCHEDULED_PREFIX);
  }
}
