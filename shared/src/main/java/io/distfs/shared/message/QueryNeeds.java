package io.distfs.shared.message;

import io.distfs.shared.fs.XattrNamespace;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Need.Access;
import java.util.List;

/** The {@link Need} of each query. No default: an undecided query must not compile. Stateless. */
final class QueryNeeds {
  private QueryNeeds() {}

  static Need of(Query query) {
    return switch (query) {
      case Query.Lookup lookup -> Need.of(lookup.base(), Access.SEARCH);
      case Query.GetAttributes get -> Need.of(get.inode(), Access.STAT);
      case Query.ReadDirectory read -> Need.of(read.directory(), Access.LIST);
      case Query.ReadDirectories read -> Need.of(read.directories(), Access.LIST);
      case Query.GetListings get -> Need.of(get.inodes(), Access.LIST);
      case Query.GetNames get -> Need.of(get.inodes(), Access.LIST);
      case Query.GetInodes get -> Need.of(get.inodes(), Access.STAT);
      case Query.GetFileMaps get -> Need.of(get.inodes(), Access.READ);
      case Query.GetFileMap get -> Need.of(get.inode(), Access.READ);
      case Query.GetInlineData get -> Need.of(get.inode(), Access.READ);
      case Query.ReadLink read -> Need.of(read.inode(), Access.STAT);
      case Query.GetXattr get ->
          Need.of(get.inode(), XattrNamespace.USER.has(get.name()) ? Access.READ : Access.STAT);
      case Query.ListXattrs list -> Need.of(list.inode(), Access.STAT);
      // The root stands for a file without data.
      case Query.RoomFor room when room.inode().equals(InodeId.ROOT) -> Need.NOTHING;
      case Query.RoomFor room -> Need.of(room.inode(), Access.STAT);
      case Query.GetSettings get -> Need.of(get.inode(), Access.STAT);
      case Query.GetUsage get -> Need.of(get.inode(), Access.STAT);
      case Query.FindLock find -> Need.of(find.inode(), Access.STAT);
      case Query.GetPath get -> Need.of(get.inode(), Access.ADMINISTER);
      case Query.ListSnapshots list -> Need.of(list.directory(), Access.ADMINISTER);
      case Query.ChangedDirectories changed ->
          Need.of(List.of(changed.older(), changed.newer()), Access.ADMINISTER);
      case Query.GetLimits get -> Need.of(get.directory(), Access.ADMINISTER).as(get.user());
      case Query.ListTrash list ->
          Need.of(List.of(list.base(), list.directory()), Access.ADMINISTER).as(list.user());
      case Query.StatFilesystem _, Query.GetScope _ -> Need.NOTHING;
      // Their responses are filtered.
      case Query.OrphansAfter _, Query.ListIncompleteSnapshots _ -> Need.NOTHING;
      case Query.ListQuotas _, Query.ListLimits _ -> Need.never("list all quotas");
      case Query.ListLostFiles _, Query.GetSavings _ -> Need.never("inspect the cluster");
    };
  }
}
