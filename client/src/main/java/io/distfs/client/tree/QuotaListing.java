package io.distfs.client.tree;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Internal: reads all quotas of a filesystem. Stateless. */
public final class QuotaListing {
  private QuotaListing() {}

  /** In key order. */
  public static List<QuotaStatus> all(Function<Query, Answer> leader) {
    List<QuotaStatus> all = new ArrayList<>();
    List<QuotaStatus> page;
    do {
      SettingsOwner after =
          all.isEmpty() ? SettingsOwner.of(new InodeId(0)) : all.getLast().quota().owner();
      page = ((Answer.Limits) leader.apply(new Query.ListLimits(after))).quotas();
      all.addAll(page);
    } while (page.size() == Answer.Usage.QUOTAS_MAX);
    return all;
  }
}
