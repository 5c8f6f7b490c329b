package io.distfs.rules.query;

import io.distfs.rules.row.Ancestors;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.UsageCount;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads quotas with their soft limits and paths from one view of the state. Not thread-safe. */
public final class LimitReader {
  /** Of the paths in one response, which may have to fit into an extended attribute. */
  private static final int PATH_BYTES_MAX = 1_024;

  private static final int OF_USER_MAX = 48;

  private final MetaReader reader;
  private final Records records;
  private final QuotaIndex index = new QuotaIndex();

  /** Over a view of the state. */
  public LimitReader(MetaReader reader) {
    this.reader = reader;
    this.records = new Records(reader, new Ancestors());
  }

  Answer list(SettingsOwner after) {
    return new Answer.Limits(
        limited(Keys.afterPrefix(StoredSettings.key(after)), _ -> true, Answer.Usage.QUOTAS_MAX));
  }

  /** The quotas near a limit, but for those that directories have taken into the trash. */
  public List<QuotaStatus> nearLimit(int countMax) {
    InodeId trash = TrashState.of(reader).rootIn(records);
    return limited(
        Keys.FIRST,
        status ->
            (status.isNearBytes() || status.isNearFiles())
                && (trash == null || !isWithin(status, trash)),
        countMax);
  }

  /** Whether a file lies outside the trash, and all its quotas have room for so many bytes. */
  public boolean mayGrow(InodeId file, long bytes, long nowSeconds) {
    Inode inode = records.require(file);
    InodeId parent = UsageRow.parent(inode);
    if (TrashState.holds(records, inode)) {
      return false;
    }
    return UsageCount.read(reader) == null
        || Stream.concat(
                UsageRow.accounts(inode).stream(), index.covering(records, parent).stream())
            .allMatch(owner -> bytes <= index.status(reader, owner).bytesLeft(nowSeconds));
  }

  Answer get(Query.GetLimits query) {
    Inode directory = records.require(query.directory());
    if (UsageCount.read(reader) == null || SnapshotIds.isVirtual(directory.id)) {
      return new Answer.Limits(List.of());
    }
    Set<QuotaStatus> found = new LinkedHashSet<>();
    Credentials user = query.user();
    if (user != null) {
      found.add(index.status(reader, SettingsOwner.user(user.uid())));
      Stream.concat(Stream.of(user.gid()), user.groups().stream())
          .map(SettingsOwner::group)
          .filter(group -> index.isLimited(reader, group))
          .forEach(group -> found.add(index.status(reader, group)));
    }
    index
        .covering(records, directory.id)
        .forEach(owner -> found.add(withPath(index.status(reader, owner))));
    if (user != null) {
      found.addAll(
          limited(
              Keys.FIRST, one -> isOwned(one, user) && isWithin(one, directory.id), OF_USER_MAX));
    }
    return new Answer.Limits(
        found.stream().limit(user == null ? Answer.Usage.QUOTAS_MAX : OF_USER_MAX).toList());
  }

  private List<QuotaStatus> limited(byte[] from, Predicate<QuotaStatus> isWanted, int countMax) {
    List<QuotaStatus> found = new ArrayList<>();
    try (MetaReader.Cursor cursor = reader.scan(Table.SETTINGS, from, Keys.END)) {
      while (found.size() < countMax && cursor.next()) {
        if (Quota.isSetBy(StoredSettings.decode(cursor.value()))) {
          QuotaStatus status = index.status(reader, StoredSettings.owner(cursor.key()));
          Inode directory = directoryOf(status);
          if ((directory == null || directory.nlink > 0) && isWanted.test(status)) {
            found.add(withPath(status));
          }
        }
      }
    }
    return found;
  }

  private boolean isOwned(QuotaStatus status, Credentials user) {
    Inode directory = directoryOf(status);
    return directory != null && directory.uid == user.uid();
  }

  private boolean isWithin(QuotaStatus status, InodeId ancestor) {
    Inode directory = directoryOf(status);
    return directory != null && records.isWithin(directory, ancestor);
  }

  private QuotaStatus withPath(QuotaStatus status) {
    Inode directory = directoryOf(status);
    return directory == null ? status : status.at(path(records, directory.id, InodeId.ROOT));
  }

  /** The path of a quota's directory from a root, or else its number. */
  static ByteString path(Records records, InodeId directory, InodeId root) {
    try {
      return PathReader.below(records, records.require(directory), root, PATH_BYTES_MAX);
    } catch (Refusal _) {
      return ByteString.of("(inode " + directory + ")");
    }
  }

  private @Nullable Inode directoryOf(QuotaStatus status) {
    SettingsOwner owner = status.quota().owner();
    return owner.kind() == SettingsOwner.Kind.DIRECTORY
        ? records.inode(new InodeId(owner.id()))
        : null;
  }
}
