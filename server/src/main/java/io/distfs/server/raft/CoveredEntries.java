package io.distfs.server.raft;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.List;

/**
 * Lets a leader pass over the entries that this server's snapshot covers. Stateless.
 *
 * <p>After a rebuild the snapshot is ahead of the entry that the leader sends next. JRaft rejects a
 * message whose previous entry is not in the log, and the leader then only steps back, for ever.
 * Covered entries are committed, so they are the same in every leader's log.
 */
final class CoveredEntries {
  private CoveredEntries() {}

  /** The message as if it began after the snapshot's last entry. */
  static AppendEntriesRequest drop(AppendEntriesRequest request, LogId snapshot) {
    long covered = snapshot.getIndex() - request.getPrevLogIndex();
    // A leader whose log begins later sends heartbeats with entry 0, which JRaft accepts.
    if (covered <= 0 || (request.getPrevLogIndex() == 0 && request.getEntriesCount() == 0)) {
      return request;
    }
    List<EntryMeta> entries = request.getEntriesList();
    int dropped = (int) Math.min(covered, entries.size());
    AppendEntriesRequest.Builder rest =
        request.toBuilder()
            .setPrevLogIndex(snapshot.getIndex())
            .setPrevLogTerm(snapshot.getTerm())
            .clearEntries()
            .addAllEntries(entries.subList(dropped, entries.size()));
    if (dropped > 0) {
      long bytes = entries.stream().limit(dropped).mapToLong(EntryMeta::getDataLen).sum();
      rest.setData(request.getData().substring(Math.toIntExact(bytes)));
    }
    return rest.build();
  }
}
