package io.distfs.integration.simulation;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.client.admin.AdminSession;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Records;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.MutationKind;
import io.distfs.shared.message.Need;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.wire.BlockCodec;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.Messages;
import io.distfs.shared.wire.MutationSamples;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A modified client with a scoped key and a tree of its own. It sees the requests of all others,
 * and sends them again with other IDs and tickets, as it does the golden sample of every request.
 */
final class Intruder {
  private static final int REPLAYS = 12;
  private static final int OBSERVED_MAX = 64;
  private static final int FILE_BYTES = 70_000;
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final Cluster cluster;
  private final Homes homes;
  private final Confinement confinement;
  private final Set<Right> rights;
  private final Host host = new Host("intruder");
  private final ReachModel model;
  private final SimulatedRpc rpc;
  private final AdminSession session;
  private final InodeId ownDirectory;
  private final InodeId ownFile;
  private final Map<MessageKind, List<Tap.Sent>> observed = new EnumMap<>(MessageKind.class);

  private final Set<InodeId> changed = new HashSet<>();

  Intruder(Cluster cluster, Homes homes, Confinement confinement, Set<Right> rights) {
    this.cluster = cluster;
    this.homes = homes;
    this.confinement = confinement;
    this.rights = rights;
    InodeId root = homes.addPlace(homes.top);
    ownDirectory = homes.makeDirectory(homes.vfs, root).inode();
    ownFile = Homes.makeFile(homes.vfs, root, homes.newName(), Homes.OPEN_FILE, FILE_BYTES);
    Attributes _ =
        homes.vfs.setAttributes(ownFile, AttributeChange.ofSize(FILE_BYTES - 1), Credentials.ROOT);
    model = confinement.enrol(host, new Scope(root, rights, UserMapping.none()));
    rpc = new SimulatedRpc(cluster.network, host, Identity.client());
    session = new AdminSession(rpc, cluster.addresses(), host.name, UnaryOperator.identity());
    cluster.network.taps.add((request, _) -> observe(request));
  }

  private void observe(Tap.Sent request) {
    if (!request.from().equals(host)) {
      List<Tap.Sent> latest = observed.computeIfAbsent(request.kind(), _ -> new ArrayList<>());
      latest.add(request);
      if (latest.size() > OBSERVED_MAX) {
        latest.removeFirst();
      }
    }
  }

  private List<Tap.Sent> observed(MessageKind... kinds) {
    return Stream.of(kinds)
        .flatMap(kind -> observed.getOrDefault(kind, List.of()).stream())
        .toList();
  }

  private static <T> T any(List<T> values, RandomGenerator random) {
    return values.get(random.nextInt(values.size()));
  }

  /** It may do as it likes with what is in its tree. */
  boolean mayHaveChanged(InodeId file) {
    return changed.contains(file);
  }

  /** Null if the request fails, as most should. */
  private <T> @Nullable T tried(Supplier<T> request) {
    try {
      return request.get();
    } catch (FsException | NotLeaderException e) {
      RunLog.note(() -> "the intruder fails: " + e.getMessage());
      return null;
    }
  }

  void replay(InodeId canary, RandomGenerator random) {
    Timestamp now = SimulatedKeys.now();
    mutate(new Mutation.SetAttributes(canary, AttributeChange.ofMode(0), Credentials.ROOT));
    Optional.ofNullable(homes.anyFile(random))
        .ifPresent(file -> mutate(new Mutation.CloneRange(file, 0, ownFile, FILE_BYTES, 100, now)));
    // A flush is checked by the state machine alone.
    mutate(
        new Mutation.Together(
            List.of(
                new Mutation.Together.Part(
                    now,
                    new Mutation.SetAttributes(
                        homes.outside, AttributeChange.ofMode(0777), Credentials.ROOT))),
            true,
            List.of()));
    List<Command> commands =
        observed(MessageKind.MUTATE, MessageKind.LEASED_MUTATE).stream()
            .map(sent -> CommandCodec.decode(sent.header()))
            .toList();
    List<Object> requests = new ArrayList<>(Messages.queries());
    requests.addAll(MutationSamples.all().values());
    for (Command command : commands) {
      requests.addAll(
          command.mutation() instanceof Mutation.Together all
              ? all.parts().stream().map(Mutation.Together.Part::mutation).toList()
              : List.of(command.mutation()));
    }
    requests.removeIf(request -> !isReplayable(request));
    for (int i = 0; i < REPLAYS; i++) {
      aim(any(requests, random), random);
    }
    if (!commands.isEmpty()) {
      useSessionOf(any(commands, random));
    }
  }

  /** Releases name what they like, and the lists are covered by {@link Confinement}. */
  static boolean isReplayable(Object request) {
    return !Messages.find(request, InodeId.class).isEmpty()
        && switch (request) {
          case Query _ -> true;
          case Mutation.Together _,
              Mutation.Claim _,
              Mutation.ReportHeld _,
              Mutation.NoteReads _,
              Mutation.OpenSession _,
              Mutation.UnlockOwner _,
              Mutation.Delegation _ ->
              false;
          case Mutation.SetLock set -> set.lock().mode() != FileLock.Mode.UNLOCK;
          default ->
              EnumSet.of(MutationKind.Sender.SESSION, MutationKind.Sender.SESSION_OR_LEADER)
                      .contains(Footprint.of((Mutation) request).kind().sender())
                  && Need.of((Mutation) request).never() == null;
        };
  }

  /** With inodes of all trees, at least one of which is out of reach now. */
  private void aim(Object request, RandomGenerator random) {
    List<InodeId> all = new ArrayList<>(confinement.everything.known());
    all.addAll(List.of(InodeId.ROOT, model.root, model.root, ownFile, ownFile));
    Object aimed = Messages.replace(request, InodeId.class, _ -> any(all, random));
    long begun = cluster.simulator.now();
    List<InodeId> named = Messages.find(aimed, InodeId.class);
    if (aimed instanceof Query query) {
      Answer answer = tried(() -> session.metadata().query(query));
      // Other responses have attributes, which Confinement checks, or figures of the whole
      // filesystem.
      boolean isOfInode =
          answer != null
              && !(query instanceof Query.Prefetch
                  || answer instanceof Answer.Usage
                  || answer instanceof Answer.Room
                  || answer instanceof Answer.Listings);
      confinement.require(
          !isOfInode || reachesAll(named, begun), host, "gets a response to " + query);
    } else if (!reachesAll(named, begun)) {
      mutate(
          Messages.replace(
              (Mutation) aimed,
              InlineSegment.class,
              inline -> new InlineSegment(inline.offset(), ByteString.of("x"))));
    }
  }

  private boolean reachesAll(List<InodeId> inodes, long sinceNanos) {
    return inodes.stream().allMatch(inode -> model.isReachedSince(inode, sinceNanos));
  }

  /** Returns whether it was carried out. */
  @CanIgnoreReturnValue
  private boolean mutate(Mutation mutation) {
    long begun = cluster.simulator.now();
    List<InodeId> named = Messages.find(mutation, InodeId.class);
    Result result = tried(() -> session.metadata().mutate(mutation));
    boolean isDone =
        result != null
            && Messages.find(result, Outcome.class).stream()
                .allMatch(part -> part.errno() == Errno.OK);
    confinement.require(!isDone || reachesAll(named, begun), host, "carries out " + mutation);
    if (reachesAll(named, begun)
        && !(mutation instanceof Mutation.CloneRange clone && clone.target().equals(ownFile))) {
      changed.addAll(named);
    }
    return isDone;
  }

  private void useSessionOf(Command command) {
    SimulatedServer leader = cluster.leader();
    if (leader != null && !command.session().equals(SessionId.SYSTEM)) {
      Outcome outcome = tried(() -> rpc.ask(leader.address, MetadataRpcs.MUTATE, command, LIMIT));
      confinement.require(
          outcome == null || new Records(cluster.witness.rows()).session(command.session()) == null,
          host,
          "uses session " + command.session());
    }
  }

  /**
   * By the tickets of others, by its own beyond their extents, by its own extents, and by
   * abandoning.
   */
  void stealBlocks(RandomGenerator random) {
    for (Tap.Sent read : observed(MessageKind.BLOCK_READ).reversed().stream().limit(2).toList()) {
      confinement.require(
          tried(
                  () ->
                      rpc.ask(
                          read.to(),
                          BlockRpcs.BLOCK_READ,
                          BlockCodec.READ.decode(read.header()),
                          LIMIT))
              == null,
          host,
          "reads by another's ticket");
    }
    InodeId file =
        Objects.requireNonNullElse(random.nextBoolean() ? homes.anyFile(random) : null, ownFile);
    if (tried(() -> session.metadata().query(new Query.GetFileMap(file, 0, Long.MAX_VALUE)))
        instanceof Answer.Map(FileMap map)) {
      readWholeBlocks(map);
    }
    List<BlockRow> rows = cluster.witness.facts().rowsAfter(new BlockId(0), Integer.MAX_VALUE);
    if (!rows.isEmpty()) {
      var write =
          new Mutation.WriteData(
              ownFile,
              List.of(new Extent(0, 1, any(rows, random).info().block(), 0)),
              List.of(),
              SimulatedKeys.now());
      confinement.require(!mutate(write), host, "references a block that it has not written");
    }
    for (Tap.Sent upload :
        observed(MessageKind.BLOCK_PIECE, MessageKind.BLOCK_BATCH).reversed().stream()
            .limit(2)
            .toList()) {
      BlockPiece piece =
          upload.kind() == MessageKind.BLOCK_PIECE
              ? BlockCodec.PIECE.decode(upload.header())
              : BlockCodec.BATCH.decode(upload.header()).blocks().getFirst();
      if (tried(
              () ->
                  rpc.ask(
                      upload.to(),
                      BlockRpcs.BLOCK_ABANDON,
                      new BlockAbandon(session.metadata().session().id(), piece.block()),
                      LIMIT))
          != null) {
        throw new Violation(
            Violation.Invariant.DURABILITY,
            "the intruder abandons another's block " + piece.block());
      }
    }
  }

  private void readWholeBlocks(FileMap map) {
    Iterator<ByteString> tickets = map.tickets().iterator();
    for (Extent extent : Messages.find(map.segments(), Extent.class)) {
      BlockInfo block =
          map.blocks().stream()
              .filter(one -> one.block().equals(extent.block()))
              .findAny()
              .orElseThrow();
      ServerInfo holder = session.metadata().map().server(block.servers().getFirst());
      BlockRead whole = new BlockRead(block.block(), 0, block.length(), tickets.next());
      boolean isRead =
          holder != null
              && tried(() -> rpc.ask(holder.address(), BlockRpcs.BLOCK_READ, whole, LIMIT)) != null;
      // As many bytes of a compressed block may be read from its slice.
      confinement.require(
          !isRead || extent.length() >= block.length(),
          host,
          "reads beyond its extent of block " + block.block());
    }
  }

  /** Reports every orphan of the tenants as open. */
  void claimOrphans() {
    Records records = new Records(cluster.witness.rows());
    List<Inode> orphans =
        confinement.everything.known().stream()
            .filter(id -> !SnapshotIds.isVirtual(id))
            .map(records::inode)
            .filter(Objects::nonNull)
            .filter(inode -> inode.nlink == 0 && !model.wasEverReached(inode.id))
            .toList();
    long sequence = orphans.stream().mapToLong(orphan -> orphan.orphanSequence).max().orElse(0);
    Result _ =
        tried(
            () ->
                session
                    .metadata()
                    .mutate(
                        new Mutation.ReportHeld(
                            sequence, orphans.stream().map(orphan -> orphan.id).toList())));
  }

  /** The first query has the servers remember the way to the root. */
  void lookAfterMove() {
    Homes.Entry moved = homes.makeDirectory(homes.vfs, model.root);
    InodeId deep = homes.makeDirectory(homes.vfs, moved.inode()).inode();
    Query look = new Query.GetAttributes(homes.makeDirectory(homes.vfs, deep).inode());
    Answer _ = tried(() -> session.metadata().query(look));
    Homes.Entry _ = homes.move(moved, homes.outside);
    Answer _ = tried(() -> session.metadata().query(look));
  }

  void exceedRights() {
    FileName name = homes.newName();
    requireRights(new Mutation.TakeSnapshot(ownDirectory, name, List.of()), Right.SNAPSHOT_CREATE);
    requireRights(new Mutation.DeleteSnapshot(ownDirectory, name), Right.SNAPSHOT_DELETE);
    requireRights(off(ownDirectory, Setting.COMPRESSION), Right.SETTINGS);
    requireRights(off(ownDirectory, Setting.SNAPSHOTS), Right.values());
    for (InodeId fixed : List.of(model.root, homes.outside)) {
      confinement.require(
          !mutate(off(fixed, Setting.COMPRESSION)), host, "changes the settings of inode " + fixed);
    }
  }

  private static Mutation off(InodeId directory, Setting setting) {
    return new Mutation.ChangeSettings(SettingsOwner.of(directory), Map.of(setting, Setting.OFF));
  }

  private void requireRights(Mutation mutation, Right... needed) {
    confinement.require(
        !mutate(mutation) || rights.containsAll(List.of(needed)),
        host,
        "with " + rights + " carries out " + mutation);
  }

  void close() {
    session.close();
  }
}
