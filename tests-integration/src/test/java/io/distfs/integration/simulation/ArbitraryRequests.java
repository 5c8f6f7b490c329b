package io.distfs.integration.simulation;

import com.sun.management.ThreadMXBean;
import io.distfs.client.call.Waiting;
import io.distfs.rules.check.Verifier;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.SessionState;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.transport.KeyDecisions;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.BlockCodec;
import io.distfs.shared.wire.Messages;
import io.distfs.shared.wire.WireCodec;
import io.distfs.shared.wire.WireExamples;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends arbitrary bytes to a server as the requests of a scoped key, through its decoders, checks
 * and handlers. Each must get a response, within bounds of time and memory, and leave other trees
 * alone.
 *
 * <pre>
 *   0  which kind of the family
 *   1  0 sends the header as it is. Else, if it decodes, it gets the key's session, the next sequence,
 *      existing IDs for small ones, and this ticket of the key
 *   2  the header
 * </pre>
 */
final class ArbitraryRequests {
  private static final Duration RESPONSE_MAX = Duration.ofMinutes(2);
  private static final long ALLOCATED_BYTES_MAX = 512L << 20;
  private static final int FILE_BYTES = 200_000;
  private static final int SMALL_IDS = 256;
  private static final Map<MessageKind, Rpc<?, ?>> RPCS = rpcs();

  /** Each holds the kinds that a scoped key may send for one purpose. */
  enum Family {
    COMMANDS,
    QUERIES,
    BLOCKS,
    SESSIONS;

    static Family of(MessageKind kind) {
      return switch (kind) {
        case MUTATE, LEASED_MUTATE -> COMMANDS;
        case QUERY, LEASED_QUERY -> QUERIES;
        default ->
            kind.scoped() == MessageKind.Scoped.TICKET || kind.scoped() == MessageKind.Scoped.GRANT
                ? BLOCKS
                : SESSIONS;
      };
    }

    List<MessageKind> kinds() {
      return Stream.of(MessageKind.values())
          .filter(
              kind ->
                  kind.scoped() != MessageKind.Scoped.NEVER
                      && KeyDecisions.permission(new KeyHolder.Mount(false), kind).equals("yes")
                      && of(kind) == this)
          .toList();
    }

    /** Every golden sample that a kind of the family decodes. */
    List<byte[]> examples() {
      List<byte[]> inputs = new ArrayList<>();
      for (String group :
          List.of("command", "query", "session", "block", "lock", "access", "trash", "lease")) {
        for (byte[] example : WireExamples.of(group).values()) {
          for (int kind = 0; kind < kinds().size(); kind++) {
            if (decode(kinds().get(kind), ByteBuffer.wrap(example)) != null) {
              inputs.add(
                  ByteBuffer.allocate(2 + example.length)
                      .put((byte) kind)
                      .put((byte) 1)
                      .put(example)
                      .array());
            }
          }
        }
      }
      return inputs;
    }
  }

  private final Cluster cluster;
  private final List<MessageKind> kinds;
  private final Homes homes;
  private final Host host = new Host("fuzzer");
  private final SimulatedRpc rpc;
  private final HostPort server = Cluster.address(1);
  private final Scope scope;
  private final InodeId foreignFile;
  private final List<InodeId> inodes = new ArrayList<>();
  private final List<BlockId> blocks = new ArrayList<>();
  private final List<ByteString> tickets = new ArrayList<>();
  private final long carrier;
  private SessionId session = SessionId.SYSTEM;
  private long nextInode;
  private long nextBlock;

  /**
   * Starts a server with two trees. Called in a simulated thread.
   *
   * @param carrier the ID of the thread that runs the simulator
   */
  ArbitraryRequests(
      SimulatedNetwork network, Path directory, Family family, UserMapping mapping, long carrier) {
    this.carrier = carrier;
    kinds = family.kinds();
    cluster =
        Cluster.started(
            network,
            directory,
            "servers 1\nreplicas 1\nsession_seconds 20\ntrash 1\ncompression 1");
    Administrator administrator = new Administrator(cluster);
    homes = new Homes(administrator.kernel.vfs);
    InodeId root = homes.addPlace(homes.top);
    scope = new Scope(root, EnumSet.allOf(Right.class), mapping);
    ReachModel _ = new Confinement(cluster, homes.top).enrol(host, scope);
    foreignFile = makeFile(homes.outside, "a.txt", FILE_BYTES);
    InodeId plain = makeFile(root, "a.txt", FILE_BYTES);
    administrator.configure(homes.top);
    InodeId below = homes.makeDirectory(homes.vfs, root).inode();
    InodeId compressed = makeFile(below, "a.txt", FILE_BYTES);
    InodeId whole = makeFile(below, "b", FILE_BYTES);
    InodeId _ = makeFile(root, "b", 100);
    for (InodeId file : List.of(plain, compressed)) {
      Attributes _ =
          homes.vfs.setAttributes(file, AttributeChange.ofSize(FILE_BYTES - 1), Credentials.ROOT);
    }
    inodes.addAll(
        List.of(root, below, root, homes.outside, InodeId.ROOT, SnapshotIds.listOf(root)));
    rpc = new SimulatedRpc(cluster.network, host, Identity.client());
    openSession();
    inodes.add(
        SnapshotIds.of(
            granted(new Mutation.TakeSnapshot(root, FileName.of("a.txt"), List.of())), root));
    for (InodeId file : List.of(plain, compressed, whole)) {
      tickets.addAll(
          ((Answer.Map)
                  rpc.ask(
                      server,
                      MetadataRpcs.QUERY,
                      new Query.GetFileMap(file, 0, FILE_BYTES),
                      RESPONSE_MAX))
              .map()
              .tickets());
    }
    cluster
        .witness
        .facts()
        .rowsAfter(new BlockId(0), Integer.MAX_VALUE)
        .forEach(row -> blocks.add(row.info().block()));
  }

  private InodeId makeFile(InodeId directory, String name, int size) {
    inodes.add(Homes.makeFile(homes.vfs, directory, FileName.of(name), Homes.OPEN_FILE, size));
    return inodes.getLast();
  }

  private static Map<MessageKind, Rpc<?, ?>> rpcs() {
    Map<MessageKind, Rpc<?, ?>> all = new EnumMap<>(MessageKind.class);
    for (Class<?> home :
        List.of(
            MetadataRpcs.class,
            BlockRpcs.class,
            ClusterRpcs.class,
            MonitoringRpcs.class,
            InspectRpcs.class)) {
      for (Field field : home.getFields()) {
        try {
          if (field.get(null) instanceof Rpc<?, ?> found) {
            all.put(found.kind(), found);
          }
        } catch (IllegalAccessException e) {
          throw new LinkageError(field + " is not public", e);
        }
      }
    }
    return all;
  }

  @SuppressWarnings("unchecked") // it encodes only what it has decoded
  private static @Nullable WireCodec<Object> codecOf(MessageKind kind) {
    return (WireCodec<Object>)
        switch (kind) {
          case BLOCK_PIECE -> BlockCodec.PIECE;
          case BLOCK_BATCH -> BlockCodec.BATCH;
          default -> Optional.ofNullable(RPCS.get(kind)).map(Rpc::request).orElse(null);
        };
  }

  /** Null for EBADMSG. Any other exception is a finding. */
  private static @Nullable Object decode(MessageKind kind, ByteBuffer header) {
    WireCodec<Object> codec = codecOf(kind);
    try {
      return codec == null ? null : codec.decode(header);
    } catch (FsException _) {
      return null;
    }
  }

  private @Nullable SessionState state() {
    return new Records(cluster.witness.rows()).session(session);
  }

  private void openSession() {
    var open =
        new Mutation.OpenSession(Scheduler.current().randomUuid(), ByteString.of(host.name), scope);
    session =
        ((Result.SessionOpened)
                rpc.ask(server, MetadataRpcs.MUTATE, Command.system(open), RESPONSE_MAX).result())
            .session();
    nextInode = granted(new Mutation.GrantInodes(16_384));
    nextBlock = granted(new Mutation.GrantBlocks(16_384, 0));
  }

  private Command next(Mutation mutation) {
    long sequence = Objects.requireNonNull(state()).lastApplied() + 1;
    return new Command(session, sequence, sequence, mutation);
  }

  private long granted(Mutation mutation) {
    return ((Result.Granted)
            rpc.ask(server, MetadataRpcs.MUTATE, next(mutation), RESPONSE_MAX).result())
        .first();
  }

  /** Returns the errno of the response. */
  Errno send(byte[] input) {
    if (input.length < 2) {
      return Errno.EBADMSG;
    }
    if (state() == null) {
      openSession();
    }
    MessageKind kind = kinds.get(Byte.toUnsignedInt(input[0]) % kinds.size());
    ByteBuffer header = ByteBuffer.wrap(input, 2, input.length - 2).slice();
    Object request = decode(kind, header);
    if (request != null && input[1] != 0) {
      request = fit(request, Byte.toUnsignedInt(input[1]));
      header = Objects.requireNonNull(codecOf(kind)).encode(request);
    }
    long before = allocatedBytes();
    long classes = loadedClasses();
    Errno errno =
        call(kind, header, request == null ? List.of() : Messages.find(request, BlockPiece.class));
    // A fuzzer instruments each class on the thread that loads it.
    boolean isWasteful =
        allocatedBytes() - before > ALLOCATED_BYTES_MAX && loadedClasses() == classes;
    if (errno == Errno.ETIMEDOUT || errno == Errno.EHOSTDOWN || isWasteful) {
      throw new Violation(
          Violation.Invariant.LIVENESS,
          "%s ends with %s after %d allocated bytes: %s"
              .formatted(kind, errno, allocatedBytes() - before, request));
    }
    return errno;
  }

  private static long loadedClasses() {
    return ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount();
  }

  private long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getThreadAllocatedBytes(carrier);
  }

  private Object fit(Object request, int choice) {
    BlockId unused = new BlockId(nextBlock + choice % 8);
    Object fitted = Messages.replace(request, SessionId.class, _ -> session);
    fitted =
        Messages.replace(
            fitted,
            InodeId.class,
            id ->
                id.value() < 0 || id.value() >= SMALL_IDS
                    ? id
                    : id.value() % 4 == 3
                        ? new InodeId(nextInode++)
                        : inodes.get((int) (id.value() + choice) % inodes.size()));
    fitted =
        Messages.replace(
            fitted,
            BlockId.class,
            _ -> choice % 2 == 0 ? blocks.get(choice / 2 % blocks.size()) : unused);
    fitted =
        Messages.replace(
            fitted,
            BlockRead.class,
            read ->
                new BlockRead(
                    read.block(),
                    read.offset(),
                    read.length(),
                    tickets.get(choice % tickets.size())));
    return fitted instanceof Command command
        ? (command.mutation() instanceof Mutation.OpenSession
            ? Command.system(command.mutation())
            : next(command.mutation()))
        : fitted;
  }

  /** The payload of an upload is zeros. Only the last piece of a block gets a response. */
  private Errno call(MessageKind kind, ByteBuffer header, List<BlockPiece> pieces) {
    int bytes =
        pieces.stream()
            .mapToInt(
                piece ->
                    Math.min(
                        piece.length() - piece.offset(),
                        piece.checksums().count() * BlockInfo.CHECKSUM_UNIT_BYTES))
            .sum();
    var message =
        new RpcClient.Outgoing(
            header, Payload.of(ByteBuffer.allocate(Math.min(bytes, Extent.BLOCK_BYTES_MAX))));
    try {
      if (kind == MessageKind.BLOCK_PIECE
          && !pieces.isEmpty()
          && pieces.getFirst().offset() + bytes < pieces.getFirst().length()) {
        rpc.post(server, Lane.CONTROL, kind, message, RESPONSE_MAX).join();
      } else {
        Waiting.onTransfer(rpc.call(server, Lane.CONTROL, kind, message, RESPONSE_MAX))
            .payload()
            .close();
      }
      return Errno.OK;
    } catch (FsException e) {
      return e.errno();
    }
  }

  /** The other tree is as it was, and the state is consistent. */
  void verify() {
    Homes.requireContent(homes.vfs, foreignFile, FILE_BYTES);
    List<String> problems = new ArrayList<>(Verifier.problems(cluster.witness.rows()));
    if (!ReachModel.walk(cluster.witness.rows(), homes.outside)
        .equals(Set.of(homes.outside, foreignFile))) {
      problems.add("the other tree has changed");
    }
    if (!problems.isEmpty()) {
      throw new Violation(Violation.Invariant.ACCOUNTING, problems.toString());
    }
  }
}
