package io.distfs.server.recovery;

import io.distfs.rules.apply.Renewal;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Members;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.NextFolder;
import io.distfs.server.disk.RollbackGuard;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.JRaftEngine;
import io.distfs.server.raft.NewGroup;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.raft.StoppedMember;
import io.distfs.server.replication.ReclaimRecord;
import io.distfs.server.security.KnownKeys;
import io.distfs.server.security.Neighbours;
import io.distfs.server.security.Whereabouts;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The offline work on one data folder, which the caller holds. Not thread-safe.
 *
 * <p>Nothing of the old cluster is written to before the new one is whole beside it.
 */
public final class Recovery {
  private final DataFolder folder;
  private final FolderLayout layout;
  private final StoreSettings settings;
  private final List<Path> disks;

  /** Recovery of a folder; the settings are those of the server. */
  public Recovery(DataFolder folder, StoreSettings settings) {
    this(folder, settings, List.of());
  }

  /** The same with the value of {@code disks}, which older metadata may not list. */
  public Recovery(DataFolder folder, StoreSettings settings, List<Path> disks) {
    this.disks = disks;
    this.folder = folder;
    this.layout = folder.layout();
    this.settings = settings;
  }

  /**
   * How far a server's memory goes.
   *
   * @param map the cluster as it knows it
   * @param term of the last entry; 0 where the log is lost. Of two servers the one with the greater
   *     term is newer, then that with the greater index
   * @param time of the last change
   */
  public record Reach(ClusterMap map, long index, long term, Timestamp time) {
    /** Whether only the metadata is left, which may lack the last changes. */
    public boolean isWithoutLog() {
      return term == 0;
    }
  }

  /**
   * Looks how far this server's memory goes.
   *
   * @throws FsException ENOENT if it has none, EIO if it cannot be read
   */
  public Reach reach() {
    requireState();
    try (RocksDbMetaStore store = RocksDbMetaStore.open(layout.meta(), settings);
        StoppedMember member = StoppedMember.open(layout.raft())) {
      StateFacts facts = new StateFacts(store);
      if (member == null) {
        return new Reach(facts.clusterMap(), facts.appliedIndex(), 0, facts.lastTime());
      }
      StoppedMember.End end = member.end();
      Timestamp last =
          end.lastChange() == null ? facts.lastTime() : MetadataState.time(end.lastChange());
      Timestamp time = last.compareTo(facts.lastTime()) > 0 ? last : facts.lastTime();
      return new Reach(
          facts.clusterMap(), Math.max(end.index(), facts.appliedIndex()), end.term(), time);
    }
  }

  /** See {@link RollbackGuard#detect}. */
  public Optional<String> rollback(Reach reach) {
    return guard().detect(reach.index());
  }

  private RollbackGuard guard() {
    return new RollbackGuard(layout, folder.self().uuid(), disks);
  }

  private void requireState() {
    if (!Files.isDirectory(layout.meta())) {
      throw new FsException(
          Errno.ENOENT,
          layout.meta().toAbsolutePath() + " is missing: this server has no metadata");
    }
  }

  /**
   * Makes a new cluster of this server alone, with the same files. The others keep their places in
   * it, to which they may come back, or new ones in their stead.
   *
   * @return the cluster, as those that join it are formatted with
   */
  public ClusterMap asNewCluster() {
    requireState();
    NextFolder next = NextFolder.of(folder);
    RollbackGuard guard = guard();
    ClusterMap born =
        withReplayedCopy(
            next,
            store -> {
              ClusterMap map = places(new StateFacts(store));
              Renewal.renew(
                  store,
                  map.cluster(),
                  Objects.requireNonNull(map.server(self())),
                  guard.nextBlock());
              // A record from a lost future would skip the deletions that get its numbers again.
              long done = ReclaimRecord.open(layout.reclaimed()).sequence();
              writeReclaimed(next, Math.min(done, new StateFacts(store).newestReclaim(self())));
              MetadataState state = MetadataState.open(store, map, Level.HIGHEST);
              NewGroup.begin(RaftSettings.of(self(), map, next.layout().raft()), state);
              return map;
            });
    guard.accept(next.layout());
    next.commit(born, Level.HIGHEST, folder.self());
    return born;
  }

  /**
   * The cluster as of the end of a server's log.
   *
   * @param map with the addresses that work on this machine
   * @param out servers that were unresponsive for long, and may have lost their votes
   * @param voters a quorum needs a majority of each of these sets
   */
  public record Roster(ClusterMap map, Set<ServerId> out, List<Set<ServerId>> voters) {}

  /** Reads who the other servers are. */
  public Roster members() {
    return inspect(
        store -> {
          MetadataState state = MetadataState.open(store, folder.map(), folder.level());
          KnownKeys keys = new KnownKeys(state, Neighbours.load(layout.neighbours()));
          HostPort here = folder.self().address();
          ClusterMap map =
              new Whereabouts(new Whereabouts.Own(self(), here, here), null, state, keys)
                  .seenHere();
          return new Roster(
              map,
              map.servers().stream()
                  .map(ServerInfo::id)
                  .filter(id -> state.serverStates().of(id).out())
                  .collect(Collectors.toSet()),
              voters(map));
        });
  }

  /** Without a log that says otherwise, every server counts as a voter. */
  private List<Set<ServerId>> voters(ClusterMap map) {
    try (StoppedMember member = StoppedMember.open(layout.raft())) {
      List<Set<ServerId>> logged = member == null ? List.of() : member.voters(map.cluster());
      return logged.isEmpty()
          ? List.of(map.servers().stream().map(ServerInfo::id).collect(Collectors.toSet()))
          : logged;
    }
  }

  /**
   * Reads the metadata as of the end of the log, and changes nothing. After a crash {@code meta/}
   * alone may lack any number of changes.
   */
  public <T> T inspect(Function<RocksDbMetaStore, T> reader) {
    requireState();
    NextFolder scratch = NextFolder.of(folder);
    try {
      return withReplayedCopy(scratch, reader);
    } finally {
      scratch.discard();
    }
  }

  private <T> T withReplayedCopy(NextFolder next, Function<RocksDbMetaStore, T> action) {
    try {
      Path copy = Files.createDirectory(next.layout().root().resolve("copy"));
      try (RocksDbMetaStore store = RocksDbMetaStore.open(layout.meta(), settings)) {
        store.checkpoint(copy);
      }
      T result;
      try (RocksDbMetaStore store = RocksDbMetaStore.open(next.layout().meta(), settings)) {
        store.load(copy);
        replay(store);
        result = action.apply(store);
      }
      DirectoryTree.delete(copy);
      return result;
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "copying the metadata: " + e, e);
    }
  }

  private ServerId self() {
    return folder.self().id();
  }

  private void replay(RocksDbMetaStore store) {
    MetadataState state = MetadataState.open(store, folder.map(), folder.level());
    try (StoppedMember member = StoppedMember.open(layout.raft())) {
      if (member != null) {
        member.replay(state);
      }
    }
  }

  private ClusterMap places(StateFacts facts) {
    ClusterMap old = facts.clusterMap();
    List<ServerInfo> servers = new ArrayList<>(old.servers());
    if (old.server(self()) == null) { // it was about to take a place
      Members.Waiting waited = facts.members().waiting(self());
      servers.removeIf(server -> waited != null && server.id().equals(waited.replaces()));
      servers.add(folder.self());
    }
    return new ClusterMap(
        new ClusterId(UUID.randomUUID()), 1, old.created(), old.replicas(), servers);
  }

  /**
   * Makes this server one of the cluster that another was made. It forgets its metadata and keeps
   * number and blocks: what they hold of the files there is there again.
   *
   * @param cluster as one of its servers describes it
   */
  public void join(ClusterState cluster) {
    ClusterMap map = cluster.map();
    int level = cluster.local().level();
    NextFolder next = NextFolder.of(folder);
    Neighbours.write(next.layout().neighbours(), cluster.local().keyed());
    try (RocksDbMetaStore store = RocksDbMetaStore.open(next.layout().meta(), settings)) {
      JRaftEngine.prepare(next.layout().raft(), MetadataState.open(store, map, level));
    }
    writeReclaimed(next, 0); // its queue of deletions begins anew there
    guard().accept(next.layout());
    next.commit(map, level, folder.self());
  }

  private static void writeReclaimed(NextFolder next, long sequence) {
    try {
      DurableFile.replace(
          next.layout().reclaimed(), (sequence + "\n").getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "writing " + next.layout().root() + ": " + e, e);
    }
  }
}
