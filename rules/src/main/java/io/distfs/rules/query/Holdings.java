package io.distfs.rules.query;

import io.distfs.rules.row.Grants;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.KeySessions;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.NamedBlocks;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.RemovedLinks;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.Written;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What some sessions of a scoped key hold, wherever it lies now: orphans, write leases and IDs.
 * Each kind is read when it is first asked for, which is rare. Not thread-safe.
 */
public final class Holdings {
  private final Records records;
  private final Supplier<List<SessionId>> source;
  private final Set<InodeId> written = new HashSet<>();
  private @Nullable List<SessionId> sessions;
  private boolean hasReadWritten;

  private Holdings(Records records, Supplier<List<SessionId>> source) {
    this.records = records;
    this.source = source;
  }

  /** Of one session. */
  public static Holdings of(Records records, SessionId session) {
    return new Holdings(records, () -> List.of(session));
  }

  /** Of all sessions of a key. */
  public static Holdings of(Records records, ScopedKey key) {
    return new Holdings(records, () -> KeySessions.of(records.reader(), key));
  }

  /** Counts these as written, although no {@link Written} row lists them now. */
  public void addWritten(Collection<InodeId> inodes) {
    written.addAll(inodes);
  }

  /** Whether an upload may have this ID. */
  boolean hasUnused(BlockId block) {
    return sessions().stream()
        .anyMatch(session -> NamedBlocks.isUnused(records.reader(), session, block));
  }

  boolean hasOrphan(Inode inode) {
    return inode.orphanSequence > 0
        && sessions().stream()
            .anyMatch(
                session ->
                    records.reader().get(Table.SESSION, Keys.held(session, inode.id)) != null);
  }

  boolean hasRemovedLink(Inode file) {
    return !file.isDirectory()
        && sessions().stream().anyMatch(one -> RemovedLinks.has(records.reader(), one, file.id));
  }

  /** Adds the {@link RemovedLinks} to a page of orphans, which ends earlier if they do not fit. */
  Answer.Orphans withRemovedLinks(long after, Answer.Orphans page) {
    int room = Mutation.HELD_MAX - page.inodes().size();
    long upTo = page.upTo();
    NavigableMap<Long, InodeId> files = new TreeMap<>();
    for (SessionId session : sessions()) {
      files.putAll(RemovedLinks.between(records.reader(), session, after, upTo, room + 1));
      while (files.size() > room) {
        upTo = files.pollLastEntry().getKey() - 1;
      }
    }
    return new Answer.Orphans(
        Stream.concat(page.inodes().stream(), files.values().stream()).toList(), upTo);
  }

  boolean hasWritten(InodeId inode) {
    if (!hasReadWritten && !written.contains(inode)) {
      hasReadWritten = true;
      sessions()
          .forEach(
              session ->
                  Written.of(records.reader(), session)
                      .forEach(row -> written.addAll(row.inodes())));
    }
    return written.contains(inode);
  }

  List<Grants> grants() {
    return sessions().stream().map(records::grants).toList();
  }

  private List<SessionId> sessions() {
    List<SessionId> known = sessions == null ? source.get() : sessions;
    sessions = known;
    return known;
  }
}
