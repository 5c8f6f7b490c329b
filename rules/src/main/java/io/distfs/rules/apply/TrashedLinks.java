package io.distfs.rules.apply;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.LinkGroups;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashTable;
import io.distfs.rules.row.ValueReader;
import io.distfs.rules.row.ValueWriter;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@link Inode#trashedLinks}, which mounts leave out of {@code st_nlink}. Stateless.
 *
 * <p>A change of one link adjusts the count. A directory that leaves the trash cannot: the files
 * below it are not in the rename's footprint. It counts a <em>departure</em>, and the leader then
 * has the files recounted. A file that enters the trash with its only link keeps the count 0.
 */
public final class TrashedLinks {
  private static final int VERSION = 1;
  private static final byte[] DEPARTURES = Keys.tagged(TrashTable.DEPARTURES_TAG, 0);

  private TrashedLinks() {}

  /** How often a directory has left the trash while any file had a count. */
  public static long departures(MetaReader reader) {
    byte[] value = reader.get(Table.TRASH, DEPARTURES);
    return value == null ? 0 : NumberCodec.decode(value);
  }

  /** A directory has left the trash, or the trash's root was renamed. */
  static void directoryLeft(MetaTransaction transaction) {
    try (MetaReader.Cursor files = filesFrom(transaction, key(new InodeId(0)))) {
      if (files.next()) {
        transaction.put(Table.TRASH, DEPARTURES, NumberCodec.encode(departures(transaction) + 1));
      }
    }
  }

  /** The rows of the files with a count. */
  public static MetaReader.Cursor filesFrom(MetaReader reader, byte[] key) {
    return reader.scan(Table.TRASH, key, Keys.tagged(TrashTable.COUNTED_TAG + 1, 0));
  }

  public static byte[] key(InodeId file) {
    return Keys.tagged(TrashTable.COUNTED_TAG, file.value());
  }

  /** A file that has other links has got one more. */
  static void attached(Transition transition, Inode file, boolean isInTrash) {
    // Its primary link is in the trash only if all others are.
    int others = Math.max(file.trashedLinks, transition.trashGuard().holds(file) ? 1 : 0);
    set(transition, file, others + (isInTrash ? 1 : 0));
  }

  /** A link goes, before the link count drops. */
  static void detached(Transition transition, Inode file, InodeId directory) {
    if (file.trashedLinks > 0) {
      int lost = transition.trashGuard().holdsDirectory(directory) ? 1 : 0;
      set(transition, file, Math.min(file.trashedLinks - lost, file.nlink - 1));
    }
  }

  /** Stores the result of a {@linkplain #count recount}. */
  static void correct(Transition transition, Inode file, int count) {
    if (file.trashedLinks > 0 && count != file.trashedLinks) {
      set(transition, file, count);
      transition.touch(file);
    }
  }

  static int count(Transition transition, Inode file) {
    MetaReader reader = transition.transaction();
    TrashGuard trash = transition.trashGuard();
    int count = trash.holds(file) ? 1 : 0;
    LinkGroups links = Links.further(reader, file.id);
    for (byte[] link; (link = links.next()) != null; ) {
      InodeId directory = Links.directory(link);
      count += trash.holdsDirectory(directory) ? Links.countIn(reader, file, directory) : 0;
    }
    return count;
  }

  private static void set(Transition transition, Inode file, int count) {
    if (file.type().isDevice() || count == file.trashedLinks) {
      return; // a device number takes the place of the count
    }
    if (count == 0) {
      transition.transaction().delete(Table.TRASH, key(file.id));
    } else if (file.trashedLinks == 0) {
      transition
          .transaction()
          .put(Table.TRASH, key(file.id), new ValueWriter(VERSION, 1).u8(0).toBytes());
    }
    file.trashedLinks = count;
  }

  /**
   * A file has lost its last link outside the trash, under these quotas. It is no orphan, so no
   * session will say whether it is still open.
   */
  static void leftOpen(MetaTransaction transaction, Inode file, List<SettingsOwner> quotas) {
    if (file.trashedLinks > 0) {
      ValueWriter out = new ValueWriter(VERSION, 1 + Long.BYTES * quotas.size()).u8(1);
      quotas.forEach(quota -> out.i64(quota.id()));
      transaction.put(Table.TRASH, key(file.id), out.toBytes());
    }
  }

  /**
   * Whether a file that may have been {@linkplain #leftOpen left open} still fits into its former
   * quotas. Up to there, writing it first and removing it then would have had the same result.
   */
  static boolean mayGrow(Transition transition, Inode file) {
    byte[] row = transition.transaction().get(Table.TRASH, key(file.id));
    List<SettingsOwner> quotas = row == null ? null : formerQuotas(row);
    long now = transition.now().seconds();
    return quotas != null
        && quotas.stream()
            .filter(transition.quotas()::isLimited)
            .allMatch(
                quota -> file.allocatedBytes <= transition.quotas().status(quota).bytesLeft(now));
  }

  /** Null unless the file was left open. */
  public static @Nullable List<SettingsOwner> formerQuotas(byte[] row) {
    ValueReader in = new ValueReader("file with trashed links", VERSION, row);
    boolean wasLeftOpen = in.u8() != 0;
    List<SettingsOwner> quotas = new ArrayList<>();
    while (in.hasMore()) {
      quotas.add(SettingsOwner.of(new InodeId(in.i64())));
    }
    return wasLeftOpen ? quotas : null;
  }
}
