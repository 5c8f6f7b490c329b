package io.distfs.client.tree;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Internal: reads all quotas of a filesystem. Stateless. */
public final class QuotaListing {
  private QuotaListing() {}

  /** In key order; from servers older than 0.3.0 without soft limits. */
  public static List<QuotaStatus> all(Function<Query, Answer> leader) {
    try {
      return pages(after -> ((Answer.Limits) leader.apply(new Query.ListLimits(after))).quotas());
    } catch (FsException e) {
      if (e.errno() != Errno.EBADMSG) {
        throw e;
      }
    }
    return pages(
            after ->
                ((Answer.Usage) leader.apply(new Query.ListQuotas(after)))
                    .quotas().stream()
                        .map(
                            quota ->
                                new QuotaStatus(
                                    quota,
                                    QuotaStatus.Soft.NONE,
                                    QuotaStatus.Soft.NONE,
                                    QuotaStatus.Removed.NONE,
                                    ByteString.EMPTY))
                        .toList())
        .stream()
        .flatMap(status -> withPath(status, leader))
        .toList();
  }

  private static List<QuotaStatus> pages(Function<SettingsOwner, List<QuotaStatus>> next) {
    List<QuotaStatus> all = new ArrayList<>();
    List<QuotaStatus> page;
    do {
      page =
          next.apply(
              all.isEmpty() ? SettingsOwner.of(new InodeId(0)) : all.getLast().quota().owner());
      all.addAll(page);
    } while (page.size() == Answer.Usage.QUOTAS_MAX);
    return all;
  }

  /** Nothing for a removed directory, which keeps its settings until it is freed. */
  private static Stream<QuotaStatus> withPath(QuotaStatus status, Function<Query, Answer> leader) {
    SettingsOwner owner = status.quota().owner();
    if (owner.kind() != SettingsOwner.Kind.DIRECTORY) {
      return Stream.of(status);
    }
    try {
      var path = (Answer.Bytes) leader.apply(new Query.GetPath(new InodeId(owner.id())));
      return Stream.of(status.at(path.bytes()));
    } catch (FsException e) {
      return switch (e.errno()) {
        case ENOENT, ESTALE -> Stream.empty();
        case ENAMETOOLONG -> Stream.of(status.at(ByteString.of("(inode " + owner.id() + ")")));
        default -> throw e;
      };
    }
  }
}
