package io.distfs.client.admin;

import io.distfs.client.call.Waiting;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Internal: takes, lists and deletes snapshots, with errors worded for people. Thread-safe. */
public final class SnapshotClient {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotClient.class);
  private static final Duration INDEX_POLL = Duration.ofSeconds(1);

  private final AdminSession session;

  /**
   * A new snapshot.
   *
   * @param unflushed mounts whose latest changes may be missing from it
   */
  public record Taken(InodeId root, List<AwaitedMount> unflushed) {}

  /** In a session that stays the caller's. */
  public SnapshotClient(AdminSession session) {
    this.session = session;
  }

  /**
   * Takes a snapshot with everything that any responsive mount has acknowledged.
   *
   * @param name null for a temporary one, which ends with the session
   * @param onIndexing receives the percentage while an upgraded filesystem indexes its hard links
   */
  public Taken take(InodeId directory, @Nullable FileName name, IntConsumer onIndexing) {
    List<AwaitedMount> unflushed = prepare(directory, onIndexing);
    return new Taken(commit(directory, name, unflushed), unflushed);
  }

  /**
   * As {@link #take}, but takes none (EAGAIN) while a mount that has not flushed is within the
   * session timeout. Returns its root.
   */
  public InodeId takeComplete(InodeId directory, @Nullable FileName name) {
    List<AwaitedMount> unflushed = prepare(directory, _ -> {});
    if (!unflushed.isEmpty() && !mayLack(unflushed)) {
      throw new FsException(
          Errno.EAGAIN,
          "mount %s is unresponsive, so a snapshot might lack its changes; try again after the session timeout, or run 'distfs mounts evict'"
              .formatted(FileName.printable(unflushed.getFirst().name().toByteArray())));
    }
    unflushed.forEach(
        mount ->
            LOG.warn(
                "the snapshot may lack the latest changes of stale session {}", mount.session()));
    return commit(directory, name, unflushed);
  }

  private boolean mayLack(List<AwaitedMount> unflushed) {
    int timeoutMillis = session.sessionMillis();
    return unflushed.stream().allMatch(mount -> mount.lateMillis() >= timeoutMillis);
  }

  private InodeId commit(InodeId directory, @Nullable FileName name, List<AwaitedMount> unflushed) {
    return SnapshotIds.of(mutate(new Mutation.TakeSnapshot(directory, name, unflushed)), directory);
  }

  private List<AwaitedMount> prepare(InodeId directory, IntConsumer onIndexing) {
    int reported = -1;
    for (int percent = indexedPercent(directory);
        percent < 100;
        percent = indexedPercent(directory)) {
      if (percent != reported) {
        onIndexing.accept(percent);
        reported = percent;
      }
      Waiting.pause(INDEX_POLL);
    }
    return explained(session::flushMounts);
  }

  /** Deletes a snapshot; its space is freed in the background. */
  public void delete(InodeId directory, FileName name) {
    long _ = mutate(new Mutation.DeleteSnapshot(directory, name));
  }

  /** The snapshots of a directory, or also of all below it, oldest first. */
  public List<SnapshotInfo> list(InodeId directory, boolean recursive) {
    List<SnapshotInfo> all = new ArrayList<>();
    List<SnapshotInfo> page;
    do {
      page =
          query(
                  new Query.ListSnapshots(
                      directory, recursive, all.isEmpty() ? 0 : all.getLast().number()))
              .page();
      all.addAll(page);
    } while (page.size() == Query.PAGE_MAX);
    return all;
  }

  /** The mounts whose latest changes may be missing from snapshots, by the snapshot's number. */
  public Map<Long, List<AwaitedMount>> unflushed() {
    NavigableMap<Long, List<AwaitedMount>> all = new TreeMap<>();
    boolean hasMore = true;
    while (hasMore) {
      Query query = new Query.ListIncompleteSnapshots(all.isEmpty() ? 0 : all.lastKey());
      if (!(session.metadata().query(query) instanceof Answer.IncompleteSnapshots(var page))) {
        throw new FsException(Errno.EPROTO, "unexpected response to " + query);
      }
      page.forEach(entry -> all.put(entry.snapshot(), entry.unflushed()));
      hasMore = page.size() == Answer.IncompleteSnapshots.PAGE_MAX;
    }
    return all;
  }

  /** The root of a named snapshot; ENOENT. */
  public InodeId root(InodeId directory, FileName name) {
    return named(directory, name).root();
  }

  /** An existing snapshot, as {@link #take} returned it. ENOENT. */
  public Taken find(InodeId directory, FileName name) {
    SnapshotInfo snapshot = named(directory, name);
    return new Taken(snapshot.root(), unflushed().getOrDefault(snapshot.number(), List.of()));
  }

  private SnapshotInfo named(InodeId directory, FileName name) {
    return list(directory, false).stream()
        .filter(one -> one.name().equals(name))
        .findAny()
        .orElseThrow(
            () ->
                new FsException(
                    Errno.ENOENT, "no snapshot named " + name + "; see 'distfs snapshot list'"));
  }

  /** The path of a directory, from the root of the filesystem. */
  public String path(InodeId directory) {
    return new String(
        session.metadata().queryBytes(new Query.GetPath(directory)).toByteArray(),
        StandardCharsets.UTF_8);
  }

  private int indexedPercent(InodeId directory) {
    return query(new Query.ListSnapshots(directory, false, Long.MAX_VALUE)).indexedPercent();
  }

  private Answer.Snapshots query(Query.ListSnapshots query) {
    if (explained(() -> session.metadata().query(query)) instanceof Answer.Snapshots snapshots) {
      return snapshots;
    }
    throw new FsException(Errno.EPROTO, "unexpected response to " + query);
  }

  private long mutate(Mutation mutation) {
    if (explained(() -> session.change(mutation)) instanceof Result.Granted snapshot) {
      return snapshot.first();
    }
    throw new FsException(Errno.EPROTO, "unexpected result of " + mutation);
  }

  private <T> T explained(Supplier<T> request) {
    try {
      return request.get();
    } catch (FsException e) {
      String reason =
          switch (e.errno()) {
            case EEXIST -> "a snapshot with that name exists";
            case ENOENT -> "no such snapshot; see 'distfs snapshot list'";
            case ENOTEMPTY -> "the directory has an entry named .snapshots; rename it first";
            case EMLINK ->
                session.metadata().scope() == null
                    ? "the filesystem has "
                        + SnapshotInfo.COUNT_MAX
                        + " snapshots; delete some first"
                    : "the filesystem has "
                        + SnapshotInfo.SCOPED_COUNT_MAX
                        + " snapshots or more, the limit for scoped keys; delete some first";
            case ENOSPC -> "the servers have no space left for metadata";
            case EROFS ->
                session.metadata().isReadOnly()
                    ? e.detail()
                    : "the directory is itself in a snapshot";
            case ESTALE -> "the directory was removed";
            default -> throw e;
          };
      throw new FsException(e.errno(), reason, e);
    }
  }
}
